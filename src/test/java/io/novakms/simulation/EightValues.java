package io.novakms.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.crypto.MasterSecret;
import io.novakms.journal.Forgery;
import io.novakms.journal.JournalPosition;
import io.novakms.journal.SimulatedDisk;
import io.novakms.model.Reason;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import tools.jackson.databind.node.ObjectNode;

/** A cluster whose journals have eight values, and the faults that tests inflict on them. */
abstract class EightValues {
  static final Duration TWO_TICKS = Duration.ofSeconds(10);
  static final Duration HEALING = Duration.ofSeconds(30);
  static final Duration START = Duration.ofSeconds(70);
  static final List<String> KEYS = IntStream.range(0, 8).mapToObj(n -> "k" + n).toList();

  ChangingCluster cluster;
  Remedies operator;
  List<Machine> all;
  Machine first;

  @AfterEach
  void end() {
    cluster.close();
  }

  /** Makes the first node a debtor that serves, with one member down. */
  void startWithDebtor() {
    start(3, Map.of());
    all.get(2).kill();
    restart(List.of(first), node -> node.disk().removeAll());
  }

  void start(int size, Map<String, String> more) {
    Map<String, String> settings =
        new HashMap<>(Map.of("KMS_DATA_DIR", "/data", "KMS_EMPTY_START", "ask"));
    settings.putAll(more);
    cluster = new ChangingCluster(77, size, settings);
    operator = new Remedies(cluster);
    all = cluster.machines();
    first = all.get(0);
    for (String key : KEYS) {
      DataCalls.ok(cluster.put(first, key, "a".repeat(1_000), false));
      cluster.pass(Duration.ofSeconds(1));
    }
    cluster.pass(TWO_TICKS);
  }

  /** Flips a bit in the value with that index in the node's first segment, and returns its name. */
  static String damageRecord(Machine node, int index) {
    String name = node.disk().segments().get(0);
    node.disk().flip(name, Forgery.framesOver(1_000, node.disk().content(name)).get(index) + 500);
    return name;
  }

  static void keepOnlySegments(Machine node) {
    try {
      for (String name : node.disk().files()) {
        if (!name.endsWith(".segment")) {
          node.disk().delete(name);
        }
      }
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  static JournalPosition position(Machine node) {
    return node.node().journal().orElseThrow().position().orElseThrow();
  }

  static long bytesOf(SimulatedDisk disk) {
    return disk.segments().stream().mapToLong(name -> disk.content(name).length).sum();
  }

  void restart(List<Machine> nodes, Consumer<Machine> meanwhile) {
    nodes.stream().filter(Machine::isRunning).forEach(Machine::kill);
    nodes.forEach(meanwhile);
    cluster.reconnect();
    nodes.forEach(Machine::start);
    cluster.pass(START);
  }

  void restartWithNewWallet(byte[] secret, Consumer<Machine> meanwhile) {
    restart(all, meanwhile.andThen(cluster::renewWallet));
    MasterSecret again = MasterSecret.of(secret.clone());
    first.node().secret().recovered(again, again.hash());
    cluster.pass(HEALING);
  }

  AppClient.Reply delete(Machine node, String key) {
    return call(node, "DELETE", "/kms/data", DataCalls.key(key));
  }

  AppClient.Reply call(Machine node, String method, String route, ObjectNode body) {
    AppClient app = cluster.app();
    return cluster.nodes().within(app.process(), () -> app.call(node, method, route, body));
  }

  boolean isListComplete(Machine node) {
    AppClient app = cluster.app();
    AppClient.Reply list =
        cluster.nodes().within(app.process(), () -> app.get(node, "/kms/data?consistent=false"));
    return list.body().required("complete").asBoolean();
  }

  int status(Machine node, String key) {
    return cluster.get(node, key, false).status();
  }

  void assertAwaitsConsent(Machine node) {
    assertThat(node.isClosedFor(Reason.JOURNAL_DAMAGED)).isTrue();
    assertThat(cluster.snapshot(node).store().bytes()).isZero();
    assertThat(node.disk().files()).noneMatch(name -> name.startsWith("former-"));
    assertInDebt(node);
  }

  void assertInDebt(Machine node) {
    assertThat(operator.reportsLoss(node)).isTrue();
    assertThat(status(node, "never")).isEqualTo(503);
    assertThat(cluster.put(node, "new", "a", false).status()).isEqualTo(503);
  }

  void assertWhole() {
    cluster.awaitSettled();
    for (Machine node : all) {
      assertThat(operator.reportsLoss(node)).isFalse();
      assertThat(KEYS).allMatch(key -> status(node, key) == 200);
      assertThat(status(node, "never")).isEqualTo(404);
    }
  }
}
