package io.novakms.sync.claim;

import io.novakms.message.RecordKey;
import io.novakms.model.Wallet;
import io.novakms.secret.VerifiedSecret;
import io.novakms.store.DataRecord;
import io.novakms.store.RecordsUnderSecret;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** The part of the protocol of conditional writes that {@link LedgerRegisters} uses. */
interface Registers {
  /**
   * The members as they matter to a ledger.
   *
   * @param count the number of members, including this node
   * @param withoutLedgers the members that are known to be native, and so have no budgets
   * @param isChanging whether several members left at once, and not all nodes know it yet
   */
  record Participants(int count, Set<Wallet> withoutLedgers, boolean isChanging) {}

  /** Returns the members that an operation would ask now. */
  Participants participants();

  /** Returns this node's copy of all records, which may lack the latest changes. */
  RecordsUnderSecret local(VerifiedSecret secret);

  /** Returns the time that operations use, in Unix milliseconds. */
  long nowMs();

  /** Returns the schedule by which nodes take turns with a ledger. */
  NodeTurns turns();

  /** Returns an operation that has not started. */
  Operation operation(VerifiedSecret secret, RecordKey key, ChangeFunction change);

  /** Starts an operation. The future completes once its decision is stored. */
  CompletableFuture<Void> start(VerifiedSecret secret, RecordKey key, ChangeFunction change);

  /** Stores a decided record, unless the store is full. */
  void commitIfThereIsRoom(VerifiedSecret secret, RecordKey key, DataRecord record);

  /** Stores a decided record, for a caller that then waits until peers acknowledge it. */
  void commitForAcknowledgement(VerifiedSecret secret, RecordKey key, DataRecord record);
}
