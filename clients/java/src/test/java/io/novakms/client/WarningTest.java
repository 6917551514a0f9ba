package io.novakms.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A new warning has to be added to {@link Warning}, with its reason. */
class WarningTest {
  @Test
  void noOtherClassLogsOrPrints() throws IOException {
    try (Stream<Path> files = Files.walk(Path.of("src/main/java"))) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        boolean warns = Files.readString(file).matches("(?s).*(getLogger|System\\.(err|out)).*");

        assertThat(warns).as("%s", file).isEqualTo(file.endsWith("Warning.java"));
      }
    }
  }
}
