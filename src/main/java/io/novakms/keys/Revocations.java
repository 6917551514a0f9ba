package io.novakms.keys;

import io.novakms.crypto.LenientJson;
import io.novakms.grant.Grant;
import io.novakms.model.Wallet;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;

/**
 * The latest revocation of each name of an app's grants. Immutable.
 *
 * <p>Each has a <em>mark</em> above all earlier ones, and ends the grants that were issued under a
 * lower mark. A mark is also at least the time in milliseconds, so that it still grows after the
 * record was lost.
 */
public record Revocations(SortedMap<String, Entry> byName) {
  /** The name that stands for all grants of an app. */
  public static final String ALL = "*";

  static final Revocations NONE = new Revocations(Collections.emptySortedMap());

  /** The member that tells a revocation from a lock. */
  static final String GRANT = "grant";

  private static final Duration OLD = Grant.MAX_VALIDITY.plusDays(1);

  /** One revocation. */
  public record Entry(long mark, Wallet by, Instant at) {}

  /** Reads what {@link #addTo} wrote. */
  static Revocations of(Stream<JsonNode> entries) {
    SortedMap<String, Entry> byName = new TreeMap<>();
    entries.forEach(
        json ->
            byName.put(
                json.path(GRANT).asString(""),
                new Entry(
                    LenientJson.number(json.path("mark")),
                    Wallet.parse(json.path("by").asString("")),
                    Instant.ofEpochMilli(LenientJson.number(json.path("at_ms"))))));
    return new Revocations(byName);
  }

  /** Returns the mark of the latest revocation that covers {@code name}; 0 if there is none. */
  long mark(String name) {
    return Math.max(ownMark(name), ownMark(ALL));
  }

  /** Returns the mark under which a grant is issued now; 0 if nothing was revoked. */
  long latestMark() {
    return byName.values().stream().mapToLong(Entry::mark).max().orElse(0);
  }

  private long ownMark(String name) {
    return byName.containsKey(name) ? byName.get(name).mark() : 0;
  }

  /**
   * Returns these revocations, and one of {@code name} that is later than all of them. Old ones
   * become one of all grants, which ends only expired ones, and with a wrong clock revives none.
   */
  Revocations with(String name, Wallet by, Instant now) {
    SortedMap<String, Entry> added = new TreeMap<>();
    byName.values().stream()
        .filter(entry -> entry.at().isBefore(now.minus(OLD)))
        .max(Comparator.comparingLong(Entry::mark))
        .ifPresent(entry -> added.put(ALL, entry));
    added.put(name, new Entry(Math.max(now.toEpochMilli(), latestMark() + 1), by, now));
    return including(new Revocations(added));
  }

  /** Returns the later revocation of each name, without those that one of all grants covers. */
  Revocations including(Revocations other) {
    SortedMap<String, Entry> merged = new TreeMap<>(byName);
    other.byName.forEach(
        (name, entry) -> merged.merge(name, entry, (a, b) -> a.mark() < b.mark() ? b : a));
    long ofAll = Math.max(ownMark(ALL), other.ownMark(ALL));
    merged.entrySet().removeIf(one -> !one.getKey().equals(ALL) && one.getValue().mark() <= ofAll);
    return new Revocations(merged);
  }

  void addTo(ArrayNode entries) {
    byName.forEach(
        (name, entry) ->
            entries
                .addObject()
                .put(GRANT, name)
                .put("mark", entry.mark())
                .put("by", entry.by().address())
                .put("at_ms", entry.at().toEpochMilli()));
  }
}
