package io.novakms.http.api;

import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.Optional;
import org.junit.jupiter.api.Test;

class FactsTest {
  @Test
  void objectOfAnUnknownTypeIsNotShown() {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> new Facts().with("key", Optional.of(new byte[32])));
  }
}
