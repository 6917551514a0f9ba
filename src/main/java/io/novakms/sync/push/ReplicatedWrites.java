package io.novakms.sync.push;

import io.novakms.config.KmsConfig;
import io.novakms.crypto.StoredValues;
import io.novakms.journal.DurableLog;
import io.novakms.model.AppId;
import io.novakms.model.Attempt;
import io.novakms.model.KmsException;
import io.novakms.model.KmsException.Kind;
import io.novakms.model.Scheduler;
import io.novakms.model.Ticker;
import io.novakms.model.WriteConcern;
import io.novakms.store.DataRecord;
import io.novakms.sync.ClaimedKeys;
import io.novakms.sync.ClaimedKeys.Replicated;
import io.novakms.sync.EarlierSeals;
import io.novakms.sync.Payload;
import io.novakms.sync.WaitingRequests;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;

/**
 * Writes of apps. A write is stored, pushed to every other member at once, and returns when as many
 * members hold it as its write concern demands, and it is on this node's disk, where that keeps a
 * journal. Safe for use by many threads.
 *
 * <p>A write waits for {@code KMS_WRITE_TIMEOUT_MS}, not counting the long transfers of its
 * request's values ({@link WriteDeadlines}).
 */
public final class ReplicatedWrites {
  /** The code of a write that too few members hold in time (protocol, section 6). */
  public static final String NOT_REPLICATED = "not_replicated";

  // Shared with WriteRounds.
  final DeltaPush push;
  final DurableLog log;
  final KmsConfig.Writes settings;
  final WriteListener listener;
  final Ticker ticker;
  final WaitingRequests waiting;
  final LongAdder notReplicated;

  /** Empty where no promise can stand against a write: for decided records, and in the warm-up. */
  final Optional<ClaimedKeys> claimed;

  private final BatchQueue batches;

  /**
   * A write to perform.
   *
   * @param asked the concern of the request; the configured one applies if that is stronger
   * @param store stores a record of {@code app} under {@code key} without waiting, and returns it;
   *     empty if it stored none
   * @param latestMs the latest time that the record may be given if members object to its own
   * @param earlier gives the record's names in earlier generations, if a claim has to decide it
   */
  public record Write(
      AppId app,
      String key,
      WriteConcern asked,
      Supplier<Optional<DataRecord>> store,
      long latestMs,
      Supplier<EarlierSeals> earlier) {
    /** Creates a write whose record may get any time. */
    public Write(AppId app, String key, WriteConcern asked, Supplier<Optional<DataRecord>> store) {
      this(app, key, asked, store, Long.MAX_VALUE, () -> EarlierSeals.NONE);
    }

    /** Returns the write of a decided record. {@code store} stores it, unless it was replaced. */
    public static Write decided(AppId app, DataRecord record, WriteConcern asked, Runnable store) {
      return new Write(
          app,
          record.key(),
          asked,
          () -> {
            store.run();
            return Optional.of(record);
          });
    }
  }

  /**
   * Creates writes that go out by {@code push}, and ignore claims; see {@link #respecting}.
   *
   * @param log makes them durable here
   * @param settings the least write concern, and how long it is waited for
   * @param listener is notified how writes end
   * @param scheduler waits
   * @param ticker measures
   */
  public ReplicatedWrites(
      DeltaPush push,
      DurableLog log,
      KmsConfig.Writes settings,
      WriteListener listener,
      Scheduler scheduler,
      Ticker ticker) {
    this.push = push;
    this.log = log;
    this.settings = settings;
    this.ticker = ticker;
    this.batches = new BatchQueue(scheduler, ticker);
    this.listener = listener;
    this.waiting = new WaitingRequests(scheduler, ticker);
    this.notReplicated = new LongAdder();
    this.claimed = Optional.empty();
  }

  private ReplicatedWrites(ReplicatedWrites shared, ClaimedKeys keys) {
    this.push = shared.push;
    this.log = shared.log;
    this.settings = shared.settings;
    this.ticker = shared.ticker;
    this.batches = shared.batches;
    this.listener = shared.listener;
    this.waiting = shared.waiting;
    this.notReplicated = shared.notReplicated;
    this.claimed = Optional.of(keys);
  }

  /**
   * Returns the writes of apps, in which a member that has promised something later does not count
   * as a holder. They share their limits and counters with these writes, which {@code keys} uses to
   * store its own decisions.
   */
  public ReplicatedWrites respecting(ClaimedKeys keys) {
    return new ReplicatedWrites(this, keys);
  }

  /** Refuses a write while this node's disk hangs, before any member has accepted it. */
  public void requireResponsiveDisk() {
    log.requireResponsiveDisk();
  }

  /** Returns how often this node's disk has refused a record, of an app or of a member. */
  public long diskRefusals() {
    return log.refusals();
  }

  /** Returns the queue in which an app's batch waits before it writes anything. */
  public BatchQueue batches() {
    return batches;
  }

  /**
   * Stores records under distinct keys, and waits until enough members and the journal hold them.
   * They share one journal sync, one push and one time-out.
   *
   * @return the result of each write, in the same order; empty if it stored no record. It fails
   *     with UNAVAILABLE and the code {@value #NOT_REPLICATED} if too few members hold it in time:
   *     it may survive, and repeating the write is safe. It fails with UNAVAILABLE if the journal
   *     did not take it in time, and with whatever its {@code store} throws
   */
  public List<Attempt<Optional<Replicated>>> writeAll(List<Write> writes) {
    return writeAll(writes, ticker.nanos());
  }

  /**
   * As {@link #writeAll(List)}, for a request that may have waited for other things already.
   *
   * @param askedAt when the request began, by the ticker. If that is too long ago, its caller may
   *     have given up, so nothing is stored and each write fails with UNAVAILABLE
   */
  public List<Attempt<Optional<Replicated>>> writeAll(List<Write> writes, long askedAt) {
    WriteDeadlines deadlines = push.deadlines(settings.timeout(), askedAt, Optional.empty());
    WriteRounds rounds = new WriteRounds(this, deadlines);
    return deadlines.mayStamp() ? rounds.run(writes, false) : rounds.refuse(writes);
  }

  /**
   * As {@link #writeAll(List)}, for {@linkplain Write#decided decided records}. A majority of the
   * members has accepted them, so no promise stands against them.
   *
   * @param maxWait ends the waits for the members and for the journal, whatever is travelling
   */
  public List<Attempt<Optional<Replicated>>> holdAll(
      List<Write> writes, Optional<Duration> maxWait) {
    WriteDeadlines deadlines = push.deadlines(settings.timeout(), ticker.nanos(), maxWait);
    return new WriteRounds(this, deadlines).run(writes, true);
  }

  /**
   * Checks that enough members can take a value, before it is stored: legacy members have limits
   * that no setting changes.
   *
   * @param asked as in a {@link Write}
   * @param storedBytes the length of the stored value
   * @throws KmsException TOO_LARGE where too few can
   */
  public void requireTakers(String key, WriteConcern asked, int storedBytes) {
    long most = Payload.longestValue(push.mostBytes(settings.concern().atLeast(asked)), key);
    if (storedBytes > most) {
      throw new KmsException(
          Kind.TOO_LARGE,
          "too few members of the cluster can take this value: with legacy nodes, a value"
              + " under this key may have at most "
              + Math.max(0, most - StoredValues.OVERHEAD_BYTES)
              + " bytes");
    }
  }

  /** How many writes wait for members now. */
  public int waiting() {
    return waiting.count();
  }

  /** How many writes since the start too few members held in time. */
  public long notReplicated() {
    return notReplicated.sum();
  }
}
