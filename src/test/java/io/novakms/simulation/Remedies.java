package io.novakms.simulation;

import io.novakms.admin.AdminOperation;
import io.novakms.admin.RemoteAdmin;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** The commands with which an operator recovers the nodes of a simulated cluster. */
final class Remedies {
  private final QuietNodes nodes;

  Remedies(ChangingCluster cluster) {
    this(cluster.nodes());
  }

  Remedies(QuietNodes nodes) {
    this.nodes = nodes;
  }

  BackupCalls.Backup backUp(Machine node) {
    return nodes.within(node.process(), () -> BackupCalls.download(node.node()));
  }

  /** Uploads {@code backup}, and returns whether the node reports success. */
  boolean restore(Machine node, BackupCalls.Backup backup) {
    JsonNode result =
        nodes.within(
            node.process(),
            () -> admin(node).pushRestored(BackupCalls.restore(node.node(), backup)));
    return result.at("/delivery/not_replicated").asLong(1) == 0
        && result.path("data_problem").isNull();
  }

  /** Drains the node, and returns the number of records that too few members hold. */
  long drain(Machine node) {
    JsonNode result = run(node, AdminOperation.DRAIN, request().put("seconds", 5));
    return result.findValue("not_replicated").asLong();
  }

  /** Ends a drain, and returns whether the node serves. */
  boolean resume(Machine node) {
    return run(node, AdminOperation.RESUME, request()).path("result").asBoolean();
  }

  /** Runs {@code nova-kms node lost} with the argument {@code who}. */
  void lost(Machine node, String who) {
    run(node, AdminOperation.LOST, request().put("wallets", who));
  }

  void readOlderJournal(Machine node) {
    run(node, AdminOperation.READ_OLDER_JOURNAL);
  }

  /** Runs an operation that has no arguments. */
  void run(Machine node, AdminOperation operation) {
    run(node, operation, request());
  }

  /** Returns whether the node's status has a {@code data_problem}. */
  boolean reportsLoss(Machine node) {
    return node.node().observer().dataProblem().isPresent();
  }

  private JsonNode run(Machine node, AdminOperation operation, JsonNode request) {
    return nodes.within(
        node.process(), () -> admin(node).run(operation, request, target -> {}, summary -> {}));
  }

  private static ObjectNode request() {
    return JsonNodeFactory.instance.objectNode();
  }

  private static RemoteAdmin admin(Machine machine) {
    return machine.node().bean(RemoteAdmin.class);
  }
}
