package io.novakms.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * No text may depend on the default locale. In {@code fa_IR}, {@code %d} yields Persian digits, and
 * in {@code tr_TR}, the lower case of "I" is not "i".
 */
class LocaleTest {
  private static final List<String> SOURCES =
      List.of("src/main/java", "src/command/java", "src/devnet/java", "clients");

  /** {@code %s} and {@code %x} are the same in every locale. {@code "%0" + n} is half a number. */
  private static final Pattern NUMBER_CONVERSION =
      Pattern.compile("%(?:\\d+\\$)?[-+0,(]*\\d*(?:\\.\\d+)?[dfeg](?![0-9A-Za-z]{2})|%0\"");

  private static final Pattern FORMAT_WITHOUT_LOCALE =
      Pattern.compile("\\.formatted\\(|(?:String\\.format|\\.printf)\\(\\s*+(?!Locale\\.)");

  private static final Pattern CASE_WITHOUT_LOCALE =
      Pattern.compile("\\.to(?:Lower|Upper)Case\\(\\)|String::to(?:Lower|Upper)Case");

  @Test
  void numbersAndLetterCaseNeverFollowTheDefaultLocale() throws IOException {
    List<Path> offenders = new ArrayList<>();
    for (String root : SOURCES) {
      try (Stream<Path> files = Files.walk(Path.of(root))) {
        for (Path file : files.filter(LocaleTest::isProductSource).toList()) {
          if (dependsOnLocale(Files.readString(file))) {
            offenders.add(file);
          }
        }
      }
    }

    assertThat(offenders).as("files that must pass Locale.ROOT").isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "String.format(\"%09d\", n)",
        "String.format(\"%0\" + DIGITS + \"d\", n)",
        "\"%d %s\"\n.formatted(a, b)",
        "out.printf(\"%.1f\", x)",
        "name.toLowerCase()"
      })
  void checkFindsKnownMistakes(String source) {
    assertThat(dependsOnLocale(source)).isTrue();
  }

  private static boolean isProductSource(Path file) {
    String name = file.toString();
    return name.endsWith(".java") && !name.contains("/src/test/") && !name.contains("/target/");
  }

  /** A file that formats any number must name the locale in all of its format calls. */
  private static boolean dependsOnLocale(String source) {
    return CASE_WITHOUT_LOCALE.matcher(source).find()
        || NUMBER_CONVERSION.matcher(source).find() && FORMAT_WITHOUT_LOCALE.matcher(source).find();
  }
}
