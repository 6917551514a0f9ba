package io.novakms.simulation;

import io.novakms.simulation.AppClient.Reply;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import tools.jackson.databind.node.ObjectNode;

/**
 * One caller writes a key several times, as the Capsule runtime does: it sends no {@code once},
 * waits ten seconds for a node, and then tries the next one. An attempt that it has abandoned must
 * not replace any of its later calls.
 */
final class AbandonedWriteEpisode {
  private static final String ABSENT = "no value";

  private final DataCalls calls;
  private final Chance chance;
  private final String key;

  AbandonedWriteEpisode(DataCalls calls, Chance chance, String key) {
    this.calls = calls;
    this.chance = chance;
    this.key = key;
  }

  Optional<String> play() {
    int size = calls.nodes.machines().size();
    int first = chance.below(size);
    ImpatientRun.warmUp(calls, first);
    ImpatientRun.cutOff(calls, first);
    if (chance.once(0.8)) {
      ImpatientRun.beginLargeWrite(calls, first);
      calls.nodes.pass(Duration.ofSeconds(1));
    }
    ObjectNode old = DataCalls.value(key, chance.once(0.5) ? "old" : "old".repeat(20_000));
    if (chance.once(0.3)) {
      old.put("if_absent", true);
    }
    boolean deletes = chance.once(0.5);
    ObjectNode last = deletes ? DataCalls.key(key) : DataCalls.value(key, "new");
    if (!call(first, old) || !call(first + 1, last)) {
      return Optional.of("no node took a write of " + key);
    }
    calls.nodes.pass(Duration.ofSeconds(chance.between(1, 30)));
    ImpatientRun.heal(calls);

    Reply read = calls.read(chance.below(size), key);
    String found = read.status() == 404 ? ABSENT : DataCalls.text(read);
    return found.equals(deletes ? ABSENT : "new")
        ? Optional.empty()
        : Optional.of("once: an abandoned attempt has replaced the last write of " + key);
  }

  /** Tries each node once, and returns whether one gave a final response. */
  private boolean call(int first, ObjectNode body) {
    int size = calls.nodes.machines().size();
    for (int i = 0; i < size; i++) {
      if (List.of(200, 404, 409).contains(calls.send((first + i) % size, body).status())) {
        return true;
      }
    }
    return false;
  }
}
