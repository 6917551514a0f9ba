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

/** No warning may stand in for a refusal, so each one is listed with its reason. */
class WarningsTest {
  /** A line for the log, or a warning that the settings' loader collects for it. */
  private static final Pattern OF_NODE =
      Pattern.compile(
          "(?<!-> )Level\\.WARNING(?!\\.)|new IgnoredSetting\\(|IgnoredSetting\\.of\\("
              + "|warnings::add|\\? warnings :|SmallSizes\\.warnings");

  /** A labelled line, or a call of a method that labels it. Findings are a check's result. */
  private static final Pattern OF_COMMAND =
      Pattern.compile("\"(?i:warning)[\":]|\"Warning \\(|owner(\\.|::)warn\\b|Level\\.WARNING,");

  @Test
  void everyWarningOfTheNodeIsListedWithItsReason() throws IOException {
    assertListed("node.txt", "src/main/java", OF_NODE);
  }

  @Test
  void everyWarningOfTheCommandIsListedWithItsReason() throws IOException {
    assertListed("command.txt", "src/command/java", OF_COMMAND);
  }

  private static void assertListed(String name, String sources, Pattern warning)
      throws IOException {
    Path list = Path.of("src/test/resources/warnings", name);
    Map<String, Long> listed = new TreeMap<>();
    for (String line : Files.readAllLines(list)) {
      if (!line.isEmpty() && !line.startsWith("#")) {
        assertThat(line).matches("\\w+ \\d+ \\S.+\\.");
        listed.put(line.split(" ")[0], Long.valueOf(line.split(" ")[1]));
      }
    }

    assertThat(warningsByClass(sources, warning))
        .as("make a new warning a refusal, or give its reason in %s", list)
        .containsExactlyInAnyOrderEntriesOf(listed);
  }

  private static Map<String, Long> warningsByClass(String sources, Pattern warning)
      throws IOException {
    Map<String, Long> found = new TreeMap<>();
    try (Stream<Path> files = Files.walk(Path.of(sources))) {
      for (Path file : files.filter(path -> path.toString().endsWith(".java")).toList()) {
        long count = warning.matcher(Files.readString(file)).results().count();
        if (count > 0) {
          found.merge(file.getFileName().toString().replace(".java", ""), count, Long::sum);
        }
      }
    }
    return found;
  }
}
