package io.novakms.cli.audit;

import io.novakms.cli.ClusterNodes;
import io.novakms.cli.ClusterOptions;
import io.novakms.cli.Shell;
import io.novakms.registry.Instance;
import io.novakms.registry.Member;
import io.novakms.registry.rpc.ChainException;
import io.novakms.tool.ToolException;
import java.util.List;
import java.util.function.Consumer;
import picocli.CommandLine.Option;

/** Names the cluster's members of which the logs have nothing, if the cluster is known. */
final class MemberCheck {
  @Option(
      names = "--all-members",
      description = "Exit with 1 unless the logs have events of every member in the registry.")
  private boolean isRequired;

  private List<Instance> members = List.of();

  /** Reads the members. Without {@code --all-members}, a failure is only a remark. */
  void readMembers(ClusterOptions cluster, Shell shell, Consumer<String> remark) {
    if (!isRequired && cluster.file().isEmpty() && shell.variable("KMS_APP_ID").isEmpty()) {
      return;
    }
    try (ClusterNodes nodes = new ClusterNodes(cluster)) {
      members = nodes.read().members().stream().map(Member::instance).toList();
    } catch (ChainException | ToolException e) {
      if (isRequired) {
        throw e;
      }
      remark.accept("The members are unknown, so a node may be missing: " + e.getMessage());
    }
    if (isRequired && members.isEmpty()) {
      throw new ToolException("The registry lists no member. Check KMS_APP_ID and its address");
    }
  }

  void report(Coverage coverage, Consumer<String> remark, Consumer<String> problem) {
    String unless = coverage.hasFormerEvents() ? ", unless its events are those without 'run'" : "";
    for (Instance member : members) {
      if (!coverage.nodes().contains(member.wallet().address())) {
        (isRequired ? problem : remark)
            .accept(
                "Node "
                    + member.wallet()
                    + ": the logs have nothing of this member, "
                    + member.url()
                    + unless);
      }
    }
  }
}
