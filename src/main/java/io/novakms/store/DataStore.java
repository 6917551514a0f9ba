package io.novakms.store;

import io.novakms.model.AppId;
import io.novakms.model.KmsException;
import io.novakms.model.KmsException.Kind;
import io.novakms.model.SecretHash;
import io.novakms.model.Wallet;
import java.time.Clock;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * The replicated key-value store of all apps: ciphertext only, in memory, and written to a log
 * where there is one.
 *
 * <p>Guarantees:
 *
 * <ul>
 *   <li>A write that returned is stored, is in the {@link #feed}, and wins over everything that the
 *       store held of its key, here and on every node that merges it (protocol, section 8).
 *   <li>Nothing is evicted to make room: a full namespace, or a full store, refuses new values.
 *       Deletions, and whatever takes no more room than the live value that it replaces, are always
 *       accepted. Records of other nodes have a limit of their own for each app ({@link
 *       StoreLimits}), and a reserve beyond what apps may fill.
 *   <li>An app's quota counts its live values. Its history is bounded separately ({@link
 *       AppUsage}).
 *   <li>All records together, those of former master secrets included, take no more memory than
 *       {@link StoreLimits#maxTotalBytes}, by what a record costs ({@link RecordCost}). Only the
 *       replay of a journal can exceed that.
 *   <li>A value that expired is never returned, whether it was collected or not. It is remembered
 *       like a deletion, until {@linkplain ExpiredValues a tombstone} replaces it. A node that
 *       compares its records with no member forgets it instead if the app needs the room.
 *   <li>A deletion, and a value that expired, is remembered until every other member has
 *       acknowledged it, and for {@link StoreLimits#tombstoneRetention} at least.
 *   <li>Apps share nothing but the feed.
 *   <li>{@linkplain LedgerKeys Ledgers} are only ever merged, and count against no limit.
 *   <li>All calls but {@code keys} and {@link #collect} cost O(log n) or less in the number of
 *       records. Writes to one app wait for each other; reads wait for nothing.
 * </ul>
 *
 * <p>Thread-safe.
 */
public final class DataStore {
  private volatile StoreLimits limits;
  private final Clock clock;
  private final InstantSource forgetting;
  private final ChangeFeed feed;
  private final RecordLog log;
  private final ReplacedRecords replaced = new ReplacedRecords();
  private final FormerStores former = new FormerStores();
  private final StoreBudget budget;
  private final StoreTotals totals;
  private final Namespace.Shared shared;
  volatile RecordsUnderSecret stored;
  private boolean isAside;

  /**
   * Creates an empty store.
   *
   * @param self this node's wallet, asked for when first needed, since a TEE may not answer yet
   * @param clock the wall clock, which stamps local writes and expires values; it may step back
   * @param forgetting says when a record has been kept for long enough; a {@link SteadyClock}, so
   *     that no record is forgotten early when the wall clock jumps ahead
   * @param random creates the feed's epochs
   * @param log gets each record before it can be seen
   */
  public DataStore(
      Supplier<Wallet> self,
      StoreLimits limits,
      Clock clock,
      InstantSource forgetting,
      RandomGenerator random,
      RecordLog log) {
    Objects.requireNonNull(self, "self");
    this.limits = Objects.requireNonNull(limits, "limits");
    this.clock = Objects.requireNonNull(clock, "clock");
    this.forgetting = Objects.requireNonNull(forgetting, "forgetting");
    this.feed = new ChangeFeed(random);
    this.log = Objects.requireNonNull(log, "log");
    this.budget = new StoreBudget(limits, former, forgetting);
    this.totals = new StoreTotals(budget, former);
    this.shared =
        new Namespace.Shared(
            self, this::limits, feed, log, new WalletPool(), replaced, budget, totals);
    this.stored = storedUnder(null);
  }

  /** Returns the clock that stamps local writes and ends the validity of values. */
  public Clock clock() {
    return clock;
  }

  /** Its limits. */
  public StoreLimits limits() {
    return limits;
  }

  /**
   * Changes the apps' quotas, in bytes. An app that exceeds its new quota keeps all its values, and
   * can replace and delete them.
   */
  public void setQuotas(long usual, Map<AppId, Long> exceptions) {
    limits = limits.withQuotas(usual, exceptions);
  }

  /**
   * Makes this the store of the master secret that {@code hash} belongs to. Where it holds anything
   * under another one, that is set aside: no node can read those records now, and they must not be
   * replicated. They come back when the store is switched to their secret again, within the bounds
   * of {@link FormerStores}. In both cases the store then has another {@linkplain ChangeFeed#epoch
   * epoch}, as after a restart, so that peers take nothing for acknowledged, and every call on what
   * {@link #under} returned before fails.
   */
  public synchronized SwitchOutcome switchTo(SecretHash hash) {
    if (stored.isUnder(hash) && !isAside) {
      stored.bind(hash);
      return SwitchOutcome.UNCHANGED;
    }
    Optional<FormerStores.Former> back = former.take(hash);
    setAside();
    isAside = false;
    RecordsUnderSecret next = storedUnder(hash);
    back.ifPresent(
        known -> {
          next.restore(known.entries());
          budget.add(-known.bytes(), 0);
        });
    stored = next;
    return back.isPresent() ? SwitchOutcome.RETURNED : SwitchOutcome.EMPTY;
  }

  /**
   * Follows a rotation: records that are held or set aside under one of the {@code earlier} hashes
   * belong to {@code hash} from now on. Takes constant time, and keeps the feed and its epoch. The
   * log is shut until the journal of the new generation is open, and {@link #under} fails for the
   * earlier hashes.
   */
  public synchronized void rotate(List<SecretHash> earlier, SecretHash hash) {
    former.rotate(earlier, hash);
    if (!isAside && stored.secret() != null && earlier.contains(stored.secret())) {
      log.shut();
      stored.rotate(hash);
    }
  }

  /**
   * Runs {@code action}, during which the store is not switched to another secret.
   *
   * @throws KmsException {@link Kind#UNAVAILABLE} where it is the store of another one than that of
   *     {@code hash}; the action did not run then
   */
  public synchronized void whileUnder(SecretHash hash, Runnable action) {
    under(hash);
    action.run();
  }

  /**
   * Sets aside what is held: until {@link #switchTo}, every call fails as it does under another
   * secret. Does nothing where that was done.
   */
  public synchronized void setAside() {
    if (isAside) {
      return;
    }
    isAside = true;
    log.shut();
    List<Entry> entries = stored.close();
    feed.restart();
    SecretHash secret = stored.secret();
    if (secret != null) {
      long bytes =
          entries.stream()
              .filter(entry -> !LedgerKeys.isNamespace(entry.app))
              .mapToLong(entry -> entry.chargedBytes)
              .sum();
      long freed = former.add(new FormerStores.Former(secret, entries, bytes, forgetting.millis()));
      budget.add(-freed, 0);
    }
  }

  /** Forgets what was set aside under {@code hash}. */
  public synchronized void discard(SecretHash hash) {
    former.take(hash).ifPresent(known -> budget.add(-known.bytes(), 0));
  }

  /**
   * What is held under the master secret that {@code hash} belongs to.
   *
   * @throws KmsException {@link Kind#UNAVAILABLE} where this is the store of another one by now
   */
  public RecordsUnderSecret under(SecretHash hash) {
    RecordsUnderSecret now = stored;
    if (!now.isUnder(hash)) {
      throw RecordsUnderSecret.emptied();
    }
    return now;
  }

  /**
   * Forgets expired values and tombstones that were kept for long enough, and that every other
   * member has. Takes time in proportion to their number, not to the size of the store, and lets
   * other calls run in between.
   *
   * @return how many records were forgotten
   */
  public int collect() {
    feed.swept();
    return stored.collect();
  }

  /** How many values can be read now. Takes time in proportion to the number of apps. */
  public long values() {
    stored.settle();
    return totals.values();
  }

  /** What the store holds in all, in constant time. */
  public StoreTotals totals() {
    return totals;
  }

  /** Returns the marks of the records that were replaced most recently. */
  public ReplacedRecords replaced() {
    return replaced;
  }

  /** What changed, in order. */
  public ChangeFeed feed() {
    return feed;
  }

  private boolean isForgettable(Entry entry) {
    long end = DataRecord.saturatedSum(entry.deadlineMs, limits.tombstoneRetention().toMillis());
    return forgetting.millis() > end && feed.isAcknowledged(entry);
  }

  private RecordsUnderSecret storedUnder(SecretHash hash) {
    StoreDigest digest = new StoreDigest(this::isForgettable);
    return new RecordsUnderSecret(hash, clock, forgetting, digest, shared);
  }
}
