package io.novakms.cli.node;

import io.novakms.handover.SecretAccess;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Combines the members' reports of who can obtain the master secret. Any one member suffices. */
final class SecretAccessUnion {
  private static final String SEPARATOR = "; ";

  private SecretAccessUnion() {}

  /** A threshold of custodians, and the fingerprint of their keys. */
  private record Group(String threshold, String fingerprint) {}

  /** Returns one line that names every party that any member names. */
  static String of(List<MemberReport> members) {
    List<MemberReport> holders = members.stream().filter(SecretAccessUnion::hasSecret).toList();
    if (holders.isEmpty()) {
      return "unknown, because no member serves";
    }
    List<String> parties = new ArrayList<>(List.of(nodes(holders)));
    for (Map.Entry<Group, List<String>> group : custodians(holders).entrySet()) {
      List<String> urls = group.getValue();
      String of = urls.size() == holders.size() ? "" : " of " + String.join(", ", urls);
      parties.add(group.getKey().threshold() + of);
    }
    boolean isComplete = members.stream().allMatch(MemberReport::isRunning);
    return String.join(SEPARATOR, parties)
        + (isComplete ? "" : " (unknown for the members that did not answer)");
  }

  /** A closed member, such as a drained one, may still hand the secret over. */
  private static boolean hasSecret(MemberReport member) {
    return member.serves() || member.at("/node/master_secret_initialized").asBoolean(false);
  }

  /** "Any registered node" includes every image that another member names. */
  private static String nodes(List<MemberReport> holders) {
    List<String> images = holders.stream().map(member -> parts(member)[0]).distinct().toList();
    return holders.stream()
        .filter(member -> !SecretAccess.isRestrictedAt(member.status().path("node")))
        .map(member -> parts(member)[0])
        .findFirst()
        .orElse(String.join("; or ", images));
  }

  private static Map<Group, List<String>> custodians(List<MemberReport> holders) {
    Map<Group, List<String>> groups = new LinkedHashMap<>();
    for (MemberReport member : holders) {
      String[] parts = parts(member);
      if (parts.length > 1) {
        String fingerprint = member.status().at("/node/attestation/custodian_group").asString("");
        groups
            .computeIfAbsent(new Group(parts[1], fingerprint), any -> new ArrayList<>())
            .add(member.url());
      }
    }
    return groups;
  }

  /** Splits the line of {@link SecretAccess#describe} into the nodes and any custodians. */
  private static String[] parts(MemberReport member) {
    String unrestricted = SecretAccess.through(member.wallet());
    return member.at("/node/attestation/secret_access").asString(unrestricted).split(SEPARATOR, 2);
  }
}
