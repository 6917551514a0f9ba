package io.novakms.sync.push;

import io.novakms.config.KmsConfig;
import io.novakms.crypto.StoredValues;
import io.novakms.journal.DurableLog;
import io.novakms.model.AppId;
import io.novakms.model.KmsException;
import io.novakms.model.KmsException.Kind;
import io.novakms.model.Scheduler;
import io.novakms.model.Ticker;
import io.novakms.model.WriteConcern;
import io.novakms.store.DataRecord;
import io.novakms.sync.ClaimedKeys;
import io.novakms.sync.Payload;
import io.novakms.sync.WaitingRequests;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;

/**
 * Writes of apps. A write is stored, pushed to every other member at once, and returns when as many
 * members hold it as its write concern demands, and it is on this node's disk, where that keeps a
 * journal. Safe for use by many threads.
 *
 * <p>A write waits for {@code KMS_WRITE_TIMEOUT_MS} at most. Where too many wait ({@link
 * WaitingRequests}), further ones are refused before anything is stored.
 */
public final class ReplicatedWrites {
  /** The code of a write that too few members hold in time (protocol, section 6). */
  public static final String NOT_REPLICATED = "not_replicated";

  private final DeltaPush push;
  private final DurableLog log;
  private final KmsConfig.Writes settings;
  private final WriteListener listener;
  private final Ticker ticker;
  private final WaitingRequests waiting;
  private final LongAdder notReplicated = new LongAdder();
  private volatile Optional<ClaimedKeys> claimed = Optional.empty();

  /**
   * A write that enough members hold.
   *
   * @param record what was stored
   * @param replicas how many members are known to hold it, this node included
   */
  public record Replicated(DataRecord record, int replicas) {}

  /**
   * Writes that go out by {@code push}.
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
    this.listener = listener;
    this.ticker = ticker;
    this.waiting = new WaitingRequests(settings.timeout(), scheduler, ticker);
  }

  /**
   * Stores a record, and waits until enough members hold it, and the journal does.
   *
   * @param asked the concern of the request; the configured one counts where that is stronger
   * @param store stores a record of {@code app} under {@code key}, and returns it; empty where it
   *     did not store any
   * @return the record; empty where none was stored
   * @throws KmsException UNAVAILABLE with the code {@value #NOT_REPLICATED} where too few members
   *     hold it in time: it may survive, and repeating the write is safe. UNAVAILABLE where the
   *     journal did not take it in time: likewise. And whatever {@code store} throws
   */
  public Optional<Replicated> write(
      AppId app, String key, WriteConcern asked, Supplier<Optional<DataRecord>> store) {
    return write(app, key, asked, store, false);
  }

  /**
   * As {@link #write}, for {@code record}, which a majority of the members accepted: no promise
   * stands against it.
   *
   * @param store has it in the store afterwards, or what replaced it
   */
  public Replicated hold(AppId app, DataRecord record, WriteConcern asked, Runnable store) {
    Supplier<Optional<DataRecord>> stored =
        () -> {
          store.run();
          return Optional.of(record);
        };
    return write(app, record.key(), asked, stored, true).orElseThrow();
  }

  /** Has writes heed {@code keys}, from before the first one on. */
  public void heed(ClaimedKeys keys) {
    claimed = Optional.of(keys);
  }

  private Optional<Replicated> write(
      AppId app,
      String key,
      WriteConcern asked,
      Supplier<Optional<DataRecord>> store,
      boolean isDecided) {
    long begun = ticker.nanos();
    if (!waiting.begin()) {
      count(Duration.ZERO);
      throw refused(
          waiting.count()
              + " writes wait for other members, and none is answered; nothing was stored");
    }
    WriteConcern concern = settings.concern().atLeast(asked);
    // A write that need not be held by a majority can't heed what one has promised.
    boolean heeds =
        !isDecided
            && concern.compareTo(WriteConcern.MAJORITY) >= 0
            && claimed.filter(ClaimedKeys::areHeeded).isPresent();
    PendingWrite write = push.expect(app, key, concern, heeds);
    try {
      Optional<DataRecord> stored = store.get();
      if (stored.isEmpty()) {
        return Optional.empty();
      }
      // Asked for now: later it would be that of what others have written meanwhile, too.
      CompletableFuture<Void> durable = log.durable();
      boolean isClaimed =
          heeds && claimed.filter(keys -> keys.isClaimed(app, stored.get())).isPresent();
      push.stored(write, stored.get());
      int replicas =
          isClaimed
              ? PendingWrite.CLAIMED
              : waiting.await(write.result()).orElse(PendingWrite.ENDED);
      if (replicas == PendingWrite.CLAIMED) {
        return Optional.of(settled(app, stored.get(), concern, begun));
      }
      Duration waited = Duration.ofNanos(ticker.nanos() - begun);
      if (replicas == PendingWrite.ENDED) {
        count(waited);
        throw refused(push.holders(write) + "; the write may survive, and repeating it is safe");
      }
      log.await(durable);
      waiting.answered();
      listener.replicated(waited);
      return Optional.of(new Replicated(stored.get(), replicas));
    } finally {
      push.forget(write);
      waiting.end();
    }
  }

  /** Goes on with a write that met a promise. Once it is decided, {@link #hold} counts its end. */
  private Replicated settled(AppId app, DataRecord record, WriteConcern concern, long begun) {
    try {
      ClaimedKeys.Settled settled = claimed.orElseThrow().settle(app, record, concern);
      return new Replicated(settled.record(), settled.replicas());
    } catch (KmsException e) {
      if (e.code().equals(NOT_REPLICATED)) {
        throw e;
      }
      count(Duration.ofNanos(ticker.nanos() - begun));
      throw refused(e.getMessage());
    }
  }

  /**
   * Checks that enough members can take a value, before it is stored: legacy members have limits
   * that no setting changes.
   *
   * @param asked as for {@link #write}
   * @param storedBytes the length of the stored value
   * @throws KmsException TOO_LARGE where too few can
   */
  public void requireTakers(String key, WriteConcern asked, int storedBytes) {
    long most = Payload.longestValue(push.mostBytes(settings.concern().atLeast(asked)), key);
    if (storedBytes > most) {
      throw new KmsException(
          Kind.TOO_LARGE,
          "too few members of the cluster can take this value: beside legacy nodes, one"
              + " under this key may have "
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

  private void count(Duration waited) {
    notReplicated.increment();
    listener.notReplicated(waited);
  }

  private static KmsException refused(String why) {
    return new KmsException(Kind.UNAVAILABLE, NOT_REPLICATED, why, null);
  }
}
