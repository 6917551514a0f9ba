package io.novakms.cli.node;

import io.novakms.peer.ServiceVerdict;
import io.novakms.peer.ServiceVerdict.Refusal;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Words the members' verdicts. Members with the same verdict share its lines. */
final class VerdictLines {
  private VerdictLines() {}

  /** Returns the lines about the members that refuse requests or have a caution. */
  static List<String> of(List<MemberReport> members) {
    Map<ServiceVerdict, List<String>> urls = new LinkedHashMap<>();
    for (MemberReport member : members) {
      member
          .verdict()
          .filter(verdict -> verdict.firstRefusal().isPresent() || verdict.caution().isPresent())
          .ifPresent(
              verdict -> urls.computeIfAbsent(verdict, any -> new ArrayList<>()).add(member.url()));
    }
    List<String> lines = new ArrayList<>();
    urls.forEach(
        (verdict, at) -> {
          lines.add(verdict.headline() + " at " + String.join(", ", at) + ":");
          Stream.concat(causes(verdict), verdict.caution().stream())
              .forEach(text -> lines.add("  " + text));
        });
    return lines;
  }

  private static Stream<String> causes(ServiceVerdict verdict) {
    return Stream.of(verdict.keys(), verdict.reads(), verdict.writes())
        .flatMap(refusal -> refusal.map(Refusal::why).stream())
        .distinct();
  }
}
