package io.novakms.sync.claim;

import io.novakms.store.DataRecord;
import java.util.Optional;

/**
 * Computes the next state of a ledger from its present one. It runs again whenever another node
 * changes the ledger first, so it must have no side effects and must not wait.
 *
 * @param <T> what the caller learns about the run that took effect
 */
@FunctionalInterface
public interface LedgerUpdate<T> {
  /**
   * Returns what to do with the ledger.
   *
   * @param present the ledger's record; empty if there is none
   * @param agreedMs a time that is at most ten seconds ahead of the clocks of a majority
   * @throws io.novakms.model.KmsException to end the update without a change
   */
  Next<T> apply(Optional<DataRecord> present, long agreedMs);

  /** The next state of a ledger, and the result that holds once it is decided. */
  sealed interface Next<T> {
    /** Returns the caller's result. */
    T result();
  }

  /** Leaves the ledger as it is. */
  record Keep<T>(T result) implements Next<T> {}

  /** Replaces the ledger with {@code ciphertext}, which must be sealed with a fresh nonce. */
  record Write<T>(byte[] ciphertext, T result) implements Next<T> {}

  /** Deletes the ledger. */
  record Delete<T>(T result) implements Next<T> {}
}
