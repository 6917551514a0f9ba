package io.novakms.cli.node;

import io.novakms.cli.Output;
import io.novakms.node.ClusterFindings;
import io.novakms.node.ClusterFindings.Member;
import io.novakms.node.Finding;
import io.novakms.peer.PeerStatus;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** The findings of a cluster. One that several members report is listed once. */
final class FindingsReport {
  private final ClusterView view;

  /** The URLs of the members that report each finding; none if it is about the whole cluster. */
  private final Map<Finding, Set<String>> reporters = new LinkedHashMap<>();

  FindingsReport(ClusterCheck check) {
    this.view = check.view();
    // A majority can't be counted among members that may have changed.
    if (check.staleSince().isEmpty()) {
      ClusterFindings.of(view.members().stream().map(this::seen).toList(), view.concern())
          .forEach(this::add);
    }
    for (MemberReport member : view.members()) {
      addAll(member.findings(), member.url());
    }
  }

  /** Adds a finding about the whole cluster. */
  void add(Finding finding) {
    reporters.putIfAbsent(finding, new LinkedHashSet<>());
  }

  /** Adds the findings that the member at {@code url} reports. */
  void addAll(JsonNode findings, String url) {
    for (JsonNode finding : findings) {
      reporters.computeIfAbsent(Finding.parse(finding), any -> new LinkedHashSet<>()).add(url);
    }
  }

  /** Removes the findings that have one of {@code codes}, and returns them as JSON. */
  ArrayNode waive(Set<String> codes) {
    List<Finding> waived = sorted().stream().filter(one -> codes.contains(one.code())).toList();
    ArrayNode json = json(waived);
    waived.forEach(reporters::remove);
    return json;
  }

  ArrayNode json() {
    return json(sorted());
  }

  private ArrayNode json(List<Finding> findings) {
    ArrayNode all = Output.object().arrayNode();
    for (Finding finding : findings) {
      ObjectNode json = finding.json();
      reporters.get(finding).forEach(json.putArray("nodes")::add);
      all.add(json);
    }
    return all;
  }

  void print(Output output) {
    for (Finding finding : sorted()) {
      output.line("");
      output.line(finding.severity() + ": " + finding.summary());
      if (!reporters.get(finding).isEmpty()) {
        output.line("  At: " + String.join(", ", reporters.get(finding)));
      }
      output.line("  Consequence: " + finding.consequence());
      output.line("  Next step: " + finding.nextStep());
      output.line("  Code: " + finding.code());
    }
  }

  private List<Finding> sorted() {
    return reporters.keySet().stream().sorted(Finding.BY_URGENCY).toList();
  }

  private Member seen(MemberReport member) {
    if (member.isRunning()) {
      return Member.of(member.url(), PeerStatus.of(member.status()));
    }
    return view.isDown(member)
        ? Member.down(member.url(), view.rejectionOf(member))
        : Member.unknown(member.url());
  }
}
