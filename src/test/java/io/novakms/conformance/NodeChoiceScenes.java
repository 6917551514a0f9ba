package io.novakms.conformance;

import io.novakms.testing.TlsEnd.Asked;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.IntPredicate;

/** Nodes at different distances, of which a client should use the nearest healthy one. */
final class NodeChoiceScenes {
  private static final String GROUP = "the choice of a node";
  private static final int NEAR = 2;
  private static final Duration FAR = Duration.ofMillis(250);
  private static final Duration SLOW = Duration.ofSeconds(2);
  private static final Duration IDLE = Duration.ofSeconds(7);
  private static final Duration EARLY = Duration.ofMillis(1500);
  private static final Duration SETTLING = Duration.ofMinutes(2);
  private static final int CALLS_IN_A_ROW = 4;
  private static final int MAX_CLIENTS = 30;

  private final Stage stage;
  private final Map<Integer, Duration> delays = new ConcurrentHashMap<>();
  private final Set<Integer> refusing = ConcurrentHashMap.newKeySet();

  /** The node that first got each call, by the call's context. Probes have other contexts. */
  private final Map<String, Integer> firstAsked = new ConcurrentHashMap<>();

  private int calls;

  private NodeChoiceScenes(Stage stage) {
    this.stage = stage;
    for (int number : Stage.all()) {
      stage
          .cluster()
          .end(number)
          .does(
              (node, asked) -> {
                firstAsked.putIfAbsent(context(number, asked), number);
                TroubledScenes.pause(delays.getOrDefault(number, Duration.ZERO));
                boolean refuses = refusing.contains(number) && Stage.isOfApp(asked);
                return refuses ? Stage.closed() : node.ask(asked);
              });
    }
  }

  static List<Scene> all() {
    return List.of(
        should(
            "one node is near, and fails once",
            "Measure the nodes, use the nearest, and return to it when it has recovered.",
            NodeChoiceScenes::returnsToTheNearest),
        should(
            "all nodes are equally near",
            "Keep the order of an app's list, and spread clients over the registry's nodes.",
            NodeChoiceScenes::spreads),
        should(
            "the nearest node refuses at once",
            "Only a verified success shows how near a node is.",
            NodeChoiceScenes::avoidsFastRefusals),
        should(
            "the client's node becomes slow",
            "Leave a node that is much slower than the others, although it answers.",
            NodeChoiceScenes::leavesASlowNode),
        should(
            "the client's node falls silent",
            "Send a call that changes nothing to a second node early.",
            NodeChoiceScenes::triesASecondNode),
        should(
            "a write takes long",
            "Never send a write to a second node while the first still has time.",
            NodeChoiceScenes::waitsForAWrite),
        should(
            "a pause between two calls",
            "Keep an idle connection for 20 seconds, because a new one costs two round trips.",
            NodeChoiceScenes::keepsItsConnection),
        should(
            "the second node lacks the client's own write",
            "After a write, read its key at the same node, or read it consistently.",
            NodeChoiceScenes::readsItsOwnWrite),
        should(
            "the second node lacks another client's write",
            "Make an early read consistent, and read plainly only at a node with a majority.",
            NodeChoiceScenes::staysOffAStaleNode));
  }

  private static Scene should(String title, String lesson, Consumer<NodeChoiceScenes> plot) {
    return new Scene(
        GROUP, title, false, lesson, stage -> plot.accept(new NodeChoiceScenes(stage)));
  }

  private void returnsToTheNearest() {
    delays.putAll(Map.of(0, FAR, 1, FAR));
    settles(node -> node == NEAR, "it did not settle on the near node");
    refusing.add(NEAR);
    derive();
    refusing.clear();
    settles(node -> node == NEAR, "it did not return to the near node after one failure");
  }

  private void spreads() {
    int reads = stage.cluster().rpc().requests();
    Set<Integer> used = new HashSet<>();
    for (int client = 0; client < MAX_CLIENTS && used.size() < 2; client++) {
      stage.knowsNodes(0, 1, 2);
      used.add(derive());
    }
    boolean isListed = stage.cluster().rpc().requests() == reads;
    if (isListed ? !used.equals(Set.of(0)) : used.size() < 2) {
      throw new Complaint(
          isListed ? "it ignored the order of the list" : "all clients chose the same node");
    }
  }

  private void avoidsFastRefusals() {
    delays.putAll(Map.of(1, FAR, 2, FAR));
    refusing.add(0);
    int refused = 0;
    for (int call = 0; call < 2 * CALLS_IN_A_ROW; call++) {
      refused += derive() == 0 ? 1 : 0;
    }
    if (refused > CALLS_IN_A_ROW) {
      throw new Complaint(refused + " of " + calls + " calls began at the node that refuses");
    }
  }

  private void leavesASlowNode() {
    int slow = derive();
    delays.put(slow, SLOW);
    settles(node -> node != slow, "it stayed on a node that takes " + SLOW.toSeconds() + " s");
  }

  private void triesASecondNode() {
    delays.put(derive(), SETTLING);
    long start = System.nanoTime();
    derive();
    Duration time = Duration.ofNanos(System.nanoTime() - start);
    // The whole grace could hide a client that waits for the node's share of the deadline.
    if (time.compareTo(EARLY.plus(stage.patience().grace().dividedBy(4))) > 0) {
      throw new Complaint("derive took " + time.toMillis() + " ms");
    }
  }

  private void waitsForAWrite() {
    derive();
    AtomicInteger held = new AtomicInteger();
    AtomicBoolean hasOverlapped = new AtomicBoolean();
    for (int number : Stage.all()) {
      stage.lies(
          number,
          (node, asked) -> {
            if (asked.method().equals("PUT")) {
              hasOverlapped.compareAndSet(false, held.incrementAndGet() > 1);
              TroubledScenes.pause(EARLY);
              held.decrementAndGet();
            }
            return node.ask(asked);
          });
    }
    stage.put("k", "v");
    if (hasOverlapped.get()) {
      throw new Complaint("it sent a write again within " + EARLY.toMillis() + " ms");
    }
  }

  private void keepsItsConnection() {
    stage.knowsNodes(0);
    derive();
    int connections = stage.cluster().end(0).connections();
    TroubledScenes.pause(IDLE);
    derive();
    if (stage.cluster().end(0).connections() > connections) {
      throw new Complaint("it opened a new connection after " + IDLE.toSeconds() + " s");
    }
  }

  private void readsItsOwnWrite() {
    stage.knowsNodes(0, 1);
    stage.put("k", "old");
    AtomicInteger writer = new AtomicInteger(-1);
    for (int number : List.of(0, 1)) {
      stage.lies(
          number,
          (node, asked) -> {
            if (asked.method().equals("PUT")) {
              writer.set(number);
              stage.cluster().cutRequestsTo(1 - number);
            } else if (writer.get() == number) {
              TroubledScenes.pause(SLOW);
            }
            return node.ask(asked);
          });
    }
    stage.put("k", "new");
    stage.get("k").isValue("new");
    stage.get("k").isValue("new");
  }

  private void staysOffAStaleNode() {
    stage.knowsNodes(0, 1);
    stage.put("k", "old");
    stage.cluster().cutRequestsTo(1);
    stage.knowsNodes(0);
    stage.put("k", "new");
    // A new client remembers no write. From the registry, it may take either node.
    for (int client = 0; client < MAX_CLIENTS; client++) {
      stage.knowsNodes(0, 1);
      if (derive() == 0) {
        delays.put(0, SLOW);
        stage.get("k").isValue("new");
        return;
      }
    }
  }

  /** Calls until several calls in a row begin at a wanted node. */
  private void settles(IntPredicate isWanted, String complaint) {
    long start = System.nanoTime();
    int inARow = 0;
    while (inARow < CALLS_IN_A_ROW) {
      if (System.nanoTime() - start > SETTLING.toNanos()) {
        throw new Complaint(complaint);
      }
      inARow = isWanted.test(derive()) ? inARow + 1 : 0;
    }
  }

  /** Makes one call, and returns the node that got it first. */
  private int derive() {
    String context = "call-" + ++calls;
    byte[] key = stage.ask("derive", "path", "p", "context", context, "length", "32").bytes("key");
    if (!Arrays.equals(key, stage.cluster().derived(stage.app(), "p", context, 32))) {
      throw new Complaint("derive gave a wrong key");
    }
    return firstAsked.get(context);
  }

  private String context(int number, Asked asked) {
    if (!asked.target().startsWith("/kms/derive")) {
      return "";
    }
    String body = new String(asked.body(), StandardCharsets.UTF_8);
    return stage
        .inChannel(number, asked)
        .map(RequestInChannel::content)
        .orElseGet(() -> stage.cluster().opened(number, body))
        .path("context")
        .asString();
  }
}
