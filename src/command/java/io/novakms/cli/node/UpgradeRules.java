package io.novakms.cli.node;

import io.novakms.node.Finding;
import io.novakms.safety.Inspection;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds what would stop members of release 2.0.0 after their upgrade. Their reports show neither
 * local settings nor whether {@code none} was stated, so a finding can remain after its step.
 */
final class UpgradeRules {
  /** The {@link Inspection#REVISION} of release 2.0.0. */
  private static final long FORMER_REVISION = 5;

  private static final int MIN_JAVA = 25;

  /** A member names its Java only in an item that it did not check. */
  private static final Pattern JAVA =
      Pattern.compile("Whether .* and Java (\\d{1,3})\\b.* have security updates\\.");

  private final List<MemberSafety> former;
  private final Inspection found;

  UpgradeRules(List<MemberSafety> members, Inspection found) {
    this.former =
        members.stream()
            .filter(member -> member.report().path("revision").asLong(0) == FORMER_REVISION)
            .toList();
    this.found = found;
  }

  /**
   * Checks the members that are yet to be upgraded.
   *
   * @param isPublicChain false only if the chain is known to be a development chain
   */
  void check(boolean isPublicChain) {
    if (former.isEmpty()) {
      return;
    }
    stops(
        member -> javaOf(member) > 0 && javaOf(member) < MIN_JAVA,
        "Java is older than " + MIN_JAVA,
        "After its upgrade, the node does not start.",
        "Install Java 25.0.5.1 or later, and set JAVA_HOME.");
    if (former.stream().anyMatch(member -> javaOf(member) == 0)) {
      found.skip(
          "Before the upgrade: that each server has Java 25, because not all report theirs.");
    }
    stops(
        member -> member.reports("no_keystore_password"),
        "KMS_KEYSTORE_PASSWORD is not set",
        "After its upgrade, the node does not start.",
        "Set KMS_KEYSTORE_PASSWORD, or none, only as you upgrade the node: 2.0.0 can't open its"
            + " keys with either. See docs/guide/operate.md#add-a-password.");
    stops(
        member -> member.reports("no_custodians") && !isEnclave(member),
        "There are no custodians",
        "After its upgrade, the node does not start, unless KMS_CUSTODIANS is none.",
        "Name custodians, or set it to none. The node does not report whether you have done the latter.");
    stops(
        member -> member.reports("settings_ignored"),
        "Some settings are ignored",
        "After its upgrade, the node does not start with a misspelled KMS_ name or a malformed line.",
        "Correct those that the node's log names. The names that are new in this release can stay.");
    if (isPublicChain) {
      checkProviders();
    }
    found.skip(
        "Before the upgrade: that no key store or KMS_DATA_DIR is on a tmpfs, that no node's log"
            + " warns about a checksum or the server's own directory, and that each Java is safe"
            + " from CVE-2026-114938. Release 2.0.0 does not report these.");
  }

  private void checkProviders() {
    stops(
        member -> member.reports("few_providers"),
        "NODE_URL has fewer than three hosts",
        "After its upgrade, the node stays closed if one of them decides alone.",
        "List three independent providers, or set KMS_ALLOW_SINGLE_PROVIDER=true.");
    stops(
        member -> member.reports("provider_without_tls"),
        "NODE_URL has a provider without TLS",
        "After its upgrade, the node stays closed.",
        "Use its https URL, or set KMS_ALLOW_HTTP_PROVIDER=true.");
    found.skip(
        "Before the upgrade: that no NODE_URL has a sole provider at a loopback or private address,"
            + " or plain http at a private one. Release 2.0.0 does not report these.");
  }

  private static boolean isEnclave(MemberSafety member) {
    return member.setting("IN_ENCLAVE").asString("").equals("true");
  }

  /** Returns the feature number of the member's Java, or 0 if it does not tell. */
  private static int javaOf(MemberSafety member) {
    return member
        .report()
        .path("not_checked")
        .valueStream()
        .map(item -> JAVA.matcher(item.asString("")))
        .filter(Matcher::matches)
        .mapToInt(java -> Integer.parseInt(java.group(1)))
        .findFirst()
        .orElse(0);
  }

  private void stops(Predicate<MemberSafety> isAffected, String cause, String effect, String step) {
    List<String> urls = former.stream().filter(isAffected).map(MemberSafety::url).toList();
    if (!urls.isEmpty()) {
      String summary = cause + " at " + String.join(", ", urls) + ".";
      found.add(Finding.critical("upgrade_stops_node", summary, effect, step));
    }
  }
}
