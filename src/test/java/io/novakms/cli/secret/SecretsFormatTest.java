package io.novakms.cli.secret;

import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.novakms.tool.ToolException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A file that only looks like .env is read in its own format, or is refused. */
class SecretsFormatTest {
  private static final String STDIN = "-";
  private static final String PROPERTIES = "app.properties";

  private final List<String> warnings = new ArrayList<>();

  @Test
  void storedPropertiesAreReadExactlyOrRefusedIfTheFormatIsUnknown() throws IOException {
    Random random = new Random(1);
    String alphabet = "aun0=:#! \\\t\n\"'`;\u00e9\u20ac";
    for (int i = 0; i < 2000; i++) {
      String value =
          random
              .ints(random.nextInt(6), 0, alphabet.length())
              .mapToObj(at -> alphabet.substring(at, at + 1))
              .collect(Collectors.joining());
      Properties stored = new Properties();
      stored.setProperty("db.password", value);
      ByteArrayOutputStream file = new ByteArrayOutputStream();
      stored.store(file, null);

      assertThat(read(PROPERTIES, file.toByteArray())).isEqualTo(stored);
      try {
        assertThat(read(STDIN, file.toByteArray())).isEqualTo(stored);
      } catch (ToolException e) {
        assertThat(e).hasMessageContaining("--format properties");
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"app.properties", "APP.PROPERTIES", "env.properties.txt"})
  void handwrittenPropertiesAreReadAsJavaReadsThem(String name) {
    String file = "\ufeff! old \\\r\n a.b : c2VjcmV0\\=\\=\r\nc = x #y\\\r\n   z\\\\\r\nd=Zo\u00eb";

    assertThat(read(name, file.getBytes(UTF_16LE)))
        .isEqualTo(Map.of("a.b", "c2VjcmV0==", "c", "x #yz\\", "d", "Zo\u00eb"));
    assertThat(warnings).isEmpty();
  }

  static Stream<Arguments> refusals() {
    return Stream.of(
        arguments(STDIN, "A=hunter2\\=\\=", "Line 1: .*--format properties.*"),
        arguments("secrets.txt", "A=hunter2\\u00e9", "Line 1: .*--format properties.*"),
        arguments(STDIN, "[shop]\nA = hunter2", "Line 1: .*INI or TOML.*"),
        arguments(".env", "# keys\n[[shop]]\nA = 'hunter2'", "Line 2: .*INI or TOML.*"),
        arguments(STDIN, "; keys\nA = hunter2", "Line 1: .*INI or TOML.*"),
        arguments(STDIN, "A = first\n  hunter2==", "Line 2: .*continued value of INI.*"),
        arguments(STDIN, "password: hunter2==", "Line 1: .*YAML.*"),
        arguments(STDIN, "---\n- A=hunter2", "Line 1: .*YAML.*"),
        arguments(STDIN, "<a b=\"hunter2\"/>", "Line 1: .*XML.*"),
        arguments("secrets.toml", "A = \"hunter2\"", "A .toml file .*JSON.*--format env.*"),
        arguments("secrets.INI", "A=hunter2", "A .ini file .*"),
        arguments("secrets.yml", "A=hunter2", "A .yml file .*"),
        arguments(".env.yaml", "A=hunter2", "A .yaml file .*"),
        arguments(PROPERTIES, "A=1\\\n2\nhunter2", "Line 3: expected NAME=value.*"),
        arguments(PROPERTIES, "export A=hunter2", "Line 1: expected NAME=value.*"),
        arguments(PROPERTIES, "%prod.a=hunter2", "Line 1: a secret's name must.*"),
        arguments(PROPERTIES, "A=${hunter2}", "Line 1: variables .*"),
        arguments(PROPERTIES, "A=C:\\users\\hunter2", "Line 1: .u needs four hex digits.*"),
        arguments(PROPERTIES, "A=hunter2\\ud800", "Line 1: .*surrogate.*"),
        arguments(PROPERTIES, "A=1\nA=hunter2", "Line 2: A has another value in line 1.*"));
  }

  @ParameterizedTest
  @MethodSource("refusals")
  void refusalNamesTheCauseAndNotTheValue(String name, String file, String message) {
    assertThatThrownBy(() -> read(name, file.getBytes(UTF_8)))
        .isInstanceOf(ToolException.class)
        .hasMessageMatching(message)
        .hasMessageNotContaining("hunter2");
  }

  static Stream<Arguments> doubts() {
    return Stream.of(
        arguments(".env", "A=hunter2\\=", "keeps a backslash"),
        arguments(STDIN, "A=\"hunter2\\=\"", "keeps a backslash"),
        arguments(STDIN, "A=\"hunter2\\\\=\"", "disagree"),
        arguments(STDIN, "A = hunter2 ; comment", "INI or TOML"),
        arguments(STDIN, "A = [\"hunter2\"]", "INI or TOML"),
        arguments(STDIN, "a.b=hunter2\\\\x", "Java's properties"),
        arguments(PROPERTIES, "A=\"hunter2\"", "quotes are part"),
        arguments(PROPERTIES, "A=hunter2 ", "blank at the end"),
        arguments(PROPERTIES, "A=C:\\hunter2", "backslash is dropped"));
  }

  @ParameterizedTest
  @MethodSource("doubts")
  void doubtfulValueIsReported(String name, String file, String warning) {
    read(name, file.getBytes(UTF_8));

    assertThat(warnings).singleElement().asString().contains(warning).doesNotContain("hunter2");
  }

  @ParameterizedTest
  @ValueSource(strings = {STDIN, ".env.local", "ini", "secrets.conf"})
  void otherFormatsInsideQuotesAreJustText(String name) {
    String value = "[shop]\na = b\\=c\n  d: e";

    assertThat(read(name, ("A='" + value + "'\n  B=1 # one").getBytes(UTF_8)))
        .isEqualTo(Map.of("A", value, "B", "1"));
    assertThat(warnings).isEmpty();
  }

  static Stream<Arguments> harmlessFiles() {
    return Stream.of(
        arguments(".env", "A = 1\n  B = 2", Map.of("A", "1", "B", "2")),
        arguments(".env", "a.b=[1]", Map.of("a.b", "[1]")),
        arguments(STDIN, "#Mon Jan 05 10:00:00 UTC 2026\nA=1", Map.of("A", "1")),
        arguments(PROPERTIES, "A=1\nA=1", Map.of("A", "1")),
        arguments(PROPERTIES, "A = ", Map.of("A", "")));
  }

  @ParameterizedTest
  @MethodSource("harmlessFiles")
  void harmlessResemblanceIsNeitherRefusedNorReported(
      String name, String file, Map<String, String> values) {
    assertThat(read(name, file.getBytes(UTF_8))).isEqualTo(values);
    assertThat(warnings).isEmpty();
  }

  private Map<String, String> read(String name, byte[] file) {
    Map<String, String> values = new HashMap<>();
    SecretsFormat.read(Path.of(name), Optional.empty(), file, warnings::add)
        .forEach((secret, value) -> values.put(secret.text(), value));
    return values;
  }
}
