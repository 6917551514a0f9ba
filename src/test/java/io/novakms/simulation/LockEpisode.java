package io.novakms.simulation;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import tools.jackson.databind.node.ObjectNode;

/** Clients that retry compete for a lock with a TTL, which nobody gives back. */
final class LockEpisode {
  private static final Duration TTL = Duration.ofSeconds(2);

  /** By how much one wrong clock may shorten a TTL. */
  private static final Duration ALLOWANCE = Duration.ofSeconds(1);

  private static final int CALLS = 12;

  private final DataCalls calls;
  private final Chance chance;
  private final String key;
  private final List<Grant> grants = new ArrayList<>();

  /** A call that got 200; all times but the token are nanoseconds of the timeline. */
  private record Grant(long token, long calledAt, long lastSentAt, long answeredAt) {}

  LockEpisode(DataCalls calls, Chance chance, String key) {
    this.calls = calls;
    this.chance = chance;
    this.key = key;
  }

  /** Plays the episode, and returns what is wrong with its grants. */
  Optional<String> play() {
    List<RetryingCall> made = new ArrayList<>();
    for (int i = 0; i < CALLS; i++) {
      int number = i;
      long calledAt = calls.nodes.now();
      ObjectNode body = DataCalls.value(key, "").put("if_absent", true);
      made.add(
          new RetryingCall(
              calls,
              chance.of("call " + i),
              calls.once(body.put("ttl_ms", TTL.toMillis())),
              reply -> {
                if (reply.isOk()) {
                  long token = reply.body().path("updated_at_ms").asLong();
                  long sentAt = made.get(number).lastSentAt();
                  grants.add(new Grant(token, calledAt, sentAt, calls.nodes.now()));
                }
              }));
      made.get(i).attempt();
      calls.nodes.pass(Duration.ofMillis(1 + chance.below(1_200)));
    }
    calls.nodes.pass(Duration.ofSeconds(20));
    return grants.stream()
        .flatMap(first -> grants.stream().flatMap(second -> check(first, second).stream()))
        .findFirst();
  }

  private Optional<String> check(Grant first, Grant second) {
    if (first == second || first.token() > second.token()) {
      return Optional.empty();
    }
    String both = key + ": " + first + ", " + second;
    if (first.token() == second.token() || second.answeredAt() < first.lastSentAt()) {
      return Optional.of("a lock was confirmed after it had been granted again, " + both);
    }
    return second.answeredAt() < first.calledAt() + TTL.minus(ALLOWANCE).toNanos()
        ? Optional.of("a lock was granted again before its TTL was over, " + both)
        : Optional.empty();
  }
}
