package io.novakms.message;

import io.novakms.crypto.LenientJson;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The latest writes of a key that took effect, so that a node, or a client that asks again, finds
 * out whether its own did. Immutable.
 *
 * @param sinceMs no write that took effect after this time is missing, unless it is {@link #KEPT}
 *     ago
 * @param writes what each wrote, by its id
 */
public record RecentWrites(long sinceMs, Map<String, Effect> writes) {
  /** None is known, and none is missing. */
  public static final RecentWrites NONE = new RecentWrites(0, Map.of());

  /** How long a write is kept. */
  public static final Duration KEPT = Duration.ofMinutes(10);

  /** How many are kept; of more, the first ones go. */
  public static final int MOST = 128;

  /** The name of an entry that marks a gap, and therefore is not displaced by newer ones. */
  public static final String LOST = "lost outcomes";

  private static final String SINCE = "since";
  private static final String WRITES = "writes";

  /**
   * What a write did.
   *
   * @param atMs the time of the record
   * @param version the version of its value; empty for a deletion
   * @param request the fingerprint of the request; empty if it is not known
   */
  public record Effect(long atMs, String version, String request) {
    /** Creates the effect of a request without a fingerprint. */
    public Effect(long atMs, String version) {
      this(atMs, version, "");
    }
  }

  /** Takes a copy, in the same order. */
  public RecentWrites {
    writes = Collections.unmodifiableMap(new LinkedHashMap<>(writes));
  }

  /** What the write {@code id} did; empty where it did not take effect, as far as is known. */
  public Optional<Effect> of(String id) {
    return Optional.ofNullable(writes.get(id));
  }

  /** Whether one of them made the value of {@code version}. */
  public boolean names(String version) {
    return writes.values().stream().anyMatch(one -> one.version().equals(version));
  }

  /** The same with one more write; without those that are over by {@code nowMs}. */
  public RecentWrites with(String id, Effect effect, long nowMs) {
    Map<String, Effect> all = new LinkedHashMap<>(writes);
    all.putIfAbsent(id, effect);
    all.values().removeIf(one -> one.atMs() < nowMs - KEPT.toMillis());
    long since = sinceMs;
    while (all.size() > MOST) {
      Map.Entry<String, Effect> first =
          all.entrySet().stream()
              .filter(one -> !one.getKey().equals(LOST))
              .min(Comparator.comparingLong(one -> one.getValue().atMs()))
              .orElseThrow();
      since = Math.max(since, first.getValue().atMs());
      all.remove(first.getKey());
    }
    return new RecentWrites(since, all);
  }

  /**
   * Reads one.
   *
   * @throws IllegalArgumentException where it is malformed
   */
  static RecentWrites of(JsonNode json) {
    if (json.path(WRITES).size() > MOST) {
      throw new IllegalArgumentException("too many writes");
    }
    Map<String, Effect> writes = new LinkedHashMap<>();
    for (Map.Entry<String, JsonNode> write : json.path(WRITES).properties()) {
      JsonNode effect = write.getValue();
      writes.put(
          write.getKey(),
          new Effect(
              LenientJson.coerced(effect.path(0)),
              effect.path(1).asString(""),
              effect.path(2).asString("")));
    }
    return new RecentWrites(LenientJson.coerced(json.path(SINCE)), writes);
  }

  void writeTo(ObjectNode json) {
    json.put(SINCE, sinceMs);
    ObjectNode all = json.putObject(WRITES);
    writes.forEach(
        (id, effect) ->
            all.putArray(id).add(effect.atMs()).add(effect.version()).add(effect.request()));
  }
}
