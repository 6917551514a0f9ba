package io.novakms.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** Maven joins {@code .mvn/jvm.config} with a developer's own {@code MAVEN_OPTS}. */
class MavenOptionsTest {
  @Test
  void clonesOptionsLeaveTheChoiceOfACollectorOpen() {
    assertThat(Path.of(".mvn/jvm.config")).content().doesNotContainPattern("\\+Use\\w+GC");
  }
}
