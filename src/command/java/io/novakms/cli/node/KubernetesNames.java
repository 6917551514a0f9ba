package io.novakms.cli.node;

import io.novakms.cli.Output;
import java.util.List;

/** Explains that this machine reaches no member, because their names exist only in Kubernetes. */
final class KubernetesNames {
  private KubernetesNames() {}

  /** Returns whether every member has the name of a Service, and none has responded. */
  static boolean hideAll(List<MemberReport> members) {
    return !members.isEmpty()
        && members.stream()
            .allMatch(
                member ->
                    member.status().isMissingNode()
                        && member.url().matches("https://[^/]+\\.svc([.:/].*)?"));
  }

  /** Prints the members, and how to reach them. */
  static void explain(List<MemberReport> members, Output output) {
    output.table(
        members.stream()
            .map(member -> List.of(member.wallet().address(), member.url(), member.problem()))
            .toList());
    output.line("");
    output.line("No member responds to this machine, so it is unknown whether they serve.");
    output.line(
        "Outside Kubernetes, their names need NOVA_KMS_KUBECTL=kubectl: see docs/guide/kubernetes.md.");
  }
}
