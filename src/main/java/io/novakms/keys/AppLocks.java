package io.novakms.keys;

import io.novakms.crypto.JsonMappers;
import io.novakms.crypto.LenientJson;
import io.novakms.keys.Lock.Disabled;
import io.novakms.keys.Lock.Minimum;
import io.novakms.model.Wallet;
import io.novakms.sync.lookup.UndecidedException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** All locks of one app, in the order in which they were set, and its revocations. Immutable. */
public final class AppLocks {
  /** The locks of an app without a record. */
  public static final AppLocks NONE =
      new AppLocks(0, List.of(), Revocations.NONE, LockHistory.NONE);

  private static final ObjectMapper JSON = JsonMappers.DEFAULT;
  private static final String LOCKS = "locks";
  private static final String REVISION = "revision";
  private static final String NAME = "name";
  private static final String MIN_GENERATION = "min_generation";
  private static final String BY = "by";
  private static final String AT_MS = "at_ms";

  private final long revision;
  private final List<Lock> all;
  private final Revocations revocations;
  private final LockHistory history;
  private final Map<String, List<Disabled>> byName = new HashMap<>();
  private final int[] nameLengths;
  private final Optional<Minimum> minimum;

  private AppLocks(long revision, List<Lock> all, Revocations revocations, LockHistory history) {
    this.revocations = revocations;
    this.revision = revision;
    this.history = history;
    this.all = all;
    List<Minimum> minimums = new ArrayList<>();
    for (Lock lock : all) {
      switch (lock) {
        case Disabled one -> byName.computeIfAbsent(one.name(), _ -> new ArrayList<>()).add(one);
        case Minimum one -> minimums.add(one);
      }
    }
    this.nameLengths = byName.keySet().stream().mapToInt(String::length).distinct().toArray();
    this.minimum = minimums.stream().max(Comparator.comparingInt(Minimum::generation));
  }

  /**
   * Reads the result of {@link #toJson}.
   *
   * @throws IllegalArgumentException if it is malformed, or has a lock of an unknown kind
   */
  public static AppLocks of(JsonNode json) {
    if (!json.path(LOCKS).isArray() || !json.path(REVISION).isIntegralNumber()) {
      throw new IllegalArgumentException("the locks or their revision are missing");
    }
    Predicate<JsonNode> isRevocation = entry -> entry.has(Revocations.GRANT);
    return new AppLocks(
        LenientJson.number(json.path(REVISION)),
        json.path(LOCKS).valueStream().filter(isRevocation.negate()).map(AppLocks::lock).toList(),
        Revocations.of(json.path(LOCKS).valueStream().filter(isRevocation)),
        LockHistory.of(json));
  }

  private static Lock lock(JsonNode json) {
    Wallet by = Wallet.parse(json.path(BY).asString(""));
    Instant at = Instant.ofEpochMilli(LenientJson.coerced(json.path(AT_MS)));
    long revision = LenientJson.coerced(json.path(REVISION));
    if (json.path(NAME).isString()) {
      return new Disabled(json.path(NAME).stringValue(null), by, at, revision);
    }
    if (json.path(MIN_GENERATION).isInt()) {
      return new Minimum(json.path(MIN_GENERATION).intValue(0), by, at, revision);
    }
    throw new IllegalArgumentException("a lock must have a name or a minimum generation");
  }

  /** Reads the result of {@link #encode}. An unreadable record must not count as an empty one. */
  static AppLocks decode(byte[] value) {
    try {
      return of(JSON.readTree(value));
    } catch (JacksonException | IllegalArgumentException e) {
      throw new UndecidedException(
          "this node cannot read the app's locks: try a node of the newest release");
    }
  }

  static AppLocks decode(Optional<byte[]> value) {
    return value.map(AppLocks::decode).orElse(NONE);
  }

  /** Returns a number that grows with each change. */
  public long revision() {
    return revision;
  }

  /** Returns every lock. */
  public List<Lock> all() {
    return all;
  }

  /** Returns the revocations of the app's grants, which no lift removes. */
  Revocations revocations() {
    return revocations;
  }

  /** Returns the next revision, with {@code changed} as its revocations. */
  AppLocks next(Revocations changed) {
    return new AppLocks(revision + 1, all, changed, history);
  }

  /** Returns whether {@code other} has the same locks and revocations. */
  boolean hasContentOf(AppLocks other) {
    return all.equals(other.all) && revocations.equals(other.revocations);
  }

  /** Returns the highest minimum of any wallet. */
  public Optional<Minimum> minimum() {
    return minimum;
  }

  /** Returns the lowest generation that is served. */
  public int minGeneration() {
    return minimum.map(Minimum::generation).orElse(0);
  }

  /** Returns the locks that disable the derived and signing keys with {@code name}. */
  public List<Disabled> disabling(String name) {
    List<Disabled> found = new ArrayList<>();
    // By the lengths of the locks' names, because a key's name may have thousands of colons.
    for (int length : nameLengths) {
      if (name.length() == length || name.startsWith(":", length)) {
        found.addAll(byName.getOrDefault(name.substring(0, length), List.of()));
      }
    }
    if (name.startsWith(KeyUse.MESSAGE_KEYS + "/") || name.equals(KeyUse.FORMAT_1_KEY)) {
      found.addAll(byName.getOrDefault(KeyUse.MESSAGE_KEYS, List.of()));
    }
    return found;
  }

  /** Returns the next revision, without the {@code lifted} locks and with the {@code added} one. */
  AppLocks next(Predicate<Lock> lifted, Optional<Lock> added) {
    return new AppLocks(
        revision + 1,
        Stream.concat(all.stream().filter(lifted.negate()), added.stream()).toList(),
        revocations,
        history);
  }

  /** Returns these locks as a change of {@code previous} that belongs to {@code branch}. */
  AppLocks inBranch(long branch, AppLocks previous) {
    return new AppLocks(revision, all, revocations, history.continuedIn(branch, previous.revision));
  }

  /** Returns the latest revision of {@code branch} that this record has seen; 0 if none. */
  long seenOf(long branch) {
    return branch == history.branch() ? revision : history.seenOf(branch);
  }

  /**
   * Returns the next revision, with the locks of a record that was lost.
   *
   * @return empty if this record has seen {@code other}, so that the locks it lacks were lifted
   */
  Optional<AppLocks> recovering(AppLocks other) {
    long branch = other.history.branch();
    // Release 2.0.0 continues any branch, so one revision of it can have two contents.
    boolean isTwin =
        other.revision == revision && branch == history.branch() && !hasContentOf(other);
    if (!isTwin && seenOf(branch) >= other.revision) {
      return Optional.empty();
    }
    long next = Math.max(revision, other.revision) + 1;
    Stream<Lock> missing =
        other.all.stream()
            .filter(lock -> all.stream().noneMatch(lock::isLike))
            .map(lock -> lock.inRevision(next));
    return Optional.of(
        new AppLocks(
            next,
            Stream.concat(all.stream(), missing).toList(),
            revocations.including(other.revocations),
            history.including(other.history, other.revision)));
  }

  /** Returns an object with the revision and the locks, as they are shown. */
  public ObjectNode toJson() {
    ObjectNode shown = locksToJson();
    if (!revocations.byName().isEmpty()) {
      revocations.addTo(shown.putArray("revoked"));
    }
    return shown;
  }

  private ObjectNode locksToJson() {
    ObjectNode whole = JSON.createObjectNode().put(REVISION, revision);
    ArrayNode locks = whole.putArray(LOCKS);
    for (Lock lock : all) {
      ObjectNode json = locks.addObject();
      switch (lock) {
        case Disabled disabled -> json.put(NAME, disabled.name());
        case Minimum lowest -> json.put(MIN_GENERATION, lowest.generation());
      }
      json.put(BY, lock.by().address()).put(AT_MS, lock.at().toEpochMilli());
      json.put(REVISION, lock.revision());
    }
    return whole;
  }

  /** Returns the value of the app's key record. */
  byte[] encode() {
    ObjectNode stored = locksToJson();
    // Among the locks, so that release 2.0.0 refuses the record instead of dropping them.
    revocations.addTo(stored.withArrayProperty(LOCKS));
    return history.addTo(stored).toString().getBytes(StandardCharsets.UTF_8);
  }
}
