package io.novakms.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Java's regular expressions call themselves for each repetition of a group, so that a thousand of
 * them overflow a stack. A possessive repetition, such as {@code (ab|c)++}, does not.
 */
class PatternsTest {
  private static final Path SOURCES = Path.of("src/main/java/io/novakms");
  private static final Path COMMAND = Path.of("src/command/java");

  /** Read what the operator or the build wrote, and no text of strangers. */
  private static final List<String> OF_THE_OPERATOR = List.of("config");

  private static final Pattern REPEATED_GROUP =
      Pattern.compile("(?<!\\\\)\\)(?:[*+]|\\{[0-9]*,[0-9]*\\})(?!\\+)");

  private static final Pattern EXPRESSION =
      Pattern.compile("(?:Pattern\\.compile|\\.matches|\\.replaceAll|\\.split)\\(\\s*(\"[^\\n]*)");

  @Test
  void noTextOfAStrangerDecidesHowDeepAnExpressionCallsItself() throws IOException {
    try (Stream<Path> files = Stream.concat(Files.walk(SOURCES), Files.walk(COMMAND))) {
      assertThat(
              files
                  .filter(file -> file.toString().endsWith(".java"))
                  .filter(file -> OF_THE_OPERATOR.stream().noneMatch(room -> isIn(room, file)))
                  .flatMap(PatternsTest::expressions))
          .isNotEmpty()
          .noneMatch(expression -> REPEATED_GROUP.matcher(expression).find());
    }
  }

  private static boolean isIn(String room, Path file) {
    return file.startsWith(SOURCES.resolve(room));
  }

  private static Stream<String> expressions(Path file) {
    try {
      return EXPRESSION.matcher(Files.readString(file)).results().map(found -> found.group(1));
    } catch (IOException e) {
      throw new IllegalStateException(e);
    }
  }
}
