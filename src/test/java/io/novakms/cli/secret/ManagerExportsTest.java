package io.novakms.cli.secret;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.abort;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.novakms.model.SecretName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Runs the guide's conversions of other secret managers' exports. Vault wrote its two samples. The
 * others follow AWS's GetSecretValue response, and Infisical's type SingleEnvironmentVariable.
 */
class ManagerExportsTest {
  @ParameterizedTest
  @CsvSource({
    "secret/shop, vault-2",
    "kv/shop, vault-1",
    "aws secretsmanager, aws",
    "infisical export --env=prod --secret-overriding=false, infisical"
  })
  void conversionOfTheGuideYieldsTheExactValues(String command, String sample) throws IOException {
    Path export = Path.of("src/test/resources/exports", sample + ".json");
    assertThatThrownBy(() -> JsonSecrets.parse(Files.readAllBytes(export)))
        .hasMessageContaining("docs/guide/secrets.md");

    assertThat(JsonSecrets.parse(run(conversionAfter(command), export)))
        .contains(
            Map.of(
                new SecretName("PEM"),
                "first\nsecond\n",
                new SecretName("db.password"),
                "a\\n!&\"\u00e9"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '~',
      value = {
        "secrets.yaml | shop:;  Pin: 0123;  Key: 'a%b # c=='",
        "secrets.toml | [shop];Pin = '0123';Key = \"a%b \\u0023 c==\"",
        "secrets.ini | [shop];Pin = 0123;Key: a%b # c=="
      })
  void conversionOfAnotherFormatYieldsTheExactValues(String name, String lines, @TempDir Path temp)
      throws IOException {
    // Debian's Python, for which .ci/run installs PyYAML.
    String python = "/usr/bin/python3";
    Path file = Files.writeString(temp.resolve(name), lines.replace(';', '\n'));
    String program = guideLine("< " + name).split("'")[1];
    List<String> probe = List.of(python, "-c", "import tomllib, yaml; print()");
    assumeTrue(run(probe, file).length > 0, "needs Python 3.11 with PyYAML");

    assertThat(JsonSecrets.parse(run(List.of(python, "-c", program), file)))
        .contains(Map.of(new SecretName("Pin"), "0123", new SecretName("Key"), "a%b # c=="));
  }

  private static String guideLine(String part) throws IOException {
    return Files.readAllLines(Path.of("docs/guide/secrets.md"), UTF_8).stream()
        .filter(line -> line.contains(part))
        .findFirst()
        .orElseThrow();
  }

  private static List<String> conversionAfter(String command) throws IOException {
    return List.of(guideLine(command).split(" \\| ")[1].replace("'", "").split(" "));
  }

  private static byte[] run(List<String> conversion, Path export) {
    try {
      return new ProcessBuilder(conversion)
          .redirectInput(export.toFile())
          .start()
          .getInputStream()
          .readAllBytes();
    } catch (IOException e) {
      return abort("needs " + conversion.get(0));
    }
  }
}
