package io.novakms.admin;

import io.novakms.journal.Backups;
import io.novakms.testing.TestNode;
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
    NodeOperations operations = new NodeOperations(node.graph, backups, new JmxRunner(node.audit));
    return Registration.of(
        server, NodeBean.of(node.observer, operations, node.config, node.custody));
  }
}
