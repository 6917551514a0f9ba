package io.novakms.tool;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The properties and arguments are those of OpenJDK 21.0.10 for Windows, observed under Wine. */
class WindowsArgumentsTest {
  private static final String TEXT = "сервер? $1 \\ NOVA_KMS_ARG_2";

  private final Properties system = new Properties();
  private final List<String> warnings = new ArrayList<>();

  WindowsArgumentsTest() {
    system.putAll(
        Map.of(
            "os.name",
            "Windows 10",
            "sun.jnu.encoding",
            "Cp1252",
            "java.version.date",
            "2026-01-20"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"??????", "target"})
  void lostCharactersAreRefusedEvenIfTheyMatchedAFileName(String received) {
    system.put("sun.java.command", "nova-kms.jar derive ??????");

    assertThatThrownBy(() -> resolve("derive", received))
        .isInstanceOf(ToolException.class)
        .hasMessageContaining("NOVA_KMS_ARG_1");
  }

  @Test
  void onlyAJavaThatMaySubstituteSimilarLettersCausesAWarning() {
    resolve("derive", "lodz");
    assertThat(warnings).isEmpty();

    system.put("java.version.date", "2025-04-15");
    resolve("derive", "lodz");
    assertThat(warnings).singleElement().asString().contains("Java update");
  }

  @Test
  void variableArrivesUnchanged() {
    assertThat(resolve("café", "NOVA_KMS_ARG_1", "--context=NOVA_KMS_ARG_1"))
        .containsExactly("café", TEXT, "--context=" + TEXT);
  }

  @Test
  void variableThatIsNotSetIsRefused() {
    assertThatThrownBy(() -> resolve("NOVA_KMS_ARG_2"))
        .isInstanceOf(ToolException.class)
        .hasMessageContaining("NOVA_KMS_ARG_2");
  }

  @Test
  void questionMarkIsAcceptedIfTheCodePageIsUtf8() {
    system.put("sun.jnu.encoding", "UTF-8");

    assertThat(resolve("why?")).containsExactly("why?");
  }

  @Test
  void otherSystemsKeepTheirArguments() {
    system.put("os.name", "Linux");

    assertThat(resolve("why?", "NOVA_KMS_ARG_1")).containsExactly("why?", "NOVA_KMS_ARG_1");
  }

  private String[] resolve(String... arguments) {
    return WindowsArguments.resolve(
        arguments, system, Map.of("NOVA_KMS_ARG_1", TEXT)::get, warnings::add);
  }
}
