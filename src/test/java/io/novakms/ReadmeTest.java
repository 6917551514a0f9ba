package io.novakms;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.model.Reason;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

class ReadmeTest {
  private static final Pattern ROW = Pattern.compile("^\\| `([a-z_]+)` \\| (.+) \\| (.+) \\|$");
  private static final Pattern EXPLANATION =
      Pattern.compile("([a-z_]+): \\{\\s*means: '.+',\\s*todo: '.+',\\s*}");

  @Test
  void everyReasonCodeIsExplainedAndNoOther() throws IOException {
    assertThat(reasons().stream().map(row -> row.group(1)))
        .containsExactlyInAnyOrderElementsOf(
            Arrays.stream(Reason.values()).map(Reason::code).toList());
  }

  @Test
  void consoleHasAMeaningAndARemedyForEveryReasonCode() throws IOException {
    String script = Files.readString(Path.of("src/main/webapp/console/reasons.js"));

    assertThat(EXPLANATION.matcher(script).results().map(entry -> entry.group(1)))
        .containsExactlyInAnyOrderElementsOf(
            Arrays.stream(Reason.values()).map(Reason::code).toList());
  }

  private static List<Matcher> reasons() throws IOException {
    return Files.readAllLines(Path.of("docs", "reference", "errors.md")).stream()
        .map(ROW::matcher)
        .filter(Matcher::matches)
        .toList();
  }
}
