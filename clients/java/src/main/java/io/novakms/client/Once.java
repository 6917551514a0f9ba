package io.novakms.client;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import tools.jackson.databind.node.ObjectNode;

/**
 * Maintains the {@code once} member of writes, by which nodes recognize the attempts of one call.
 * The member is changed in place, so a batch and the single request that repeats one of its entries
 * share its state.
 */
final class Once {
  private static final String SENT_AT = "sent_at_ms";

  /** Nodes remember a write for ten minutes; a retry must arrive well before that. */
  private static final Duration MAX_AGE = Duration.ofMinutes(5);

  private final List<ObjectNode> members = new ArrayList<>();

  /** Finds the members in a single request or in the entries of a batch. */
  Once(Requests.Request request) {
    request
        .body()
        .ifPresent(
            body -> {
              if (body.get("once") instanceof ObjectNode member) {
                members.add(member);
              }
              for (var entry : body.path("operations")) {
                if (entry.get("once") instanceof ObjectNode member) {
                  members.add(member);
                }
              }
            });
  }

  /** Records the time of the first attempt, after any wait in the client's queue. */
  void beforeAttempt(long nowMs) {
    members.stream().filter(once -> !once.has(SENT_AT)).forEach(once -> once.put(SENT_AT, nowMs));
  }

  /** Marks all later attempts as retries, because this one may have reached a node. */
  void afterAttempt() {
    members.forEach(once -> once.put("retry", true));
  }

  /**
   * Records a sealed 429 or the end of a channel, which prove that this attempt had no effect. If
   * it was the only one, the next is a first attempt again. A retry would cost the busy nodes two
   * more rounds.
   */
  void hadNoEffect() {
    members.stream().filter(once -> !once.has("retry")).forEach(once -> once.remove(SENT_AT));
  }

  boolean isTooOldToRetry(long nowMs) {
    return members.stream()
        .anyMatch(once -> nowMs - once.path(SENT_AT).asLong(nowMs) > MAX_AGE.toMillis());
  }
}
