package io.novakms.cli.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.cli.Output;
import io.novakms.node.Finding;
import io.novakms.safety.Inspection;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.node.ObjectNode;

/** The reports have the form of release 2.0.0. */
class UpgradeRulesTest {
  private final Inspection found = new Inspection();
  private final ObjectNode report = Output.object().put("revision", 5);

  @ParameterizedTest
  @CsvSource({
    "no_keystore_password, false, false, KMS_KEYSTORE_PASSWORD",
    "no_custodians, false, false, KMS_CUSTODIANS",
    "no_custodians, true, true, ''",
    "settings_ignored, true, false, misspelled",
    "few_providers, false, true, KMS_ALLOW_SINGLE_PROVIDER=true",
    "few_providers, false, false, ''",
    "provider_without_tls, false, true, KMS_ALLOW_HTTP_PROVIDER=true",
    "provider_without_tls, false, false, ''",
    "no_journal, false, true, ''"
  })
  void namesTheStepForEachFindingThatWouldStopTheNode(
      String code, String inEnclave, boolean isPublicChain, String step) {
    report.putArray("findings").addObject().put("code", code);
    report.putArray("settings").addObject().put("name", "IN_ENCLAVE").put("value", inEnclave);

    check(isPublicChain);

    assertThat(found.findings())
        .hasSize(step.isEmpty() ? 0 : 1)
        .allMatch(finding -> finding.code().equals("upgrade_stops_node"))
        .allMatch(finding -> finding.summary().endsWith(" at https://node-1."))
        .allMatch(finding -> (finding.consequence() + finding.nextStep()).contains(step));
  }

  @ParameterizedTest
  @CsvSource({"17.0.16+8-Debian-1deb12u1, true", "24+36, true", "25.0.3+9-LTS, false"})
  void javaBefore25StopsTheNode(String version, boolean stops) {
    report
        .putArray("not_checked")
        .add("Whether Payara 6.2025.10 and Java " + version + " have security updates.");

    check(false);

    assertThat(found.findings())
        .map(Finding::summary)
        .isEqualTo(stops ? List.of("Java is older than 25 at https://node-1.") : List.of());
    assertThat(found.unchecked()).noneMatch(item -> item.contains("has Java 25"));
  }

  @Test
  void saysWhatTheFormerReleaseDoesNotReport() {
    check(true);

    assertThat(found.findings()).isEmpty();
    assertThat(String.join(" ", found.unchecked())).contains("has Java 25", "tmpfs", "NODE_URL");
  }

  @Test
  void upgradedMemberHasNothingToPrepare() {
    report.put("revision", Inspection.REVISION);
    report.putArray("findings").addObject().put("code", "no_keystore_password");

    check(true);

    assertThat(found.findings()).isEmpty();
    assertThat(found.unchecked()).isEmpty();
  }

  private void check(boolean isPublicChain) {
    new UpgradeRules(List.of(new MemberSafety("https://node-1", report, "")), found)
        .check(isPublicChain);
  }
}
