package io.novakms.sync.push;

import static io.novakms.sync.push.ReplicatedWrites.NOT_REPLICATED;

import io.novakms.model.Attempt;
import io.novakms.model.KmsException;
import io.novakms.model.KmsException.Kind;
import io.novakms.model.WriteConcern;
import io.novakms.store.DataRecord;
import io.novakms.store.LedgerKeys;
import io.novakms.sync.ClaimedKeys;
import io.novakms.sync.ClaimedKeys.Replicated;
import io.novakms.sync.push.ReplicatedWrites.Write;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Takes the writes of one request through their rounds: a first push, a second one if members
 * object to the timestamp, and a claim if a promise stands against them. Used by the thread of its
 * request.
 */
final class WriteRounds {
  private final ReplicatedWrites node;
  private final WriteDeadlines deadlines;
  private final long begun;

  WriteRounds(ReplicatedWrites node, WriteDeadlines deadlines) {
    this.node = node;
    this.deadlines = deadlines;
    this.begun = node.ticker.nanos();
  }

  /** Fails the writes of a request whose caller may have given up, and stores none of them. */
  List<Attempt<Optional<Replicated>>> refuse(List<Write> writes) {
    writes.forEach(write -> count(Duration.ZERO));
    KmsException late = refused("the request took too long; nothing was stored, so repeat it");
    return Collections.nCopies(writes.size(), Attempt.failed(late));
  }

  /**
   * Performs the writes, and returns their results in the same order.
   *
   * @param isDecided whether a majority has accepted the records, so that no promise stands against
   *     them
   */
  List<Attempt<Optional<Replicated>>> run(List<Write> writes, boolean isDecided) {
    List<Started> started = new ArrayList<>();
    node.waiting.begin();
    try {
      writes.forEach(write -> started.add(new Started(write, isDecided)));
      replicate(started);
      restamp(stillInTime(started));
      settle(stillInTime(started));
      return started.stream().map(Started::response).toList();
    } finally {
      started.forEach(Started::end);
      node.waiting.end();
    }
  }

  /** Returns the unfinished writes, or fails them if it is too late for another timestamp. */
  private List<Started> stillInTime(List<Started> writes) {
    if (!deadlines.mayStamp()) {
      unfinished(writes).forEach(write -> write.finish(Attempt.failed(write.notHeld())));
    }
    return unfinished(writes);
  }

  private static List<Started> unfinished(List<Started> writes) {
    return writes.stream().filter(write -> write.response == null).toList();
  }

  /** Stores and pushes writes. Those that meet a promise or an objection remain unfinished. */
  private void replicate(List<Started> writes) {
    Map<PendingWrite, DataRecord> records = new LinkedHashMap<>();
    node.log.gather(() -> writes.forEach(write -> write.store(records)));
    // Asked for now: later it would be that of what others have written meanwhile, too.
    JournalSync sync = new JournalSync();
    if (!records.isEmpty()) {
      node.push.stored(records);
    }
    for (Started write : writes) {
      try {
        write.await(sync);
      } catch (RuntimeException e) {
        write.finish(Attempt.failed(e));
      }
    }
  }

  /**
   * Pushes writes once more, each with a time later than every record that members held before it.
   * The first push has then served as the query of a two-round write (Attiya, Bar-Noy, Dolev), so
   * the second one meets no objection that counts.
   */
  private void restamp(List<Started> writes) {
    Map<Started, Started> repeated = new LinkedHashMap<>();
    try {
      for (Started write : writes) {
        write.restamped().ifPresent(again -> repeated.put(write, again));
      }
      if (!repeated.isEmpty()) {
        replicate(List.copyOf(repeated.values()));
        repeated.forEach(Started::continueAs);
      }
    } finally {
      repeated.values().forEach(Started::end);
    }
  }

  /**
   * Has claims decide writes that met a promise. {@link ReplicatedWrites#holdAll} counts those that
   * are decided.
   */
  private void settle(List<Started> writes) {
    if (writes.isEmpty()) {
      return;
    }
    Attempt<List<Attempt<Replicated>>> results =
        Attempt.of(
            () ->
                node.claimed
                    .orElseThrow()
                    .settleAll(writes.stream().map(Started::unsettled).toList()));
    for (int i = 0; i < writes.size(); i++) {
      int index = i;
      Supplier<Replicated> result = () -> results.get().get(index).get();
      Started write = writes.get(i);
      write.finish(Attempt.of(() -> Optional.of(write.settled(result))));
    }
  }

  /** The journal sync that writes share. It is waited for once, also if that fails. */
  private final class JournalSync {
    private final CompletableFuture<Void> durable = node.log.durable();
    private Attempt<Void> outcome;

    void await() {
      if (outcome == null) {
        outcome = Attempt.of(this::awaitOnce);
      }
      try {
        outcome.get();
      } catch (KmsException e) {
        // Members hold the write, so clients must not take this for a refusal without effect.
        throw refused(e.getMessage() + "; the write may survive, and repeating it is safe");
      }
    }

    private Void awaitOnce() {
      Optional<Duration> left = deadlines.leftInAll();
      if (left.isPresent()
          && node.waiting.await(durable.handle((done, failure) -> true), left.get()).isEmpty()) {
        throw new KmsException(Kind.UNAVAILABLE, "this node's disk did not store it in time");
      }
      node.log.await(durable);
      return null;
    }
  }

  /** A write from before it is stored until it is answered. Used by one thread. */
  private final class Started {
    private final Write write;
    private final WriteConcern concern;
    private final boolean heeds;
    private final PendingWrite pending;
    private Attempt<Optional<DataRecord>> stored;
    private boolean isClaimed;
    private boolean mayGetAnotherTime;

    /** Null while the write still needs its first push, a second push or a claim. */
    private Attempt<Optional<Replicated>> response;

    Started(Write write, boolean isDecided) {
      this.write = write;
      // Not every member keeps ledgers, so the configured concern does not apply to them.
      this.concern =
          LedgerKeys.isNamespace(write.app())
              ? write.asked()
              : node.settings.concern().atLeast(write.asked());
      // A write that need not be held by a majority can't heed what one has promised.
      this.heeds =
          !isDecided
              && concern.compareTo(WriteConcern.MAJORITY) >= 0
              && node.claimed.filter(ClaimedKeys::areHeeded).isPresent();
      this.pending = node.push.expect(write.app(), write.key(), concern, heeds);
      this.mayGetAnotherTime = heeds;
      if (heeds) {
        node.claimed.orElseThrow().beginWrite(write.app(), write.key());
      }
    }

    /** Lets reads count this node again. {@code held} is the record if a majority counts it. */
    private void keepsItsTime(Optional<DataRecord> held) {
      if (mayGetAnotherTime) {
        mayGetAnotherTime = false;
        node.claimed.orElseThrow().endWrite(write.app(), write.key(), held);
      }
    }

    void end() {
      keepsItsTime(Optional.empty());
      node.push.forget(pending);
    }

    /** Stores the record, and adds it to {@code records} if there is one. */
    void store(Map<PendingWrite, DataRecord> records) {
      stored =
          Attempt.of(
              () -> {
                Optional<DataRecord> record = write.store().get();
                if (record.isPresent()) {
                  records.put(pending, record.get());
                  deadlines.stored(write.app(), record.get());
                  isClaimed =
                      heeds && node.claimed.orElseThrow().isClaimed(write.app(), record.get());
                }
                return record;
              });
    }

    /** Waits for the holders and the journal. A write that meets a claim remains unfinished. */
    void await(JournalSync sync) {
      Optional<DataRecord> record = stored.get();
      if (record.isEmpty()) {
        finish(Attempt.of(Optional::empty));
        return;
      }
      WriteResult result =
          isClaimed
              ? new WriteResult.Claimed()
              : node.waiting
                  .await(pending.result(), deadlines::leftForMembers)
                  .orElseGet(WriteResult.Ended::new);
      Duration waited = node.ticker.since(begun);
      if (result instanceof WriteResult.Held held) {
        keepsItsTime(record);
        sync.await();
        node.listener.replicated(waited);
        finish(Attempt.of(() -> Optional.of(new Replicated(record.get(), held.holders()))));
      } else if (result instanceof WriteResult.Ended) {
        throw notHeld();
      }
    }

    KmsException notHeld() {
      count(node.ticker.since(begun));
      String remedy = node.claimed.map(ClaimedKeys::awaitedConsent).orElse("");
      return refused(
          node.push.holders(pending)
              + "; the write may survive, and repeating it is safe"
              + remedy);
    }

    void finish(Attempt<Optional<Replicated>> response) {
      this.response = response;
    }

    Attempt<Optional<Replicated>> response() {
      return Objects.requireNonNull(response, "the write has not been finished");
    }

    /** Returns the second push of this write; empty if no later time may answer the objections. */
    Optional<Started> restamped() {
      DataRecord record = stored.get().orElseThrow();
      Objections objections = node.push.objections(pending);
      if (objections.isEmpty() || objections.timeMs() > write.latestMs()) {
        return Optional.empty();
      }
      ClaimedKeys keys = node.claimed.orElseThrow();
      Supplier<Optional<DataRecord>> store =
          () -> keys.restamp(write.app(), record, objections.timeMs(), objections.blind());
      Started again =
          new Started(
              new Write(write.app(), write.key(), concern, store, Long.MAX_VALUE, write.earlier()),
              false);
      again.pending.ignoreObjections();
      return Optional.of(again);
    }

    /** Takes over the state of the second push, unless that could not give the write a new time. */
    void continueAs(Started again) {
      boolean keptItsTime = again.stored.result().map(Optional::isEmpty).orElse(false);
      if (!keptItsTime) {
        stored = again.stored;
        response = again.response;
      }
    }

    ClaimedKeys.Unsettled unsettled() {
      return new ClaimedKeys.Unsettled(
          write.app(),
          stored.get().orElseThrow(),
          write.earlier().get(),
          concern,
          deadlines.askedAt());
    }

    Replicated settled(Supplier<Replicated> result) {
      try {
        return result.get();
      } catch (KmsException e) {
        if (e.code().equals(NOT_REPLICATED)) {
          throw e;
        }
        count(node.ticker.since(begun));
        throw refused(e.getMessage());
      }
    }
  }

  private void count(Duration waited) {
    node.notReplicated.increment();
    node.listener.notReplicated(waited);
  }

  private static KmsException refused(String why) {
    return new KmsException(Kind.UNAVAILABLE, NOT_REPLICATED, why, null);
  }
}
