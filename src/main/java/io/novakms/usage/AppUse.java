package io.novakms.usage;

import io.novakms.usage.UsedName.Kind;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The last hour in which an app used each name and each generation. Later hours win, so notes can
 * be merged in any order and any number of times. Names can be dropped, and generations cannot. Not
 * thread-safe.
 */
public final class AppUse {
  /** In the order of their arrival, which decides between names of the same hour. */
  final Map<UsedName, Integer> names = new LinkedHashMap<>();

  final SortedMap<Integer, Integer> generations = new TreeMap<>();

  /** For each kind that has lost a name, the latest hour of a use that was dropped. */
  final Map<Kind, Integer> cuts = new EnumMap<>(Kind.class);

  /** Returns each name with the start of the hour of its last use. */
  public Map<UsedName, Instant> lastUseOfNames() {
    return starts(names);
  }

  /**
   * Returns each generation that was used, in order, with the start of the hour of its last use.
   */
  public Map<Integer, Instant> lastUseOfGenerations() {
    return starts(generations);
  }

  /**
   * Returns the kinds whose names are incomplete, each with the start of the latest hour in which a
   * use may be missing. That also applies to the names that are listed.
   */
  public Map<Kind, Instant> cutKinds() {
    return starts(cuts);
  }

  /** Adds everything that {@code other} knows, and returns this object. */
  AppUse merge(AppUse other) {
    other.names.forEach((name, hour) -> raise(names, name, hour));
    other.cuts.forEach((kind, hour) -> raise(cuts, kind, hour));
    return mergeGenerations(other);
  }

  /** As {@link #merge}, but the result has no more names than the largest record. */
  AppUse mergeWithinLimit(AppUse other) {
    return merge(other).trim(UseLimits.APP_BYTES);
  }

  /** Adds only the generations of {@code other}, and returns this object. */
  AppUse mergeGenerations(AppUse other) {
    other.generations.forEach((generation, hour) -> raise(generations, generation, hour));
    return this;
  }

  /**
   * Drops names until they fit into {@code maxBytes}, and returns this object. The kind that takes
   * the most room loses its least recently used name, so that a flood of paths displaces no signing
   * key. Within one hour the newest name goes first, so that a flood does not change a full record.
   * The rows of single messages stay, because there is only one for each generation.
   */
  AppUse trim(int maxBytes) {
    Map<Kind, Deque<UsedName>> byRecency = new EnumMap<>(Kind.class);
    Map<Kind, Integer> bytes = new EnumMap<>(Kind.class);
    names.keySet().stream()
        .filter(name -> name.kind() != Kind.MESSAGES)
        .sorted(Comparator.<UsedName>comparingInt(names::get).reversed())
        .forEach(
            name -> {
              byRecency.computeIfAbsent(name.kind(), kind -> new ArrayDeque<>()).add(name);
              bytes.merge(name.kind(), UseCodec.bytes(name), Integer::sum);
            });
    int total = bytes.values().stream().mapToInt(Integer::intValue).sum();
    while (total > maxBytes) {
      Kind largest = Collections.max(bytes.keySet(), Comparator.comparing(bytes::get));
      UsedName dropped = byRecency.get(largest).removeLast();
      raise(cuts, largest, names.remove(dropped));
      bytes.merge(largest, -UseCodec.bytes(dropped), Integer::sum);
      total -= UseCodec.bytes(dropped);
    }
    return this;
  }

  /** Sets the hour of {@code key} unless it has that or a later one, and returns whether it did. */
  static <K> boolean raise(Map<K, Integer> hours, K key, int hour) {
    Integer known = hours.get(key);
    if (known != null && known >= hour) {
      return false;
    }
    hours.put(key, hour);
    return true;
  }

  private static <K> Map<K, Instant> starts(Map<K, Integer> hours) {
    Map<K, Instant> starts = new LinkedHashMap<>();
    hours.forEach((key, hour) -> starts.put(key, Hour.start(hour)));
    return starts;
  }
}
