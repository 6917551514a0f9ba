package io.novakms.cli.secret;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.novakms.tool.ToolException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class DotEnvTest {
  private static final String FILE = "# Keys\nexport A=one\n\nB=\"tw\u00f6\nlines\"\n";

  static Stream<Arguments> values() {
    return Stream.of(
        arguments("A=plain", "plain"),
        arguments("  export\tA = spaced out  ", "spaced out"),
        arguments("A=x=y==", "x=y=="),
        arguments("A=pass#word # comment", "pass#word"),
        arguments("A=#ff0000", "#ff0000"),
        arguments("A= # comment", ""),
        arguments("A=", ""),
        arguments("A=ab$$cd$HOME", "ab$$cd$HOME"),
        arguments("A=it's", "it's"),
        arguments("A='Tr0ub${dor \\n' # comment", "Tr0ub${dor \\n"),
        arguments("A=\" a\\n\\t\\\"\\\\\\${b} \\d \"", " a\n\t\"\\${b} \\d "),
        arguments("A=`\"both\" 'quotes'`", "\"both\" 'quotes'"),
        arguments("A='-----BEGIN\n# B=c\n-----END'", "-----BEGIN\n# B=c\n-----END"),
        arguments("A\u00a0=\u00a0'pasted'\u200b", "pasted"),
        arguments("A=same\nA=same", "same"));
  }

  @ParameterizedTest
  @MethodSource("values")
  void readsTheValueThatWasMeant(String file, String value) {
    assertThat(parse(file.getBytes(UTF_8))).isEqualTo(Map.of("A", value));
  }

  static Stream<Arguments> ambiguous() {
    return Stream.of(
        arguments("hunter2#def", "in single quotes"),
        arguments("hunter2$$word", "in single quotes"),
        arguments("hunter2\t# comment", "in single quotes"),
        arguments(" # hunter2", "in single quotes"),
        arguments("\"hunter2\\$b\"", "in single quotes"),
        arguments("\"hunter2$HOME\"", "in single quotes"),
        arguments("\"hunter2\\tb\"", "in single quotes"),
        arguments("hunter2\\nsecond", "keeps a backslash"),
        arguments("'hunter2\\r\\nsecond'", "keeps a backslash"),
        arguments("\"hunter2\\!b\"", "keeps a backslash"),
        arguments("\"hunter2\\`b\"", "keeps a backslash"),
        arguments("\"hunter2\\u0026b\"", "keeps a backslash"),
        arguments("\"hunter2\\\\!b\"", "in single quotes"),
        arguments("\"hunter2\\\\nb\"", "as JSON"),
        arguments("`hunter2`", "in single quotes"),
        arguments("hunter2's#1", "in double quotes"),
        arguments("'hunter2\\\\b'", "without quotes"),
        arguments("'hunter2\\'", "secret set"),
        arguments("'hunter2${b}'", "secret set"));
  }

  @ParameterizedTest
  @MethodSource("ambiguous")
  void reportsAValueThatReadersDisagreeOnWithASpellingThatTheyAgreeOn(String value, String advice) {
    List<String> reports = new ArrayList<>();

    DotEnv.parse(("A=1\nB=" + value).getBytes(UTF_8), reports::add);

    assertThat(reports)
        .singleElement()
        .asString()
        .startsWith("Line 2: ")
        .contains(advice)
        .doesNotContain("hunter2");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "a b # costs $HOME",
        "a$",
        "a$1",
        "a\\\\b",
        "it's",
        "\"a\\nb#c\\d\"",
        "'a$b$$ #\"\\!'",
        "a # not \\n",
        "'x'#c"
      })
  void reportsNothingIfReadersAgree(String value) {
    List<String> reports = new ArrayList<>();

    DotEnv.parse(("A=" + value).getBytes(UTF_8), reports::add);

    assertThat(reports).isEmpty();
  }

  static Stream<byte[]> saved() {
    return Stream.of(
        FILE.getBytes(UTF_8),
        FILE.strip().getBytes(UTF_8),
        FILE.replace("\n", "\r\n").getBytes(UTF_8),
        FILE.replace("\n", "\r").getBytes(UTF_8),
        ("\ufeff" + FILE).getBytes(UTF_8),
        ("\ufeff" + FILE.replace("\n", "\r\n")).getBytes(UTF_16LE),
        ("\ufeff" + FILE).getBytes(UTF_16BE));
  }

  @ParameterizedTest
  @MethodSource("saved")
  void readsAFileHoweverItWasSaved(byte[] file) {
    assertThat(parse(file)).isEqualTo(Map.of("A", "one", "B", "tw\u00f6\nlines"));
  }

  static Stream<Arguments> mistakes() {
    return Stream.of(
        arguments("hunter2", "expected NAME=value"),
        arguments("B: hunter2", "expected NAME=value"),
        arguments("my key=hunter2", "a secret's name must"),
        arguments("=hunter2", "a secret's name must"),
        arguments("B=\"hunter2", "the quote is never closed"),
        arguments("B=\"hunter2\\", "the quote is never closed"),
        arguments("B='hunter2'x", "text after the closing quote"),
        arguments("B='hunter2\nC='x'", "the quote is closed in line 4"),
        arguments("B=\u201chunter2\u201d", "typographic quote"),
        arguments("B=hunter2\\", "ends with a backslash"),
        arguments("B=hunter2${A}", "are not expanded"),
        arguments("B=\"hunter2${A}\"", "are not expanded"),
        arguments("B=hunter2\0", "NUL"),
        arguments("A=hunter2", "A has another value in line 1"));
  }

  @ParameterizedTest
  @MethodSource("mistakes")
  void refusesAMistakeWithItsLineAndWithoutItsValue(String line, String problem) {
    assertThatThrownBy(() -> parse(("A='two\r\nlines'\r\n" + line).getBytes(UTF_8)))
        .isInstanceOf(ToolException.class)
        .hasMessageStartingWith("Line 3: ")
        .hasMessageContaining(problem)
        .hasMessageNotContaining("hunter2");
  }

  @Test
  void refusesALegacyEncodingInsteadOfChangingTheValue() {
    assertThatThrownBy(() -> parse(FILE.getBytes(ISO_8859_1)))
        .hasMessageStartingWith("Line 4: it is not valid UTF-8");
  }

  @Test
  void anyTextIsEitherReadOrRefusedWithALineNumber() {
    Random random = new Random(48);
    String alphabet = "AB==\"'`\\#${ \t\n\r\u00a0";
    int read = 0;
    for (int i = 0; i < 20_000; i++) {
      StringBuilder text = new StringBuilder("A=");
      random
          .ints(random.nextInt(12), 0, alphabet.length())
          .forEach(k -> text.append(alphabet.charAt(k)));
      try {
        assertThat(parse(text.toString().getBytes(UTF_8))).containsKey("A");
        read++;
      } catch (ToolException e) {
        assertThat(e).hasMessageMatching("Line \\d+: .*");
      }
    }
    assertThat(read).isBetween(1_000, 19_000);
  }

  private static Map<String, String> parse(byte[] file) {
    Map<String, String> values = new LinkedHashMap<>();
    DotEnv.parse(file, ambiguity -> {}).forEach((name, value) -> values.put(name.text(), value));
    return values;
  }
}
