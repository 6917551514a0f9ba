package io.novakms.cli.node;

import io.novakms.caller.NodeAddress;
import io.novakms.crypto.LenientJson;
import io.novakms.node.Finding;
import io.novakms.safety.Inspection;
import io.novakms.safety.Networks;
import io.novakms.safety.PublishedKeys;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;

/** Finds what is unsafe about the members together. */
record ClusterRules(List<MemberSafety> members, Inspection found) {
  private static final int MIN_MEMBERS = 3;

  /** With the same -Xmx, their defaults differ a little between garbage collectors. */
  private static final Set<String> HEAP_SHARES =
      Set.of("KMS_MAX_STORE_BYTES", "KMS_MAX_HISTORY_BYTES");

  private static final double MIN_SHARE_RATIO = 0.9;

  /** Checks the registered wallets and URLs. */
  void checkRecords(List<NodeAddress> nodes) {
    if (members.size() < MIN_MEMBERS) {
      found.warn(
          "few_members",
          "The cluster has fewer than three members.",
          "The failure of one node stops writes and reads.",
          "Add nodes. See docs/guide/members.md.");
    }
    for (NodeAddress node : nodes) {
      if (Networks.isUnencrypted(node.url())) {
        found.warn(
            "node_without_tls",
            node.url() + " is registered without TLS.",
            "Anyone on the network path can read headers and forge errors.",
            "Serve HTTPS, and change the URL with 'nova-kms registry update'.");
      }
      if (PublishedKeys.contains(node.wallet())) {
        found.add(
            Finding.critical(
                "node_key_public",
                "The private key of the member " + node.wallet() + " is public.",
                "Anyone can sign as that member.",
                "Replace the node with one that has no NODE_PRIVATE_KEY. See docs/guide/members.md."));
      }
    }
  }

  /** Reports the faults that fail {@code cluster status} without being among its findings. */
  void checkConnections(ClusterCheck status) {
    for (BrokenLinks.Link link : status.broken()) {
      if (link.to().isRunning()) {
        found.warn(
            "link_broken",
            link.describe() + ".",
            "The cluster tolerates fewer failures than its size suggests.",
            "Check the network, the second node's certificate and the first one's KMS_CA_FILE.");
      }
    }
    for (MemberReport member : status.view().members()) {
      if (member.graceLeft().isPresent()) {
        String cause = member.graceCause().map(why -> ": " + why).orElse("");
        found.add(
            Finding.critical(
                "in_grace",
                member.url() + " can't read the chain" + cause + ".",
                "It refuses writes, and closes when its grace period ends.",
                "Do not restart it. See docs/guide/outage.md."));
      }
    }
  }

  /**
   * Checks that every member has reported, that their settings agree, and that one has a backup.
   */
  void checkReports(Duration maxBackupAge) {
    for (MemberSafety member : members) {
      if (!member.isChecked()) {
        found.warn(
            "member_not_checked",
            member.url() + " could not be checked: " + member.problem() + ".",
            "Its settings, machine and backups are unknown.",
            "It must run, and have your wallet in KMS_OPERATORS.");
      }
    }
    compareSettings();
    checkBackups(maxBackupAge);
  }

  private void compareSettings() {
    Map<String, Map<String, List<String>>> urlsByNameAndValue = new TreeMap<>();
    for (MemberSafety member : members) {
      for (JsonNode setting : member.report().path("settings")) {
        urlsByNameAndValue
            .computeIfAbsent(setting.path("name").asString(""), name -> new LinkedHashMap<>())
            .computeIfAbsent(setting.path("value").asString(""), value -> new ArrayList<>())
            .add(member.url());
      }
    }
    urlsByNameAndValue.forEach(this::compare);
    for (MemberSafety member : members) {
      Set<String> unknown = new TreeSet<>(urlsByNameAndValue.keySet());
      LenientJson.texts(member.report().path("settings"), "name").forEach(unknown::remove);
      if (member.isChecked() && !unknown.isEmpty()) {
        String names = String.join(", ", unknown);
        found.skip("Settings that " + member.url() + " does not report: " + names + ".");
      }
    }
  }

  private void compare(String name, Map<String, List<String>> urlsByValue) {
    boolean followsHeap = HEAP_SHARES.contains(name);
    if (urlsByValue.size() > 1 && !(followsHeap && areClose(urlsByValue.keySet()))) {
      String values =
          urlsByValue.entrySet().stream()
              .map(value -> value.getKey() + " at " + String.join(", ", value.getValue()))
              .collect(Collectors.joining("; "));
      found.warn(
          "settings_differ",
          name + " differs: " + values + ".",
          "The cluster's guarantees depend on which node gets a request.",
          "Give all nodes the same value"
              + (followsHeap ? " or heap" : "")
              + ", and restart one at a time.");
    }
  }

  private static boolean areClose(Set<String> sizes) {
    if (!sizes.stream().allMatch(size -> size.matches("[0-9]{1,18}"))) {
      return false;
    }
    LongSummaryStatistics range = sizes.stream().mapToLong(Long::parseLong).summaryStatistics();
    return range.getMin() >= MIN_SHARE_RATIO * range.getMax();
  }

  private void checkBackups(Duration maxAge) {
    boolean hasRecent =
        members.stream()
            .map(member -> member.report().path("backup_age_seconds"))
            .anyMatch(age -> age.isNumber() && age.asLong(0) <= maxAge.toSeconds());
    if (hasRecent) {
      return;
    }
    if (members.stream().allMatch(MemberSafety::isChecked)) {
      found.warn(
          "no_recent_backup",
          "No member knows of a complete backup from the last " + maxAge.toHours() + " h.",
          "If the nodes' data is lost, so is every write since the last backup.",
          "Make one now, and every night: see docs/guide/backups.md. A node knows only of the backups since its start.");
    } else {
      found.skip("Whether there is a recent backup, because not every member was checked.");
    }
  }
}
