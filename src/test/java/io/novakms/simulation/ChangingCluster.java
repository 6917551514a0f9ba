package io.novakms.simulation;

import io.novakms.model.Wallet;
import io.novakms.node.NodeSnapshot;
import io.novakms.sync.membership.MembershipStatus;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** A simulated cluster whose members change, and in which each node has a provider of its own. */
final class ChangingCluster implements AutoCloseable {
  private final QuietNodes nodes;
  private final Map<String, String> settings;
  private final AppClient app;
  private List<Machine> isolated = List.of();

  /** Starts {@code size} nodes, and returns when they have settled. */
  ChangingCluster(long seed, int size, Map<String, String> settings) {
    this.nodes = new QuietNodes(seed, 0, Map.of());
    this.settings = settings;
    this.app = nodes.app();
    for (int i = 0; i < size; i++) {
      add();
    }
    nodes.serving();
    awaitSettled();
  }

  QuietNodes nodes() {
    return nodes;
  }

  AppClient app() {
    return app;
  }

  /** Returns all nodes that were ever registered. */
  List<Machine> machines() {
    return List.copyOf(nodes.machines());
  }

  /** Returns the nodes that are registered now. */
  List<Machine> members() {
    Set<Wallet> listed = nodes.chain().members();
    return machines().stream().filter(node -> listed.contains(node.wallet())).toList();
  }

  /** Registers a further node, which does not run yet. */
  Machine add() {
    int number = nodes.machines().size() + 1;
    Map<String, String> own = new HashMap<>(SimulatedChain.settings());
    own.put("NODE_URL", "http://chain-" + number + ":8545");
    own.put("KMS_BOOTSTRAP", number == 1 ? "generate" : "wait");
    own.put("KMS_NODE_TICK_SECONDS", "5");
    own.put("RATE_LIMIT_PER_MINUTE", "1000000");
    own.put("NONCE_RATE_LIMIT_PER_MINUTE", "1000000");
    own.putAll(settings);
    Machine added = nodes.add(SimulatedSettings.load(own));
    isolated.forEach(other -> cut(added, other));
    return added;
  }

  void remove(Machine node) {
    nodes.chain().leave(node.wallet());
  }

  /**
   * Replaces the registration and the keys of a node that is down, as an enclave's restart does.
   */
  void renewWallet(Machine node) {
    remove(node);
    node.renewKeys();
    node.forgetSecrets();
    nodes.register(node);
  }

  /** Enrolls a new version, on which all later nodes are registered. */
  void enrollVersion() {
    nodes.chain().enrollVersion();
  }

  /** Lets the provider of {@code node} show no new block for {@code time}. */
  void stall(Machine node, Duration time) {
    provider(node).stick(nodes.now() + time.toNanos());
  }

  /** Lets the provider of {@code node} stay {@code blocks} behind the chain. */
  void lag(Machine node, int blocks) {
    provider(node).lag(blocks);
  }

  /** Separates {@code group} from all other nodes, including later ones, and ends other splits. */
  void isolate(List<Machine> group) {
    reconnect();
    isolated = List.copyOf(group);
    for (Machine other : machines()) {
      if (!group.contains(other)) {
        group.forEach(node -> cut(node, other));
      }
    }
  }

  void reconnect() {
    isolated = List.of();
    nodes.network().mendAll();
  }

  /** Ends all partitions, stalls and lags. */
  void heal() {
    reconnect();
    for (Machine node : machines()) {
      stall(node, Duration.ZERO);
      lag(node, 0);
    }
  }

  void pass(Duration time) {
    nodes.pass(time);
  }

  /** Pauses a caller that runs in the app's process. */
  void sleep(Duration time) {
    app.process().sleep(time);
  }

  /** Waits until {@code node} serves and has caught up. */
  void awaitServing(Machine node) {
    nodes.becomes(() -> isServing(node));
  }

  /** Waits until all running members serve, and count their quorums in the registered members. */
  void awaitSettled() {
    nodes.becomes(this::isSettled);
  }

  boolean isSettled() {
    return members().stream()
        .filter(Machine::isRunning)
        .allMatch(
            node -> {
              MembershipStatus status = snapshot(node).replication().membership();
              return isServing(node)
                  && status.log().isSettled()
                  && status.members().equals(nodes.chain().members());
            });
  }

  NodeSnapshot snapshot(Machine node) {
    return node.node().observer().snapshot();
  }

  /** Returns the body of {@code GET /status}. */
  JsonNode status(Machine node) {
    return nodes.within(app.process(), () -> app.status(node));
  }

  /** Writes a value and waits for the response. */
  AppClient.Reply put(Machine node, String key, String value, boolean ifAbsent) {
    return nodes.within(app.process(), () -> sendPut(node, key, value, ifAbsent));
  }

  /** Reads a value and waits for the response. */
  AppClient.Reply get(Machine node, String key, boolean isConsistent) {
    return nodes.within(app.process(), () -> sendGet(node, key, isConsistent));
  }

  /** Reads the node's own copy of a value. */
  AppClient.Reply getOwn(Machine node, String key) {
    return nodes.within(
        app.process(), () -> app.get(node, "/kms/data?consistent=false&key=" + key));
  }

  /** As {@link #put}, for a caller that runs in the app's process. */
  AppClient.Reply sendPut(Machine node, String key, String value, boolean ifAbsent) {
    ObjectNode body = JsonNodeFactory.instance.objectNode().put("key", key);
    body.put("value", Base64.getEncoder().encodeToString(value.getBytes(StandardCharsets.UTF_8)));
    return app.call(node, "PUT", "/kms/data", ifAbsent ? body.put("if_absent", true) : body);
  }

  /** As {@link #get}, for a caller that runs in the app's process. */
  AppClient.Reply sendGet(Machine node, String key, boolean isConsistent) {
    return app.get(node, "/kms/data?key=" + key + (isConsistent ? "&consistent=true" : ""));
  }

  private static boolean isServing(Machine node) {
    return node.isOpen()
        && node.node().catchUp().status().isCaughtUp()
        && node.node().claims().counts().isCaughtUp();
  }

  private SimulatedProvider provider(Machine node) {
    return nodes.provider(nodes.machines().indexOf(node) + 1);
  }

  private void cut(Machine one, Machine other) {
    nodes.network().cut(new Network.Link(one.name(), other.name()));
    nodes.network().cut(new Network.Link(other.name(), one.name()));
  }

  @Override
  public void close() {
    nodes.close();
  }
}
