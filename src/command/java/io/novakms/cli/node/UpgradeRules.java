package io.novakms.cli.node;

import io.novakms.node.BlockFindings;
import io.novakms.node.Finding;
import io.novakms.safety.Inspection;
import io.novakms.tool.ChainPace;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Finds what would stop members of release 1.11.0 after their upgrade, or change for them. Their
 * reports do not tell a default from a value that the operator has set, so each finding names the
 * line that keeps the present behaviour.
 */
record UpgradeRules(List<MemberSafety> members, Inspection found) {
  /** The first {@link Inspection#REVISION} of nodes with this release's defaults. */
  private static final long SAFE_DEFAULTS = 5;

  /** Their peers can't tell them from 1.11.0. Still older members are refused by their peers. */
  private static final Set<String> TOO_OLD = Set.of("1.9.0", "1.10.0");

  private static final String MAX_AGE = "CHAIN_MAX_AGE_SECONDS";
  private static final Duration DEFAULT_MAX_AGE = Duration.ofSeconds(120);

  /** Checks the members' settings. */
  void check() {
    stops(
        member -> member.reports("no_journal"),
        "KMS_DATA_DIR is not set",
        "After its upgrade, the node does not start.",
        "Set it to a directory that survives restarts. To do without a journal, set it to none as"
            + " you upgrade the node, because release 1.11.0 takes that word for a directory.");
    stops(
        member -> member.reports("former_custodian_keys"),
        "Some custodians have only a P-384 key",
        "After its upgrade, the node does not start unless KMS_POST_QUANTUM=prefer is set.",
        "Set that, or first replace their keys. See docs/guide/post-quantum.md.");
    changes(
        "KMS_EMPTY_START",
        "accept",
        "ask",
        "A cluster that has lost all data then waits for a backup or an operator's consent.");
    changes(
        "KMS_NEW_SECRET",
        "accept",
        "ask",
        "The node then serves an unrelated master secret only with an operator's consent.");
    changes(
        "KMS_POST_QUANTUM",
        "prefer",
        "require",
        "The node then refuses the master secret to native nodes.");
    changes(
        MAX_AGE,
        "0",
        Long.toString(DEFAULT_MAX_AGE.toSeconds()),
        "The node then closes if its provider's newest block is older, by its own clock.");
    checkEnclaves();
  }

  /** Names the members that still work beside this release, but can't be upgraded to it. */
  void checkReleases(List<MemberReport> reports) {
    for (MemberReport member : reports) {
      String version = member.status().at("/node/version").asString("");
      if (TOO_OLD.contains(version)) {
        found.add(
            Finding.critical(
                "upgrade_stops_node",
                member.url() + " runs release " + version + ".",
                "Only a cluster of release 1.11.0 can be upgraded to this one.",
                "Upgrade it to 1.11.0 first. See docs/guide/upgrade-from.md."));
      }
    }
  }

  private void checkEnclaves() {
    String page = " See docs/guide/enclave.md#the-settings.";
    stops(
        enclaveWith("no_custodians"),
        "An enclave has no custodians",
        "The new image does not build without them.",
        "Set KMS_CUSTODIANS and KMS_CUSTODY_THRESHOLD." + page);
    stops(
        enclaveWith("single_chain_source").or(enclaveWith("provider_without_tls")),
        "An enclave lacks three independent providers, or has one without TLS",
        "The new image does not build with that NODE_URL.",
        "List three or more https providers." + page);
    stops(
        enclaveWith("no_confirmations"),
        "An enclave's CHAIN_CONFIRMATIONS is 0",
        "The new image does not build unless that setting is stated.",
        "Set the value that 'nova-kms cluster timing' prints." + page);
    changes(
        MemberSafety::isEnclave,
        "KMS_PEER_ATTESTATION",
        "observe",
        "require",
        "The new image then takes the master secret only from an image in its"
            + " KMS_PEER_PREDECESSORS, and gives it to no former image or node outside an enclave.");
  }

  private static Predicate<MemberSafety> enclaveWith(String finding) {
    return member -> member.isEnclave() && member.reports(finding);
  }

  /** Checks that the chain makes blocks often enough for the new maximum age. */
  void checkChain(ChainPace pace) {
    boolean isSlow =
        pace.interval()
            .filter(interval -> !BlockFindings.of(interval, 0, DEFAULT_MAX_AGE).isEmpty())
            .isPresent();
    if (pace.lacksBlocks() || isSlow) {
      stops(
          member -> member.has(MAX_AGE, "0"),
          "The chain makes too few blocks for the new default of " + MAX_AGE + ", which is 0",
          "After its upgrade, the node closes between blocks unless that setting is stated.",
          "Set the value that 'nova-kms cluster timing' prints, or have the chain make empty"
              + " blocks. See docs/guide/chain.md#what-the-chain-must-do.");
    }
  }

  private void stops(Predicate<MemberSafety> isAffected, String cause, String effect, String step) {
    urls(isAffected)
        .map(
            urls ->
                Finding.critical("upgrade_stops_node", cause + " at " + urls + ".", effect, step))
        .ifPresent(found::add);
  }

  private void changes(String name, String former, String next, String effect) {
    changes(member -> true, name, former, next, effect);
  }

  private void changes(
      Predicate<MemberSafety> isAffected, String name, String former, String next, String effect) {
    urls(isAffected.and(member -> member.has(name, former)))
        .ifPresent(
            urls ->
                found.warn(
                    "upgrade_changes_default",
                    "%s is %s at %s. Unless it is set, the upgrade makes it %s."
                        .formatted(name, former, urls, next),
                    effect,
                    "Nothing, if that suits you. Otherwise set " + name + "=" + former + "."));
  }

  /**
   * Returns the URLs of the affected members that are yet to be upgraded; empty if there is none.
   */
  private Optional<String> urls(Predicate<MemberSafety> isAffected) {
    return members.stream()
        .filter(member -> member.report().path("revision").asLong(0) < SAFE_DEFAULTS)
        .filter(isAffected)
        .map(MemberSafety::url)
        .reduce((first, second) -> first + ", " + second);
  }
}
