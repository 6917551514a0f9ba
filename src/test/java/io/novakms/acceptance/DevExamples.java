package io.novakms.acceptance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Runs the pytest example of docs/guide/develop.md as a user would, outside the checkout. */
final class DevExamples {
  private static final String EXAMPLE = "test_with_kms.py";

  private DevExamples() {}

  /**
   * Checks that Python stores a value and signs a message with {@code nova-kms dev}.
   *
   * @param command the command line that starts {@code nova-kms}
   * @param directory the user's project
   */
  static void assertPytestPasses(String command, Path directory) throws IOException {
    String python = System.getProperty("kms.python", "");
    assumeFalse(python.isEmpty(), "the pytest example was NOT run: see -Dkms.python");
    Files.copy(Path.of("docs", "examples", EXAMPLE), directory.resolve(EXAMPLE));
    Map<String, String> environment =
        Map.of("NOVA_KMS_COMMAND", command, "JAVA_HOME", Jdks.ofThisTest().toString());

    String printed =
        new Command(List.of(python, "-m", "pytest", "--quiet", EXAMPLE), directory, environment)
            .run(Duration.ofMinutes(5));

    assertThat(printed).contains("2 passed");
  }
}
