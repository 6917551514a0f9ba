package io.novakms.admin;

import io.novakms.journal.Backups;
import io.novakms.node.ClusterRestore;
import io.novakms.store.DataStore;
import io.novakms.testing.TestNode;
import io.novakms.wiring.NodeGraph;
import javax.management.MBeanServer;

/** The MBean of a test node. */
final class AdminNode {
  private AdminNode() {}

  /** Shows {@code node} in {@code server}. */
  static Registration register(MBeanServer server, TestNode node) {
    return register(server, node, node.backups);
  }

  /** As above, with other {@code backups} than the node's own. */
  static Registration register(MBeanServer server, TestNode node, Backups backups) {
    NodeGraph graph = node.graph;
    Operations operations =
        new Operations(
            graph.bean(NodeOperations.class),
            new BackupOperations(
                backups,
                graph.backupPreparation(),
                graph.gate(),
                graph.bean(ClusterRestore.class),
                graph.bean(AppCopier.class),
                graph.bean(DataStore.class)),
            graph.bean(RotationOperations.class),
            graph.bean(AppDataOperations.class),
            graph.bean(AppIdOperations.class),
            graph.bean(SafetyCheck.class));
    return Registration.of(
        server,
        new JmxRunner(operations, node.audit)
            .addTo(NodeBean.attributes(node.observer, node.config, node.custody)));
  }
}
