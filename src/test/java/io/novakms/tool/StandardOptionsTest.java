package io.novakms.tool;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.custodian.CustodianTool;
import io.novakms.diagnostics.BuildVersion;
import io.novakms.registrar.RegistryTool;
import io.novakms.testing.ControlTool;
import io.novakms.testing.ControlTool.Run;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code --help} and {@code --version} of the tools in the WAR. */
class StandardOptionsTest {
  @Tag("ci")
  @ParameterizedTest
  @ValueSource(classes = {RegistryTool.class, CustodianTool.class})
  void toolShowsItsUsageAndItsVersion(Class<?> tool) {
    Run help = run(tool, "--help");

    assertThat(help.printed()).startsWith("usage: " + tool.getSimpleName());
    assertThat(help.exit()).isZero();
    assertThat(run(tool, "--version")).isEqualTo(new Run(0, "nova-kms " + BuildVersion.VERSION));
  }

  private static Run run(Class<?> tool, String option) {
    String classPath = System.getProperty("java.class.path");
    return ControlTool.java(Map.of(), List.of("-cp", classPath, tool.getName(), option));
  }
}
