package io.novakms.wiring.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.node.Finding;
import io.novakms.safety.Inspection;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ServerRulesTest {
  @ParameterizedTest
  @CsvSource({
    "Payara 6.2025.10, 1",
    "Payara 7.2026.9, 1",
    "Payara 7.2026.11, 0",
    "Payara 7.2027.1, 0",
    "Payara 6.31.0, 0",
    "WildFly 39.0.1.Final, 1",
    "WildFly 40.0.0.Final, 0"
  })
  void onlyVersionsWithListedFlawsAreAFinding(String server, int findings) {
    Inspection found = new Inspection();

    ServerRules.checkVersion(server, found);

    assertThat(found.findings()).hasSize(findings);
  }

  @Test
  void otherApplicationsAreOneCriticalFindingThatNamesThem() {
    Inspection found = new Inspection();

    ServerRules.checkAlone(List.of(), found);
    ServerRules.checkAlone(List.of("crm.ear", "shop.war"), found);

    assertThat(found.findings())
        .singleElement()
        .satisfies(
            finding -> {
              assertThat(finding.severity()).isEqualTo(Finding.Severity.CRITICAL);
              assertThat(finding.summary()).contains("crm.ear, shop.war");
            });
  }
}
