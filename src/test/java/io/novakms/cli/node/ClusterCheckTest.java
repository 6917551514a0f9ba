package io.novakms.cli.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.caller.NodeAddress;
import io.novakms.cli.Output;
import io.novakms.crypto.CryptoProviders;
import io.novakms.devnet.DevChain;
import io.novakms.model.TeePublicKey;
import io.novakms.node.Finding;
import io.novakms.peer.Service;
import io.novakms.peer.ServiceVerdict;
import io.novakms.peer.ServiceVerdict.Refusal;
import io.novakms.safety.Inspection;
import io.novakms.tee.TeeKeys;
import io.novakms.testing.Members;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

class ClusterCheckTest {
  private final List<MemberReport> members =
      new ArrayList<>(List.of(serving(0), serving(1), serving(2)));
  private final List<BrokenLinks.Link> broken = new ArrayList<>();
  private final ClusterCheck check =
      new ClusterCheck(new ClusterView(members), broken, Optional.empty());

  @Test
  void failsIfAllServeButNoMajorityHasCaughtUp() {
    node(1).put("vouches", false);
    node(2).put("vouches", false);

    assertThat(check.isHealthy()).isFalse();
    assertThat(findings().findValuesAsString("code")).containsExactly("not_caught_up");
  }

  @Test
  void oneMemberThatCatchesUpIsAwaitedButIsNoFailure() {
    node(2).put("vouches", false);

    assertThat(check.isHealthy()).isTrue();
    assertThat(check.obstacles()).containsExactly("https://node-2 has not caught up");
    assertThat(findings()).isEmpty();
  }

  @Test
  void memberThatLacksClaimsIsAwaitedButIsNoFailure() {
    node(2).put("awaits_claims", true);

    assertThat(check.isHealthy()).isTrue();
    assertThat(check.obstacles()).containsExactly("https://node-2 has not caught up");
  }

  @Test
  void awaitsMembersThatStillCountARemovedOne() {
    members.remove(2);

    assertThat(check.obstacles()).hasSize(2).allMatch(one -> one.contains("change of the members"));
  }

  @Test
  void doesNotAwaitLegacyMembersWhichNeverCatchUp() {
    node(1).remove("vouches");
    node(2).remove("vouches");

    assertThat(check.isHealthy()).isTrue();
    assertThat(check.obstacles()).isEmpty();
  }

  @Test
  void failsWithABrokenLink() {
    broken.add(new BrokenLinks.Link(members.get(0), members.get(1)));

    assertThat(check.isHealthy()).isFalse();
    assertThat(check.obstacles()).containsExactly("https://node-0 can't reach https://node-1");
  }

  @Test
  void failsWithoutMembers() {
    members.clear();

    assertThat(check.isHealthy()).isFalse();
    assertThat(check.obstacles()).containsExactly("the registry lists no member");
  }

  @Test
  void findingOfSeveralMembersIsListedOnceAfterCriticalOnesAndFailsNoCheck() {
    Finding shared = new Finding("shared", Finding.Severity.WARNING, "A.", "B.", "C.");
    Finding urgent = new Finding("urgent", Finding.Severity.CRITICAL, "D.", "E.", "F.");
    node(0).putArray("findings").add(shared.json());
    node(2).putArray("findings").add(shared.json()).add(urgent.json());

    assertThat(findings()).map(Finding::parse).containsExactly(urgent, shared);
    assertThat(findings().at("/1/nodes"))
        .map(JsonNode::asString)
        .containsExactly("https://node-0", "https://node-2");
    assertThat(check.isHealthy()).isTrue();
  }

  @Test
  void memberThatOnlyTheCommandMissesIsUnknownAndNotDown() {
    members.set(2, MemberReport.silent(Members.wallet(3), "https://node-2", "no route"));

    assertThat(findings().findValuesAsString("code")).containsExactly("members_unknown");
  }

  @Test
  void memberWithARejectedCertificateIsNeitherToBeStartedNorRemoved() {
    String cause = "TLS with it failed: its certificate has expired";
    members.set(2, MemberReport.silent(Members.wallet(3), "https://node-2", cause));
    for (MemberReport other : members.subList(0, 2)) {
      other
          .status()
          .withArray("/cluster/unreachable_members")
          .addObject()
          .put("wallet", Members.wallet(3).address())
          .put("rejection", cause);
    }

    assertThat(findings().toString())
        .contains("https://node-2 can't be reached (" + cause + ").", "Correct the certificate")
        .doesNotContain("Start the node", "remove");
    assertThat(check.view().recordsToRemove()).isEmpty();
    assertThat(BrokenLinks.among(members).getFirst().describe()).contains(cause);
  }

  @ParameterizedTest
  @CsvSource({
    "3, 1, members_down, One more failure stops writes and reads.",
    "5, 1, members_down, 2 more failures stop writes.",
    "4, 2, no_majority, 'Writes and reads fail, because they need 3 of 4 members.'",
    "3, 3, no_majority, No member serves apps.",
    "99, 49, members_down, One more failure stops writes and reads."
  })
  void saysHowManyMoreFailuresStopWrites(int size, int closed, String code, String consequence) {
    IntStream.range(members.size(), size).forEach(i -> members.add(serving(i)));
    IntStream.range(0, closed)
        .forEach(i -> node(i).put("service_available", false).put("reason", "starting"));

    assertThat(findings().findValuesAsString("code")).containsExactly(code);
    assertThat(findings().at("/0/consequence").asString()).isEqualTo(consequence);
    assertThat(findings().at("/0/summary").asString())
        .startsWith("https://node-0 is closed (starting)")
        .hasSizeLessThan(250);
  }

  @ParameterizedTest
  @CsvSource({
    "all, majority, 'Writes fail, because the write concern is ''all''.'",
    "local, one, One more failure stops conditional writes and payments.",
    "local, '', One more failure stops writes and reads."
  })
  void consequenceFollowsTheStrongestWriteConcern(String some, String other, String consequence) {
    node(0).put("service_available", false).put("reason", "starting").put("write_concern", some);
    node(1).put("write_concern", some);
    node(2).put("write_concern", other);

    assertThat(findings().at("/0/consequence").asString()).isEqualTo(consequence);
  }

  @Test
  void memberThatRefusesAppsForItsAuditLogDoesNotServe() {
    MemberReport member = members.get(0);
    member.status().withObject("/log/audit").put("refuses_apps", true);

    assertThat(member.serves()).isFalse();
    assertThat(new ClusterCheck(new ClusterView(members), List.of(), Optional.empty()).obstacles())
        .containsExactly("https://node-0 (refusing: audit_not_written)");
  }

  @Test
  void failsOnlyIfEveryMemberRefusesWrites() {
    Optional<Refusal> full = Optional.of(new Refusal("store_full", "It is full.\u001b[2J"));
    JsonNode verdict =
        new ServiceVerdict(
                Optional.empty(),
                Optional.empty(),
                full,
                Map.of(Service.CONDITIONAL_WRITES, full, Service.LOCKS, Optional.empty()),
                false,
                Optional.empty())
            .json();
    node(0).set("verdict", verdict);
    node(1).set("verdict", verdict);

    assertThat(check.isHealthy()).isTrue();
    assertThat(VerdictLines.of(members))
        .containsExactly(
            "Limited at https://node-0, https://node-1:",
            "  Large writes fail. Large conditional writes fail.",
            "  It is full.?[2J");

    node(2).set("verdict", verdict);

    assertThat(check.isHealthy()).isFalse();
    assertThat(check.obstacles()).contains("https://node-2 (limited: store_full)");
  }

  @Test
  void drainedMemberInItsGracePeriodIsNotToBeRestarted() {
    node(1).put("service_available", false).put("reason", "drained").put("grace_left_ms", 60_000);

    assertThat(members.get(1).state()).isEqualTo("closed: drained");
    assertThat(members.get(1).graceLeft()).contains(Duration.ofMinutes(1));
    assertThat(findings().at("/0/next_step").asString())
        .containsSubsequence(
            "Restore the providers",
            "nova-kms node resume",
            "Restart no node until the chain can be read.");
  }

  @Test
  void drainedMembersCountInTheMajorityUntilTheyStop() {
    node(1).put("service_available", false).put("reason", "drained");
    node(2).put("service_available", false).put("reason", "drained");

    assertThat(findings().findValuesAsString("code")).containsExactly("members_down");
    assertThat(findings().at("/0/consequence").asString())
        .contains("Once they stop: Writes and reads fail");
  }

  @Test
  void secretAccessNamesTheCustodiansThatTheFirstMemberLacks() {
    access(0, "any registered node", null);
    access(1, "any registered node; 2 of 3 custodians", "a");
    access(2, "any registered node; 2 of 3 custodians", "a");

    assertThat(SecretAccessUnion.of(members))
        .isEqualTo("any registered node; 2 of 3 custodians of https://node-1, https://node-2");
  }

  @Test
  void secretAccessKeepsGroupsOfOneSizeApartAndCountsClosedAndSilentMembers() {
    access(0, "any registered node; 2 of 3 custodians", "a");
    access(1, "any registered node; 2 of 3 custodians", "b");
    node(1).put("service_available", false).put("master_secret_initialized", true);
    members.set(2, MemberReport.silent(Members.wallet(3), "https://node-2", "no route"));

    assertThat(SecretAccessUnion.of(members))
        .contains("custodians of https://node-0; 2 of 3 custodians of https://node-1 (unknown");
  }

  @Test
  void secretAccessNamesEveryMembersImagesAndSharedCustodiansOnce() {
    for (int i = 0; i < members.size(); i++) {
      access(i, "image " + i % 2 + "; 2 of 3 custodians", "a")
          .put("policy", "require")
          .put("legacy_handover", false);
    }

    assertThat(SecretAccessUnion.of(members)).isEqualTo("image 0; or image 1; 2 of 3 custodians");
  }

  @Test
  void safetyCheckFindsABrokenLinkAndAMemberInGrace() {
    broken.add(new BrokenLinks.Link(members.get(0), members.get(1)));
    node(2).put("grace_left_ms", 1000);
    Inspection found = new Inspection();

    new ClusterRules(List.of(), found).checkConnections(check);

    assertThat(found.findings()).map(Finding::code).containsExactly("in_grace", "link_broken");
  }

  @Test
  void safetyCheckFindsUnsafeRecords() {
    TeePublicKey key = TeeKeys.generate(CryptoProviders.available()).envelopeKeys().publicKey();
    NodeAddress node = new NodeAddress(URI.create("http://kms.example"), DevChain.OWNER, key);
    Inspection found = new Inspection();

    new ClusterRules(List.of(), found).checkRecords(List.of(node));

    assertThat(found.findings())
        .map(Finding::code)
        .containsExactly("node_key_public", "few_members", "node_without_tls");
  }

  @ParameterizedTest
  @CsvSource({"3600, 0", "3601, 1", ", 1"})
  void backupCountsUpToItsMaximumAge(Integer seconds, int findings) {
    ObjectNode report = Output.object().put("backup_age_seconds", seconds);
    report.putArray("findings");
    Inspection found = new Inspection();

    new ClusterRules(List.of(new MemberSafety("https://node-0", report, "")), found)
        .checkReports(Duration.ofHours(1));

    assertThat(found.findings()).hasSize(findings);
  }

  @Test
  void unreportedSettingsAreUncheckedAndNotADifference() {
    MemberSafety older = reporting(1, "IN_ENCLAVE", "false");

    Inspection found = compare(reporting(0, "IN_ENCLAVE", "false", "MAX_NONCES", "9"), older);

    assertThat(found.findings()).isEmpty();
    assertThat(found.unchecked())
        .satisfiesExactly(item -> assertThat(item).endsWith("node-1 does not report: MAX_NONCES."));
  }

  @ParameterizedTest
  @CsvSource({
    "KMS_MAX_STORE_BYTES, 138, 0",
    "KMS_MAX_STORE_BYTES, 208, 1",
    "KMS_MAX_STORE_BYTES, none, 1",
    "MAX_NONCES, 138, 1"
  })
  void onlySharesOfTheHeapMayDifferALittle(String name, String value, int findings) {
    assertThat(compare(reporting(0, name, "144"), reporting(1, name, value)).findings())
        .hasSize(findings);
  }

  private static Inspection compare(MemberSafety... reports) {
    Inspection found = new Inspection();
    new ClusterRules(List.of(reports), found).checkReports(Duration.ofHours(1));
    return found;
  }

  private static MemberSafety reporting(int index, String... settings) {
    ObjectNode report =
        Output.object().put("backup_age_seconds", 0).put("revision", Inspection.REVISION);
    report.putArray("findings");
    for (int i = 0; i < settings.length; i += 2) {
      report
          .withArrayProperty("settings")
          .addObject()
          .put("name", settings[i])
          .put("value", settings[i + 1]);
    }
    return new MemberSafety("https://node-" + index, report, "");
  }

  private ObjectNode access(int index, String line, String group) {
    return node(index)
        .putObject("attestation")
        .put("secret_access", line)
        .put("custodian_group", group);
  }

  private JsonNode findings() {
    return new FindingsReport(check).json();
  }

  private ObjectNode node(int index) {
    return members.get(index).status().withObjectProperty("node");
  }

  private static MemberReport serving(int index) {
    ObjectNode status = Output.object();
    status.putObject("cluster").put("total_instances", 3);
    status
        .putObject("node")
        .put("tee_wallet", Members.wallet(index + 1).address())
        .put("service_available", true)
        .put("vouches", true);
    return new MemberReport(Members.wallet(index + 1), "https://node-" + index, status, "");
  }
}
