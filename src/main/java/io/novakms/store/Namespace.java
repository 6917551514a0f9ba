package io.novakms.store;

import io.novakms.model.AppId;
import io.novakms.model.KmsException;
import io.novakms.model.Wallet;
import java.time.Clock;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The records of one app. Writes to it happen one after another, under its lock, in which each also
 * gets its number in the change feed; reads take no lock. All but {@link #keys} cost O(log n) or
 * less. Thread-safe.
 */
final class Namespace {
  /** How many records are collected before the lock is released for other calls. */
  private static final int SLICE = 1024;

  /** How many expired values a sweep replaces at most, so that it cannot flood the journal. */
  private static final int MAX_REPLACED = 4 * SLICE;

  /** In the place of the log, for records that it has. */
  private static final RecordLog LOGGED = (app, record) -> {};

  private final AppId app;
  private final Wallet self;
  private final ChangeFeed feed;
  private final RecordLog log;
  private final WalletPool pool;
  private final ReplacedRecords replaced;
  private final Supplier<StoreDigest> digest;
  private final BooleanSupplier closed;
  private final LocalWriteClock own;
  private final Expiry expiry;

  /** The keys of the values that were not yet seen to have expired. */
  private KeyIndex listed = new KeyIndex();

  /**
   * The latest time of a record that all members had and that is forgotten. Guarded by the lock.
   */
  private long forgottenUntilMs = -1;

  final AppUsage usage;
  final ConcurrentMap<String, Entry> entries = new ConcurrentHashMap<>();

  /**
   * The parts of a store that all its namespaces use.
   *
   * @param log gets each record before it can be seen
   */
  record Shared(
      Supplier<Wallet> self,
      Supplier<StoreLimits> limits,
      ChangeFeed feed,
      RecordLog log,
      WalletPool pool,
      ReplacedRecords replaced,
      StoreBudget budget,
      StoreTotals totals) {}

  /**
   * An empty namespace.
   *
   * @param digest is told what is stored here
   * @param closed whether nothing may be stored here any more; once true, it stays so
   */
  Namespace(AppId app, Shared store, Supplier<StoreDigest> digest, BooleanSupplier closed) {
    this.app = app;
    this.self = store.self().get();
    this.feed = store.feed();
    this.log = store.log();
    this.pool = store.pool();
    this.replaced = store.replaced();
    this.own = new LocalWriteClock(self);
    this.expiry = new Expiry(store.limits().get());
    this.usage = new AppUsage(app, store.limits(), store.budget(), store.totals());
    this.digest = digest;
    this.closed = closed;
  }

  /** What is held under {@code key}, live or not. */
  Optional<DataRecord> record(String key) {
    return Optional.ofNullable(entries.get(key)).map(e -> e.record);
  }

  Optional<DataRecord> get(String key, long nowMs) {
    return record(key).filter(r -> r.isLive(nowMs));
  }

  List<String> keys(long nowMs) {
    return entries.values().stream()
        .map(entry -> entry.record)
        .filter(record -> record.isLive(nowMs))
        .map(DataRecord::key)
        .sorted()
        .toList();
  }

  /** Returns the app's usage. */
  synchronized AppStorage storage(Clock clock) {
    follow(clock);
    return usage.storage();
  }

  /** Returns a page of the keys that have a value; see {@link KeyIndex#page}. */
  synchronized List<String> keys(String prefix, Optional<String> after, int limit, Clock clock) {
    follow(clock);
    return listed.page(prefix, after, limit);
  }

  /** Counts and lists exactly the values that are live by {@code clock}. */
  private void follow(Clock clock) {
    // Read under the lock, so that a concurrent sweep does not look like a step of the clock.
    long nowMs = clock.millis();
    if (!closed.getAsBoolean()) {
      int returned = expiry.unsettle(nowMs, this::unexpire);
      settle(nowMs);
      if (returned > 0) {
        usage.changed(false);
      }
    }
  }

  /** Returns the time that a write of {@code key} would get at {@code nowMs}. */
  synchronized long nextStamp(String key, long nowMs) {
    return own.stamp(nowMs, record(key).orElse(null));
  }

  /** See {@link RecordsUnderSecret#restamp}. */
  synchronized DataRecord restamp(DataRecord write, long timeMs, long nowMs, long forgetMs) {
    requireOpen();
    Entry previous = entries.get(write.key());
    DataRecord held = previous == null ? write : previous.record;
    VectorClock version = own.version(nowMs, held);
    DataRecord later =
        new DataRecord(write.key(), write.ciphertext(), version, timeMs, write.ttlMs());
    DataRecord winner = sharing(held.isLaterThan(later) ? held.withVersion(version) : later);
    reserving(winner, log, () -> store(previous, winner, null, forgetMs, log));
    return later;
  }

  synchronized DataRecord put(
      String key, byte[] ciphertext, long ttlMs, Stamping stamping, long nowMs, long forgetMs) {
    requireOpen();
    settle(nowMs);
    DataRecord record;
    do {
      record = stamping.checked(draft(key, ciphertext, ttlMs, nowMs));
    } while (!reserveOrMakeRoom(growth(record), forgetMs));
    try {
      store(entries.get(key), record, null, forgetMs, log);
    } finally {
      usage.release();
    }
    entries.get(key).isOwnPlainWrite = true;
    return record;
  }

  /** See {@link RecordsUnderSecret#requireRoom}. */
  synchronized long requireRoom(
      String key, byte[] ciphertext, long ttlMs, long pendingBytes, long nowMs, long forgetMs) {
    requireOpen();
    settle(nowMs);
    DataRecord record = draft(key, ciphertext, ttlMs, nowMs);
    Charge pending = new Charge(pendingBytes, pendingBytes, pendingBytes);
    Charge growth;
    do {
      growth = growth(record);
    } while (!reserveOrMakeRoom(growth.plus(pending), forgetMs));
    usage.release();
    return Math.max(0, Math.max(growth.ofApp(), growth.live()));
  }

  Optional<DataRecord> delete(String key, Stamping stamping, long nowMs, long forgetMs) {
    return delete(key, stamping, nowMs, forgetMs, held -> held.record.isLive(nowMs));
  }

  /**
   * Stores the tombstone of {@code key} anew, where this node made it and a majority of the members
   * is not known to have it.
   */
  Optional<DataRecord> deleteAgain(String key, Stamping stamping, long nowMs, long forgetMs) {
    Predicate<Entry> isUnfinished =
        held -> held.record.isTombstone() && held.origin == null && !feed.isReplicated(held);
    return delete(key, stamping, nowMs, forgetMs, isUnfinished);
  }

  private synchronized Optional<DataRecord> delete(
      String key, Stamping stamping, long nowMs, long forgetMs, Predicate<Entry> deletable) {
    requireOpen();
    Entry held = entries.get(key);
    if (held == null || !deletable.test(held)) {
      return Optional.empty();
    }
    DataRecord tombstone = stamping.checked(draft(key, null, stamping.deletionMark(), nowMs));
    store(held, tombstone, null, forgetMs, log);
    return Optional.of(tombstone);
  }

  MergeOutcome merge(DataRecord received, Wallet from, long forgetMs) {
    return merge(sharing(received), pool.shared(from), forgetMs, log);
  }

  /** See {@link RecordsUnderSecret#mergeUnlogged}. */
  MergeOutcome mergeUnlogged(DataRecord received, Wallet from, long forgetMs) {
    return merge(sharing(received), pool.shared(from), forgetMs, RecordLog.NONE);
  }

  /** See {@link RecordsUnderSecret#passOnAgain}. */
  synchronized void passOnAgain(String key, long forgetMs) {
    requireOpen();
    Entry held = entries.get(key);
    if (held != null) {
      store(held, held.record, null, forgetMs, log);
    }
  }

  /** The log is read anew: until it gives a record back, it is not known to have it. */
  synchronized void beginReplay() {
    entries.values().forEach(entry -> entry.isReplayed = false);
  }

  /** See {@link RecordsUnderSecret#replay(AppId, DataRecord)}. */
  synchronized void replay(DataRecord logged, long forgetMs) {
    Entry previous = entries.get(logged.key());
    if (previous != null && previous.isReplayed && previous.deadlineMs != Long.MAX_VALUE) {
      requireOpen();
      restore(sharing(logged), forgetMs);
    } else {
      merge(sharing(logged), null, forgetMs, LOGGED);
    }
    Entry held = entries.get(logged.key());
    held.isReplayed |= held.record.equals(logged);
  }

  /** Forgets a record if it is still held, without writing to the log. */
  synchronized void replay(Forgotten logged) {
    requireOpen();
    Entry held = entries.get(logged.key());
    // An older release can copy the log's entry behind a later record of the key.
    if (held != null && Forgotten.of(held).equals(logged)) {
      forget(held, LOGGED);
    }
  }

  /** See {@link Expiry#firstDispensable}. */
  synchronized Entry firstDispensable(long nowMs, boolean orExpired) {
    requireOpen();
    return expiry.firstDispensable(nowMs, orExpired);
  }

  /** What is held, and was not replayed since {@link #beginReplay}. */
  synchronized List<Change> notReplayed() {
    return entries.values().stream()
        .filter(entry -> !entry.isReplayed)
        .map(entry -> new Change(app, entry.record))
        .toList();
  }

  /** Runs {@code action} under the lock where exactly {@code record} is held of its key. */
  synchronized void ifHeld(DataRecord record, Runnable action) {
    requireOpen();
    if (record(record.key()).filter(record::equals).isPresent()) {
      action.run();
    }
  }

  private synchronized MergeOutcome merge(
      DataRecord incoming, Wallet from, long forgetMs, RecordLog to) {
    requireOpen();
    Entry previous = entries.get(incoming.key());
    if (previous == null && to != LOGGED && isForgotten(incoming, forgetMs)) {
      return MergeOutcome.IGNORED_EXISTING_NEWER_VERSION;
    }
    Merge merge =
        previous == null ? Merge.insert(incoming) : Merge.join(previous.record, incoming, forgetMs);
    DataRecord merged = merge.record();
    Wallet origin = merged == incoming ? from : null;
    if (previous == null || !incoming.hasContentOf(previous.record)) {
      if (previous == null || merged != previous.record) {
        DataRecord shared = sharing(merged);
        reserving(shared, to, () -> store(previous, shared, origin, forgetMs, to));
      }
    } else if (!merged.version().equals(previous.record.version())) {
      DataRecord shared = sharing(merged);
      reserving(shared, to, () -> reclock(previous, shared, origin, to));
    }
    own.meet(incoming);
    return merge.outcome();
  }

  /**
   * Returns whether {@code record} belongs to the history that all members had and this node has
   * forgotten. A restarted member may find such records in its journal, and must not spread them.
   */
  private boolean isForgotten(DataRecord record, long forgetMs) {
    return expiry.isOver(record, forgetMs) && record.updatedAtMs() <= forgottenUntilMs;
  }

  /**
   * Forgets records that are of no more use at {@code forgetMs}, and says how many. Those that
   * expired by {@code nowMs} are set apart, and replaced by tombstones when that is due.
   */
  int collect(long nowMs, long forgetMs) {
    settle(nowMs);
    warnIfOverQuota(nowMs);
    int collected = 0;
    int before;
    do {
      before = collected;
      collected += collectSlice(forgetMs);
      // Without the wait, a long sweep would fill the log's queue, and writes would be refused.
    } while (collected - before == SLICE && log.drain());
    int left = LedgerKeys.isNamespace(app) ? 0 : MAX_REPLACED;
    while (left > 0 && replaceExpired(nowMs, forgetMs)) {
      left--;
    }
    return collected;
  }

  /** Sets the values apart that expired by {@code nowMs}, so that they don't count any more. */
  void settle(long nowMs) {
    int settled;
    do {
      settled = settleSlice(nowMs);
    } while (settled == SLICE);
  }

  /**
   * Stores a record that the log has, without merging it, as one that arises here: it is passed on
   * to all peers.
   */
  synchronized void restore(DataRecord record, long forgetMs) {
    own.meet(record);
    store(entries.get(record.key()), record, null, forgetMs, LOGGED);
  }

  /**
   * Gives up every record once the namespace is closed; takes the lock, so no write is under way.
   * Their memory stays taken.
   */
  synchronized List<Entry> empty() {
    List<Entry> all = List.copyOf(entries.values());
    entries.clear();
    listed = new KeyIndex();
    usage.end(all, expiry.expired.size());
    return all;
  }

  /** Returns the keys of all records. The lock makes it include a write that is under way. */
  synchronized Iterator<String> heldKeys() {
    return entries.keySet().iterator();
  }

  /** Returns the records that are held under {@code keys}. */
  List<Change> records(List<String> keys) {
    return keys.stream()
        .flatMap(key -> record(key).stream())
        .map(record -> new Change(app, record))
        .toList();
  }

  /** Adds the records of {@code keys} to the digest, unless it has them. */
  synchronized void digest(List<String> keys) {
    StoreDigest current = digest.get();
    keys.stream()
        .map(entries::get)
        .filter(Objects::nonNull)
        .forEach(entry -> current.add(entry, null));
  }

  /** Settles under the lock, because a value that arrives expired counts as live until then. */
  private synchronized void warnIfOverQuota(long nowMs) {
    settle(nowMs);
    usage.warnIfOverQuota();
  }

  private synchronized int settleSlice(long nowMs) {
    int settled = closed.getAsBoolean() ? 0 : expiry.settle(nowMs, SLICE, this::expire);
    if (settled > 0) {
      usage.changed(false);
    }
    return settled;
  }

  private void expire(Entry entry) {
    unlist(entry);
    usage.expired(entry, true);
  }

  private void unexpire(Entry entry) {
    list(entry);
    usage.expired(entry, false);
  }

  /** Replaces one expired value by its tombstone, and returns whether it did. */
  private synchronized boolean replaceExpired(long nowMs, long forgetMs) {
    Entry value = expiry.expired.firstToReplace(feed, Math.min(nowMs, forgetMs));
    if (value == null || closed.getAsBoolean()) {
      return false;
    }
    try {
      // With an origin, deleteAgain does not take it for an unfinished deletion by the app.
      store(value, ExpiredValues.tombstoneOf(value.record), self, forgetMs, log);
      return true;
    } catch (KmsException e) {
      // The journal takes no records now, and reports that itself. The next sweep tries again.
      return false;
    }
  }

  private synchronized int collectSlice(long forgetMs) {
    int collected = 0;
    Entry over = closed.getAsBoolean() ? null : expiry.firstOver(feed, forgetMs);
    while (over != null && collected < SLICE) {
      if (!over.isNotFed()) {
        forgottenUntilMs = Math.max(forgottenUntilMs, over.record.updatedAtMs());
      }
      forget(over, log);
      collected++;
      over = expiry.firstOver(feed, forgetMs);
    }
    return collected;
  }

  /**
   * Reserves room for a write of the app and returns true, or forgets an expired value and returns
   * false.
   *
   * @throws StoreFullException if neither is possible
   */
  private boolean reserveOrMakeRoom(Charge growth, long forgetMs) {
    Entry expired = expiry.firstToMakeRoom(feed, forgetMs);
    if (expired == null || !usage.outgrowsQuota(growth)) {
      try {
        usage.reserve(growth);
        return true;
      } catch (StoreFullException e) {
        if (expired == null) {
          throw e;
        }
      }
    }
    forget(expired, log);
    return false;
  }

  /**
   * Has room reserved for {@code record} while {@code change} stores it. What the log has, this
   * node held before, and it is taken whatever room there is.
   */
  private void reserving(DataRecord record, RecordLog to, Runnable change) {
    if (to == LOGGED) {
      change.run();
      return;
    }
    usage.reserveForMember(growth(record));
    try {
      change.run();
    } finally {
      usage.release();
    }
  }

  /** Returns how much more {@code record} counts than the record that it replaces. */
  private Charge growth(DataRecord record) {
    Entry previous = entries.get(record.key());
    Charge charge = Charge.of(record);
    return previous == null
        ? charge
        : charge.minus(Charge.of(previous, expiry.expired.contains(previous)));
  }

  private void requireOpen() {
    if (closed.getAsBoolean()) {
      throw RecordsUnderSecret.emptied();
    }
  }

  /** The record of a write of now; it is not stored yet, and nothing has changed. */
  private DataRecord draft(String key, byte[] ciphertext, long ttlMs, long nowMs) {
    DataRecord held = record(key).orElse(null);
    long stamp = own.stamp(nowMs, held);
    VectorClock version = pool.shared(own.version(nowMs, held));
    String same = held == null ? key : held.key();
    return new DataRecord(same, ciphertext, version, stamp, ttlMs);
  }

  /**
   * Puts {@code record} in the place of {@code previous}.
   *
   * <p>A record that is past its retention when it arrives must not circulate for ever. If this
   * node has no record of its key in the feed, it is not passed on: otherwise each node would learn
   * it again from another just after it forgot it. While a member is behind, which may lack the
   * record, it is: until then no node forgets it. If it replaces a record that was passed on, it is
   * passed on too, and is kept as if its retention started now: otherwise nodes would forget it
   * before it reached all of them, and the two records would circulate without end. That does not
   * apply to a replay, or each restart would renew all deletions that the journal still has.
   */
  private void store(
      Entry previous, DataRecord record, Wallet origin, long forgetMs, RecordLog to) {
    to.append(app, record);
    if (previous != null && previous.record.mark() != record.mark()) {
      replaced.add(previous.record);
    }
    boolean over = expiry.isOver(record, forgetMs);
    boolean follows = previous != null && previous.sequence != Entry.NOT_FED;
    boolean isRenewed = over && follows && to != LOGGED;
    long deadlineMs = isRenewed ? forgetMs - 1 : Expiry.deadlineMs(record);
    Entry entry = new Entry(app, record, origin, deadlineMs);
    entry.isOverdue = over && to == LOGGED;
    if (follows || !over || feed.isAnyMemberBehind()) {
      feed.change(previous, entry);
    }
    index(previous, entry);
  }

  /**
   * Puts {@code record}, of which only the clock is another one, in the place of {@code previous},
   * also in the feed. It keeps its sequence number: the sender of the content sends it, with its
   * clock, to the other members as well. What arose here still goes to all that have not got it.
   */
  private void reclock(Entry previous, DataRecord record, Wallet origin, RecordLog to) {
    to.append(app, record);
    Wallet from = previous.origin == null ? null : origin;
    Entry entry = new Entry(app, record, from, previous.deadlineMs);
    entry.isOverdue = previous.isOverdue;
    feed.replace(previous, entry);
    index(previous, entry);
  }

  private void index(Entry previous, Entry next) {
    digest.get().add(next, previous);
    if (previous != null) {
      removed(previous);
    }
    entries.put(next.record.key(), next);
    expiry.add(next);
    usage.added(next);
    usage.changed(false);
    list(next);
  }

  private void list(Entry entry) {
    // Only a record that arrived after its retention has a deadline other than its own.
    if (!entry.record.isTombstone() && entry.deadlineMs == entry.record.expiresAtMs()) {
      listed.add(entry.record.key());
    } else {
      unlist(entry);
    }
  }

  private void unlist(Entry entry) {
    listed.remove(entry.record.key());
  }

  private void forget(Entry entry, RecordLog to) {
    to.forget(Forgotten.of(entry));
    own.forget(entry.record);
    replaced.add(entry.record);
    feed.forget(entry);
    entries.remove(entry.record.key());
    unlist(entry);
    removed(entry);
    usage.changed(entries.isEmpty());
  }

  private void removed(Entry entry) {
    digest.get().remove(entry);
    usage.removed(entry, expiry.remove(entry));
  }

  /**
   * An equal record whose clock, and key if it is known, are instances that other records share.
   */
  private DataRecord sharing(DataRecord record) {
    Entry known = entries.get(record.key());
    String key = known == null ? record.key() : known.record.key();
    return record.sharing(key, pool.shared(record.version()));
  }
}
