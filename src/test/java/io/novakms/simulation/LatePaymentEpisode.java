package io.novakms.simulation;

import io.novakms.simulation.AppClient.Reply;
import io.novakms.testing.Payments;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * A node is cut off just after it has charged a key's whole budget, and another node pays once the
 * window has passed. The budget is judged by the times at which the caller gets the signatures.
 */
final class LatePaymentEpisode {
  private static final int MAX = 100;
  private static final Duration WINDOW = Duration.ofSeconds(60);

  /** Three write time-outs, and a second for the way to the caller. */
  private static final Duration MAX_RELEASE_TIME = Duration.ofSeconds(10);

  private final DataCalls calls;
  private final Chance chance;
  private final Payments key;

  LatePaymentEpisode(DataCalls calls, Chance chance, String name) {
    this.calls = calls;
    this.chance = chance;
    this.key = new Payments(name, MAX, WINDOW.toSeconds());
  }

  Optional<String> play() {
    int size = calls.nodes.machines().size();
    int node = chance.below(size);
    calls.app.waitFor(Duration.ofMinutes(3));
    ImpatientRun.warmUp(calls, node);
    boolean isInBatch = chance.once(0.5);
    long position = calls.node(node).node().push().head();
    CompletableFuture<Optional<Long>> first =
        releasedAt(() -> isInBatch ? payBesideLargeWrite(node) : pay(node, 1));
    // The node stores a charge between its decision and its push. A batch stores two records.
    while (!first.isDone()
        && calls.node(node).node().push().head() - position < (isInBatch ? 2 : 1)) {
      calls.nodes.pass(Duration.ofMillis(1));
    }
    ImpatientRun.cutOff(calls, node);
    ImpatientRun.beginLargeWrite(calls, node);
    calls.nodes.pass(WINDOW.minusSeconds(chance.below(20)));
    calls.nodes.network().mendAll();
    Optional<Long> second = Optional.empty();
    for (int i = 0; i < WINDOW.toSeconds() && second.isEmpty(); i++) {
      calls.nodes.pass(Duration.ofSeconds(1));
      second = calls.await(releasedAt(() -> pay((node + 1) % size, 2)));
    }
    ImpatientRun.heal(calls);
    if (second.isEmpty()) {
      return Optional.of("progress: the budget of " + key.key() + " never had room again");
    }
    long secondMs = second.get();
    return calls
        .await(first)
        .map(firstMs -> Math.abs(secondMs - firstMs))
        .filter(apartMs -> apartMs < WINDOW.minus(MAX_RELEASE_TIME).toMillis())
        .map(apartMs -> "within-budget: two full payments were released " + apartMs + " ms apart");
  }

  private CompletableFuture<Optional<Long>> releasedAt(Supplier<Boolean> payment) {
    return calls.nodes.begin(
        calls.app.process(),
        Duration.ZERO,
        () -> payment.get() ? Optional.of(calls.nowMs()) : Optional.empty());
  }

  private boolean pay(int node, long nonce) {
    return calls.app.call(calls.node(node), "POST", "/kms/sign", key.pay(nonce, MAX)).isOk();
  }

  private boolean payBesideLargeWrite(int node) {
    ObjectNode batch = JsonNodeFactory.instance.objectNode();
    batch
        .putArray("operations")
        .add(key.pay(1, MAX).put("op", "sign"))
        .add(DataCalls.value("beside", "v".repeat(700_000)).put("op", "put"));
    Reply reply = calls.app.call(calls.node(node), "POST", "/kms/batch", batch);
    return reply.isOk() && reply.body().at("/results/0/status").asInt() == 200;
  }
}
