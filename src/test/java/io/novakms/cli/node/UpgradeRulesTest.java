package io.novakms.cli.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.cli.Output;
import io.novakms.node.Finding;
import io.novakms.safety.Inspection;
import io.novakms.testing.Members;
import io.novakms.testing.TestSettings;
import io.novakms.tool.ChainPace;
import java.math.BigInteger;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.node.ObjectNode;

/** {@code UpgradeIT} runs the same rules against real nodes of release 1.11.0. */
class UpgradeRulesTest {
  private static final long OF_1_11_0 = 4;

  private final List<MemberSafety> members = new ArrayList<>();
  private final Inspection found = new Inspection();
  private final UpgradeRules rules = new UpgradeRules(members, found);

  @ParameterizedTest
  @ValueSource(strings = {"no_journal", "former_custodian_keys"})
  void namesTheMembersThatWouldNotStart(String code) {
    add(OF_1_11_0, Map.of(), code);
    add(OF_1_11_0, Map.of());
    add(Inspection.REVISION, Map.of(), code);
    add(OF_1_11_0, Map.of(), code);

    rules.check();

    assertThat(found.findings()).map(Finding::code).containsExactly("upgrade_stops_node");
    assertThat(found.findings().get(0).summary()).endsWith(" at node-0, node-3.");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "no_custodians",
        "single_chain_source",
        "provider_without_tls",
        "no_confirmations"
      })
  void namesWhatStopsOrChangesOnlyAnEnclave(String code) {
    add(OF_1_11_0, Map.of("IN_ENCLAVE", "true", "KMS_PEER_ATTESTATION", "observe"), code);
    add(OF_1_11_0, Map.of("IN_ENCLAVE", "false", "KMS_PEER_ATTESTATION", "observe"), code);
    add(OF_1_11_0, Map.of("IN_ENCLAVE", "true", "KMS_PEER_ATTESTATION", "require"));

    rules.check();

    assertThat(found.findings())
        .allMatch(finding -> finding.summary().contains(" at node-0."))
        .map(Finding::code)
        .containsExactly("upgrade_stops_node", "upgrade_changes_default");
  }

  @ParameterizedTest
  @CsvSource({
    "KMS_EMPTY_START, accept",
    "KMS_NEW_SECRET, accept",
    "KMS_POST_QUANTUM, prefer",
    "CHAIN_MAX_AGE_SECONDS, 0"
  })
  void namesAFormerDefaultAndTheRealNewOne(String name, String former) {
    Map<String, String> defaults =
        TestSettings.with(TestSettings.defaultsAnd(Map.of("KMS_DATA_DIR", "none"))).shared();
    add(OF_1_11_0, Map.of(name, former));
    add(OF_1_11_0, defaults);
    add(Inspection.REVISION, Map.of(name, former));

    rules.check();

    assertThat(found.findings()).map(Finding::code).containsExactly("upgrade_changes_default");
    assertThat(found.findings().get(0).summary())
        .startsWith(name + " is " + former + " at node-0. ")
        .endsWith(" makes it " + defaults.get(name) + ".");
  }

  @ParameterizedTest
  @CsvSource({
    "ON_DEMAND, 1, 0, true",
    "STOPPED, 12, 0, true",
    "UNKNOWN, 100, 0, true",
    "UNKNOWN, 12, 0, false",
    "UNKNOWN, 100, 1000, false"
  })
  void chainWithFewBlocksWouldCloseAMemberWithoutAMaximumAge(
      ChainPace.Production production, int seconds, String maxAge, boolean stops) {
    add(OF_1_11_0, Map.of("CHAIN_MAX_AGE_SECONDS", maxAge));

    rules.checkChain(
        new ChainPace(BigInteger.ONE, production, Optional.of(Duration.ofSeconds(seconds))));

    assertThat(found.findings())
        .map(Finding::code)
        .isEqualTo(stops ? List.of("upgrade_stops_node") : List.of());
  }

  @Test
  void namesTheMembersThatMustGoThroughThePreviousRelease() {
    rules.checkReleases(
        Stream.of("1.9.0", "1.10.0", "1.11.0", "2.0.0", "").map(this::running).toList());

    assertThat(found.findings())
        .allMatch(finding -> finding.nextStep().contains("1.11.0 first"))
        .map(Finding::summary)
        .containsExactlyInAnyOrder("node runs release 1.9.0.", "node runs release 1.10.0.");
  }

  private MemberReport running(String version) {
    ObjectNode status = Output.object();
    status.putObject("node").put("version", version);
    return new MemberReport(Members.wallet(1), "node", status, "");
  }

  @Test
  void memberThatWasNotCheckedGetsNoGuess() {
    members.add(new MemberSafety("node-0", Output.object().missingNode(), "no route"));

    rules.check();

    assertThat(found.findings()).isEmpty();
  }

  private void add(long revision, Map<String, String> settings, String... codes) {
    ObjectNode report = Output.object().put("revision", revision);
    settings.forEach(
        (name, value) ->
            report.withArray("settings").addObject().put("name", name).put("value", value));
    List.of(codes).forEach(code -> report.withArray("findings").addObject().put("code", code));
    members.add(new MemberSafety("node-" + members.size(), report, ""));
  }
}
