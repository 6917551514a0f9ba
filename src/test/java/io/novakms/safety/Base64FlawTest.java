package io.novakms.safety;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.novakms.testing.Jvm;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class Base64FlawTest {
  private static final String ON = "-XX:+UseBASE64Intrinsics";
  private static final boolean IS_AFFECTED =
      Base64Flaw.affects(Runtime.version(), System.getProperty("os.arch"));

  /** Prints the verdict on its JVM. */
  public static final class Report {
    private Report() {}

    public static void main(String[] arguments) {
      System.out.println(Base64Flaw.refusal().orElse("safe"));
    }
  }

  @ParameterizedTest
  @CsvSource({
    "25+36, amd64, true",
    "25.0.3+9-LTS, x86_64, true",
    "25.0.5+11, amd64, true",
    "25.0.5.1+2-LTS, amd64, false",
    "25.0.6+7, amd64, false",
    "26.0.2+10, amd64, true",
    "27.0.1+8, amd64, true",
    "27.0.1.1+4, amd64, false",
    "28+30, amd64, false",
    "25.0.3+9, aarch64, false"
  })
  void affectsOnlyUnfixedVersionsOnX86(String java, String architecture, boolean isAffected) {
    assertThat(Base64Flaw.affects(Runtime.Version.parse(java), architecture)).isEqualTo(isAffected);
  }

  @Test
  void optionMakesEveryJavaSafe() throws Exception {
    assertThat(Jvm.output(List.of(ON, Base64Flaw.OPTION), Report.class)).contains("safe");
  }

  @Test
  void laterOptionThatTurnsTheIntrinsicOnIsRefusedWithBothRemedies() throws Exception {
    assumeTrue(IS_AFFECTED, "this Java does not have the flaw");

    assertThat(Jvm.output(List.of(Base64Flaw.OPTION, ON), Report.class))
        .contains("CVE-2026-114938", "Update Java to ", Base64Flaw.OPTION);
  }

  @Test
  void jvmThatDoesNotReportTheFlagNeedsTheOption() throws Exception {
    assumeTrue(IS_AFFECTED, "this Java does not have the flaw");
    String silent = "--limit-modules=java.management";

    assertThat(Jvm.output(List.of(silent), Report.class)).contains("CVE-2026-114938");
    assertThat(Jvm.output(List.of(silent, Base64Flaw.OPTION), Report.class)).contains("safe");
  }
}
