package io.novakms.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** No warning may stand in for a refusal, so each one of the node is listed with its reason. */
class WarningsTest {
  private static final Path LIST = Path.of("src/test/resources/warnings/node.txt");

  /** A line for the log, or a warning that the settings' loader collects for it. */
  private static final Pattern WARNING =
      Pattern.compile(
          "(?<!-> )Level\\.WARNING(?!\\.)|new IgnoredSetting\\(|IgnoredSetting\\.of\\("
              + "|warnings::add|\\? warnings :|SmallSizes\\.warnings");

  @Test
  void everyWarningOfTheNodeIsListedWithItsReason() throws IOException {
    Map<String, Long> listed = new TreeMap<>();
    for (String line : Files.readAllLines(LIST)) {
      if (!line.isEmpty() && !line.startsWith("#")) {
        assertThat(line).matches("\\w+ \\d+ \\S.+\\.");
        listed.put(line.split(" ")[0], Long.valueOf(line.split(" ")[1]));
      }
    }

    assertThat(warningsByClass())
        .as("make a new warning a refusal, or give its reason in %s", LIST)
        .containsExactlyInAnyOrderEntriesOf(listed);
  }

  private static Map<String, Long> warningsByClass() throws IOException {
    Map<String, Long> found = new TreeMap<>();
    try (Stream<Path> files = Files.walk(Path.of("src/main/java"))) {
      for (Path file : files.filter(path -> path.toString().endsWith(".java")).toList()) {
        long count = WARNING.matcher(Files.readString(file)).results().count();
        if (count > 0) {
          found.merge(file.getFileName().toString().replace(".java", ""), count, Long::sum);
        }
      }
    }
    return found;
  }
}
