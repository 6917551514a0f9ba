package io.novakms.cli.node;

import io.novakms.peer.ServiceVerdict;
import io.novakms.peer.ServiceVerdict.Refusal;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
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

  /** Returns the services that fail, in the words of the node's page, and then each cause once. */
  private static Stream<String> causes(ServiceVerdict verdict) {
    String failing =
        verdict.outcomes().entrySet().stream()
            .filter(
                outcome -> outcome.getValue().isPresent() || verdict.isPartial(outcome.getKey()))
            .filter(_ -> verdict.keys().isEmpty())
            .map(outcome -> verdict.summary(outcome.getKey()) + ".")
            .collect(Collectors.joining(" "));
    return Stream.concat(
        Stream.of(failing).filter(text -> !text.isEmpty()),
        verdict.outcomes().values().stream()
            .flatMap(refusal -> refusal.map(Refusal::why).stream())
            .distinct());
  }
}
