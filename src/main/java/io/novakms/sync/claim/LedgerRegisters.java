package io.novakms.sync.claim;

import io.novakms.message.RecordKey;
import io.novakms.model.KmsException;
import io.novakms.model.Majority;
import io.novakms.model.Wallet;
import io.novakms.model.WriteConcern;
import io.novakms.peer.ServiceVerdict.Refusal;
import io.novakms.secret.VerifiedSecret;
import io.novakms.store.DataRecord;
import io.novakms.store.KeyRecordName;
import io.novakms.store.LedgerKeys;
import io.novakms.store.RecordsUnderSecret;
import io.novakms.sync.SyncContext;
import io.novakms.sync.claim.Operation.Decided;
import io.novakms.sync.lookup.UndecidedException;
import io.novakms.sync.push.ReplicatedWrites;
import io.novakms.sync.push.ReplicatedWrites.Write;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Changes ledgers and key records atomically, with the protocol of conditional writes. Unlike
 * those, it works beside members that lack them: they count in the size of a majority and
 * contribute nothing to it. Safe for use by many threads.
 */
public final class LedgerRegisters {
  /** An update waits for this many write time-outs once it has proposed or was overtaken. */
  private static final int MAX_TIMEOUTS = 2;

  private final Claims claims;
  private final SyncContext context;
  private final ReplicatedWrites writes;
  private final boolean isJournalled;
  private final Duration timeout;

  /**
   * Creates the registers of a node.
   *
   * @param writes waits for the journals of a majority
   * @param isJournalled whether this node keeps a journal
   * @param timeout {@code KMS_WRITE_TIMEOUT_MS}
   */
  public LedgerRegisters(
      Claims claims, ReplicatedWrites writes, boolean isJournalled, Duration timeout) {
    this.claims = claims;
    this.context = claims.context;
    this.writes = writes;
    this.isJournalled = isJournalled;
    this.timeout = timeout;
  }

  /**
   * Returns the longest time that {@link #update} takes if it succeeds. No transfer or slow disk
   * lengthens it, because a charge begins to expire when it is made.
   */
  public Duration maxWait() {
    return timeout.multipliedBy(MAX_TIMEOUTS + 1L);
  }

  /**
   * Waits, for one write time-out at most, until an {@link #update} is unlikely to collide with
   * that of another node. It returns at once if no other node has just used the ledger.
   */
  public void awaitTurn(String key) {
    NodeTurns turns = claims.network.turns;
    // Turns only save work, so the update goes ahead however the wait ends.
    claims.waiting.await(
        turns.turn(new RecordKey(LedgerKeys.NAMESPACE, key)).handle((due, failure) -> true),
        turns.maxWait());
  }

  /** Returns this node's copy of all records, which may lack the latest changes. */
  public RecordsUnderSecret local(VerifiedSecret secret) {
    return claims.member.current(secret);
  }

  /**
   * Applies {@code update} once, and returns its result when a majority of all members holds the
   * outcome: in the journals of those that keep one. The caller must not run two updates of one
   * ledger at a time, unless they may take effect twice.
   *
   * @throws UndecidedException if that takes too long; the update may still take effect
   * @throws KmsException if the update throws it, or the master secret has changed
   */
  public <T> T update(VerifiedSecret secret, String key, LedgerUpdate<T> update) {
    requireMajority(key);
    long deadline = context.ticker().nanos() + maxWait().toNanos();
    RecordKey recordKey = new RecordKey(LedgerKeys.NAMESPACE, key);
    LedgerChange<T> change = new LedgerChange<>(key, context.self().get(), update);
    Operation operation = new Operation(secret, recordKey, change, claims.network);
    Decided decided;
    try {
      // A read or a refusal needs no promise, and without one it delays no other node.
      if (wouldKeep(secret, key, update)) {
        operation.look();
      } else {
        writes.requireResponsiveDisk();
        operation.claim();
      }
      decided = await(operation);
    } finally {
      operation.giveUp();
    }
    if (decided.result() instanceof ChangeFunction.Written
        && (isJournalled || claims.journals.mayExist())) {
      hold(secret, recordKey, decided.record().orElseThrow(), timeUntil(deadline));
    } else {
      decided.record().ifPresent(record -> claims.commitIfThereIsRoom(secret, recordKey, record));
    }
    if (timeUntil(deadline).isNegative()) {
      throw undecided(key, "this node stood still for too long");
    }
    return change.result();
  }

  private Duration timeUntil(long deadline) {
    return Duration.ofNanos(deadline - context.ticker().nanos());
  }

  /**
   * Starts an update without waiting for it. The future completes once this node has stored the
   * outcome, which is not yet in the journals of a majority.
   */
  public CompletableFuture<Void> start(VerifiedSecret secret, String key, LedgerUpdate<?> update) {
    LedgerChange<?> change = new LedgerChange<>(key, context.self().get(), update);
    return claims
        .start(secret, new RecordKey(LedgerKeys.NAMESPACE, key), change)
        .thenRun(change::result);
  }

  private boolean wouldKeep(VerifiedSecret secret, String key, LedgerUpdate<?> update) {
    Optional<DataRecord> local = local(secret).get(LedgerKeys.NAMESPACE, key);
    return update.apply(local, claims.network.nowMs()) instanceof LedgerUpdate.Keep;
  }

  private Decided await(Operation operation) {
    Optional<Decided> decided = claims.waiting.await(operation.result(), timeout);
    for (int waited = 1; waited < MAX_TIMEOUTS; waited++) {
      if (operation.wasOvertaken() || operation.hasProposed()) {
        decided = decided.or(() -> claims.waiting.await(operation.result(), timeout));
      }
    }
    return decided.orElseThrow(
        () -> undecided(operation.recordKey().key(), operation.whyUndecided()));
  }

  /** Waits for the journals, because some members keep what they accepted in memory only. */
  private void hold(
      VerifiedSecret secret, RecordKey recordKey, DataRecord record, Duration maxWait) {
    Runnable store = () -> claims.commitForAcknowledgement(secret, recordKey, record);
    Write write = Write.decided(recordKey.app(), record, WriteConcern.MAJORITY, store);
    try {
      writes.holdAll(List.of(write), Optional.of(maxWait)).getFirst().get();
    } catch (KmsException e) {
      throw undecided(recordKey.key(), e.getMessage());
    }
  }

  /** Returns why this node refuses every update, however many members take part. */
  public Optional<Refusal> obstacle() {
    claims.know();
    int members = claims.network.members().size();
    Set<Wallet> lacking = claims.natives.seen(claims.peers.get());
    if (claims.recovery.isChanging()) {
      return Optional.of(
          new Refusal(
              "members_left", "several members left at once, and not all nodes know it yet"));
    }

    if (members - lacking.size() >= new Majority(members).size()) {
      return Optional.empty();
    }
    return Optional.of(
        new Refusal(
            "native_members",
            "budgets and key records need a majority of the members, and these are native nodes without them: "
                + lacking));
  }

  private void requireMajority(String key) {
    Optional<String> why = obstacle().map(Refusal::why);
    if (why.isPresent()) {
      throw isKeyRecord(key)
          ? undecided(key, why.get())
          : new UndecidedException(why.get() + ". Nothing was charged or signed");
    }
  }

  private static boolean isKeyRecord(String key) {
    return KeyRecordName.isKeyRecord(LedgerKeys.NAMESPACE, key);
  }

  private UndecidedException undecided(String key, String why) {
    if (isKeyRecord(key)) {
      return new UndecidedException(
          ("no majority has confirmed the app's key records: " + why)
              + ". A change may still take effect, and repeating the request is safe"
              + claims.journals.awaitedConsent());
    }
    return new UndecidedException(
        "the state of the key's budgets is unknown: "
            + why
            + ". Nothing was signed. A charge may have been made. Repeat the same request soon: the"
            + " ledger does not charge its most recent payments again"
            + claims.journals.awaitedConsent());
  }
}
