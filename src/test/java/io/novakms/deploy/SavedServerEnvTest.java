package io.novakms.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.devnet.Directories;
import io.novakms.testing.SavedText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.function.UnaryOperator;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.lifecycle.AfterContainer;
import net.jqwik.api.lifecycle.BeforeContainer;

/** {@code server.env} as people and editors save it again: read alike, or refused by name. */
class SavedServerEnvTest {
  private static final Map<String, String> SAMPLE = sample();
  private static final String READ =
      """
      fail() { echo "refused: $*"; exit 1; }
      . server-config/payara/values.sh
      env_file=$1; shift
      check_env_file
      for name; do value "$name"; echo; done
      """;

  private static Path directory;

  /** What people do to a line. */
  enum Typing {
    AS_IT_IS(line -> line),
    IN_DOUBLE_QUOTES(line -> line.replaceFirst("=(.*)", "=\"$1\"")),
    IN_SINGLE_QUOTES(line -> line.replaceFirst("=(.*)", "='$1'")),
    EXPORTED(line -> "export " + line),
    WITH_BLANKS(line -> line.replaceFirst("=", " = ")),
    WITH_A_COLON(line -> line.replaceFirst("=", ": ")),
    WITH_A_COMMENT(line -> line + " # as agreed"),
    IN_SMALL_LETTERS(line -> line.toLowerCase(Locale.ROOT));

    private final UnaryOperator<String> change;

    Typing(UnaryOperator<String> change) {
      this.change = change;
    }
  }

  @BeforeContainer
  static void makeDirectory() throws IOException {
    directory = Files.createTempDirectory("server-env");
  }

  @AfterContainer
  static void delete() {
    Directories.delete(directory);
  }

  // Each try is a shell.
  @Property(tries = 50)
  void valuesAreReadAlikeOrRefusedByName(
      @ForAll Typing typing,
      @ForAll Random order,
      @ForAll Set<SavedText.Change> changes,
      @ForAll SavedText.Encoding encoding)
      throws Exception {
    List<String> lines = new ArrayList<>();
    SAMPLE.forEach((name, value) -> lines.add(typing.change.apply(name + "=" + value) + "\n"));
    Collections.shuffle(lines, order);
    Path file = directory.resolve("server.env");
    Files.write(file, SavedText.of(String.join("", lines), changes, encoding));

    List<String> command = new ArrayList<>(List.of("sh", "-c", READ, "sh", file.toString()));
    command.addAll(SAMPLE.keySet());
    Tool.Outcome outcome = Tool.run(command.toArray(String[]::new));

    if (outcome.status() == 0) {
      assertThat(outcome.printed().lines()).containsExactlyElementsOf(SAMPLE.values());
    } else {
      assertThat(outcome.printed()).contains("refused: ").contains("server.env");
    }
  }

  @Example
  void malformedLinesAreReportedByNumberWithoutTheirText() throws Exception {
    Path file = directory.resolve("malformed.env");
    Files.writeString(file, "# note\n\nHTTPS_PORT: s3cret\nLIST=1,\n  9=s3cret");

    Tool.Outcome outcome = Tool.run("sh", "-c", READ, "sh", file.toString());

    assertThat(outcome.status()).isZero();
    assertThat(outcome.printed())
        .hasLineCount(2)
        .contains("line 3 of", "line 5 of")
        .doesNotContain("s3cret");
  }

  private static Map<String, String> sample() {
    Map<String, String> sample = ServerConfig.settings("payara/server.env");
    sample.replaceAll((name, value) -> value.isEmpty() ? "changeit" : value);
    return sample;
  }
}
