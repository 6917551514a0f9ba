package io.novakms.wiring.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.NullSource;
import org.junit.jupiter.params.provider.ValueSource;

class ContextRootTest {
  @ParameterizedTest
  @NullSource
  @ValueSource(strings = {"https://node.example", "https://kms", "https://node.example/other"})
  void contextRootThatTheUrlLacksCausesAWarning(URI url) {
    assertThat(ContextRoot.warning("/kms", Optional.ofNullable(url)))
        .hasValueSatisfying(warning -> assertThat(warning).contains("context root /kms"));
  }

  @ParameterizedTest
  @CsvSource({
    "'',",
    "'', https://node.example",
    "/kms, https://node.example/kms",
    "/kms, https://node.example/kms/"
  })
  void serversRootAndAContextRootInTheUrlCauseNone(String path, URI url) {
    assertThat(ContextRoot.warning(path, Optional.ofNullable(url))).isEmpty();
  }
}
