package io.novakms.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Members that lie about what they run. */
@Tag("ci")
class SameProgramTest {
  @ParameterizedTest
  @ValueSource(longs = {1})
  void secretGoesOnlyFromOneAllowedImageToAnother(long seed) {
    assertThat(new SameProgramRun(seed).run()).isEmpty();
  }
}
