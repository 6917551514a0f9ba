package io.novakms.store;

import io.novakms.model.Wallet;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

/**
 * What changed in a store, in order. Each stored change takes the next number, and becomes visible
 * here, under one lock, so that no reader passes a number before its change is visible. A record
 * that changes again moves to its new number: the feed has each record once, at its latest number,
 * so it is never longer than the store, however long a peer is away.
 *
 * <p>A reader starts at {@link #START} and keeps its position itself. Reading everything from the
 * start is a snapshot, paged: it has every record that was there at its beginning and was not
 * collected, in the state of the moment at which its page was read.
 *
 * <p>A step costs O(log n). Thread-safe.
 */
public final class ChangeFeed {
  /** The position before the first change. */
  public static final long START = 0;

  /** In the place of a position that members have acknowledged: nothing is known of them. */
  public static final long UNKNOWN = START - 1;

  /**
   * How many entries one call looks at, at most, when nearly all of them came from the peer itself.
   */
  static final int MAX_EXAMINED = 16_384;

  private static final int SLICE = 256;

  private final RandomGenerator random;
  private volatile UUID epoch;

  // These three are guarded by the lock of this object.
  private SequenceIndex index = new SequenceIndex();
  private long head = START;
  private long lastOfUsers = START;
  private volatile long acknowledged = UNKNOWN;
  private volatile long replicated = START;
  private volatile long compared = START;
  private volatile long exchanged = START;

  // Where the feed was at the last two sweeps of expired records. Before them all count as behind.
  private volatile long lastSweep = START + 1;
  private volatile long sweepBefore = START + 1;

  /** An empty feed; {@code random} makes its epochs. */
  ChangeFeed(RandomGenerator random) {
    this.random = random;
    this.epoch = freshEpoch();
  }

  /**
   * The epoch of the store's memory: a new one after each restart, and after the store was emptied
   * for another master secret. Records and positions of another epoch are void.
   */
  public UUID epoch() {
    return epoch;
  }

  /** The latest number that was given out. */
  public synchronized long head() {
    return head;
  }

  /** Returns the number of the latest change that is not {@link KeyRecordName#isAutomatic}. */
  public synchronized long lastOfUsers() {
    return lastOfUsers;
  }

  /**
   * Tells the feed that every other member has acknowledged what is numbered up to {@code
   * position}; {@link Long#MAX_VALUE} where there is no other, and {@link #UNKNOWN}, as before the
   * first call, where that is not known. The position may go back, where a member lost what it
   * acknowledged.
   */
  public void acknowledged(long position) {
    acknowledged = position;
  }

  /**
   * Tells the feed that a majority of the members, this node included, holds what is numbered up to
   * {@code position}; {@link Long#MAX_VALUE} where this node is one by itself. It may go back, too.
   */
  public void replicated(long position) {
    replicated = position;
  }

  /** Whether a majority of the members is known to have {@code entry}, which arose here. */
  boolean isReplicated(Entry entry) {
    return entry.sequence <= replicated;
  }

  /**
   * Tells the feed that every other member holds what is numbered up to {@code position}, as
   * comparisons with them have shown; {@link Long#MAX_VALUE} where there is none to compare with.
   * What came from a peer that sends it to all members itself is not pushed, so that nothing else
   * tells whether the others have it.
   */
  public void compared(long position) {
    compared = position;
  }

  /** Returns whether there is no member that this node compares its records with. */
  boolean comparesWithNobody() {
    return compared == Long.MAX_VALUE;
  }

  /**
   * Tells the feed that this node has merged all records of every other member, at a time when that
   * member held what is numbered up to {@code position}.
   */
  public void exchanged(long position) {
    exchanged = position;
  }

  /** Returns whether this node has merged every write that is concurrent with {@code entry}. */
  boolean isExchanged(Entry entry) {
    return !entry.isNotFed() && entry.sequence <= exchanged;
  }

  /** Whether every other member is known to have {@code entry}, or it is not in the feed. */
  boolean isAcknowledged(Entry entry) {
    return entry.isNotFed()
        || entry.sequence <= acknowledged && (entry.origin == null || entry.sequence <= compared);
  }

  /**
   * Whether some member has not acknowledged what was stored before the last two sweeps, so that it
   * is more than a push under way; also while nothing is known of the members.
   */
  boolean isAnyMemberBehind() {
    return acknowledged < sweepBefore;
  }

  /** Expired records are swept now. */
  void swept() {
    sweepBefore = lastSweep;
    lastSweep = head();
  }

  /**
   * How many records changed after {@code position}; none where it is past the head. Takes time for
   * each of them.
   */
  public long countAfter(long position) {
    return countBetween(position, Long.MAX_VALUE);
  }

  /** Returns how many records last changed after {@code position}, and not after {@code last}. */
  public long countBetween(long position, long last) {
    long count = 0;
    long at = position;
    while (at < Math.min(head(), last)) {
      List<Entry> slice = slice(at);
      if (slice.isEmpty()) {
        break;
      }
      count += slice.stream().filter(entry -> entry.sequence <= last).count();
      at = slice.get(slice.size() - 1).sequence;
    }
    return count;
  }

  /** As {@link #between}, for all records up to the end of the feed. */
  public ChangeBatch after(long position, BatchLimit limit) {
    return after(position, RecordScope.ALL, limit);
  }

  /** As {@link #between}, for the records in {@code scope} up to the end of the feed. */
  public ChangeBatch after(long position, RecordScope scope, BatchLimit limit) {
    return between(position, Long.MAX_VALUE, _ -> false, scope, _ -> true, limit);
  }

  /**
   * Returns the changes after {@code position} that are in {@code scope}. It changes nothing: until
   * the reader moves on, it gets them again. The batch has no {@code more} once it has reached
   * {@code last}.
   *
   * <p>Records that came from a peer of {@code leaveOut}, and were stored as they came, are left
   * out. That is right only while that peer still has them: a reader that starts over because the
   * peer restarted must read up to the {@link #head} of that moment without it. A ledger is never
   * left out in this way, because it may have replaced a charge that waits for acknowledgements.
   *
   * @param position {@link #START}, or the position of an earlier batch of this epoch
   * @param last the position of the last change to read
   * @param isWanted selects among the records that are not left out
   * @throws IllegalArgumentException if {@code position} is negative or was never given out here
   */
  public ChangeBatch between(
      long position,
      long last,
      Predicate<Wallet> leaveOut,
      RecordScope scope,
      Predicate<DataRecord> isWanted,
      BatchLimit limit) {
    List<Change> changes = new ArrayList<>();
    long at = position;
    long weight = 0;
    int examined = 0;
    while (examined < MAX_EXAMINED) {
      List<Entry> slice = slice(at);
      for (Entry entry : slice) {
        if (entry.sequence > last) {
          return new ChangeBatch(changes, last, false);
        }
        boolean isForReader =
            LedgerKeys.isNamespace(entry.app)
                ? scope == RecordScope.ALL
                : entry.origin == null || !leaveOut.test(entry.origin);
        if (isForReader && isWanted.test(entry.record)) {
          weight += limit.weigher().applyAsLong(entry.record);
          boolean full = changes.size() == limit.records() || weight > limit.weight();
          if (full && !changes.isEmpty()) {
            return new ChangeBatch(changes, at, true);
          }
          changes.add(new Change(entry.app, entry.record));
        }
        at = entry.sequence;
      }
      examined += slice.size();
      if (slice.size() < SLICE) {
        return new ChangeBatch(changes, at, false);
      }
    }
    return new ChangeBatch(changes, at, !slice(at).isEmpty());
  }

  /**
   * Empties the feed, under a new epoch. Numbers go on, so that no position of a reader comes to
   * lie behind a change that it has not read.
   */
  synchronized void restart() {
    index = new SequenceIndex();
    epoch = freshEpoch();
  }

  /** Gives {@code next} the next number, and takes out {@code previous}, which may be null. */
  synchronized void change(Entry previous, Entry next) {
    forget(previous);
    next.sequence = ++head;
    index.append(next);
    if (!KeyRecordName.isAutomatic(next.app, next.record.key())) {
      lastOfUsers = head;
    }
  }

  /** Puts {@code next} in the place of {@code previous}, which may not be in here. */
  synchronized void replace(Entry previous, Entry next) {
    if (!previous.isNotFed()) {
      next.sequence = previous.sequence;
      index.replace(next);
    }
  }

  /** Takes out {@code entry}, which may be null or not in here. */
  synchronized void forget(Entry entry) {
    if (entry != null && !entry.isNotFed()) {
      index.remove(entry);
    }
  }

  private UUID freshEpoch() {
    return new UUID(random.nextLong(), random.nextLong());
  }

  private synchronized List<Entry> slice(long position) {
    if (position < START || position > head) {
      throw new IllegalArgumentException("this feed has never been at that position");
    }
    return index.after(position, SLICE);
  }
}
