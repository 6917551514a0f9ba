package io.novakms.simulation;

import io.novakms.simulation.AppClient.Reply;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import tools.jackson.databind.node.ObjectNode;

/**
 * One call of an impatient client. It sends a write to a node, and tries another node if no final
 * response comes in time. An abandoned attempt goes on: it may be delayed on its way, or in a node
 * that stands still, and its response is ignored.
 */
final class RetryingCall {
  private static final Set<Integer> FINAL = Set.of(200, 400, 404, 409);
  private static final int MAX_ATTEMPTS = 4;

  private final DataCalls calls;
  private final Chance chance;
  private final ObjectNode body;
  private final Consumer<Reply> onOutcome;
  private int attempts;
  private long lastSentAt;
  private boolean isOver;

  /** Creates a call that passes a final response to {@code onOutcome}, if it ever gets one. */
  RetryingCall(DataCalls calls, Chance chance, ObjectNode body, Consumer<Reply> onOutcome) {
    this.calls = calls;
    this.chance = chance;
    this.body = body;
    this.onOutcome = onOutcome;
  }

  /** Returns when the latest attempt left the client, in nanoseconds of the timeline. */
  long lastSentAt() {
    return lastSentAt;
  }

  /** Sends the next attempt, and returns at once. */
  void attempt() {
    int number = ++attempts;
    int node = chance.below(calls.nodes.machines().size());
    Duration delay = Duration.ofMillis(chance.oneOf(List.of(50, 700, 1_800, 6_000)));
    int fault = chance.below(number == 1 ? 6 : 15);
    if (fault == 1) {
      after(Duration.ofMillis(chance.below(40)), () -> calls.node(node).process().pause(delay));
    }
    boolean isResponseLost = fault == 2;
    lastSentAt = calls.nodes.now();
    calls
        .begin(node, number == 1 ? body : DataCalls.retry(body), fault == 0 ? delay : Duration.ZERO)
        .thenAccept(
            reply -> {
              if (number == attempts && !isResponseLost && FINAL.contains(reply.status())) {
                isOver = true;
                onOutcome.accept(reply);
              }
            });
    after(
        Duration.ofMillis(chance.oneOf(List.of(150, 400, 1_500, 3_500))),
        () -> {
          if (!isOver && attempts < MAX_ATTEMPTS) {
            attempt();
          }
        });
  }

  private void after(Duration delay, Runnable task) {
    calls.app.process().after(delay, task);
  }
}
