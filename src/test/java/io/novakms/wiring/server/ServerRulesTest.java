package io.novakms.wiring.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.safety.Inspection;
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
}
