package io.novakms.sync.process;

import io.novakms.journal.JournalPosition;
import io.novakms.model.Wallet;

/** The part of a node that knows whether its data was lost. Called on any thread. */
public interface LossListener {
  /** The listener of a node that has lost nothing. */
  LossListener NONE = new LossListener() {};

  /** Returns a number that identifies the present loss within this process; 0 if there is none. */
  default long currentLoss() {
    return 0;
  }

  /** Reports that {@code member} has seen an earlier process of this node at {@code position}. */
  default void seenAt(Wallet member, JournalPosition position) {}

  /** Reports that {@code member} has sent the records of a complete backup during this loss. */
  default void restoredBy(Wallet member, long loss) {}
}
