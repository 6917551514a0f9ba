package io.novakms.journal;

import io.novakms.model.SecretHash;
import java.util.Optional;

/** Learns what a {@link NodeJournal} finds in its directory. Called on the threads of the disk. */
public interface JournalListener {
  /** A listener that trusts every directory. */
  JournalListener NONE = new JournalListener() {};

  /**
   * Reports a journal that has been read, before anything is appended to it. A journal that the
   * node itself has begun anew is not reported.
   *
   * @param origin the hash of generation 0 of the master secret
   * @param position how far this wallet's journal reaches; empty if there was none
   * @param hasOthers whether there are journals of other wallets, or of older generations
   */
  default void found(SecretHash origin, Optional<JournalPosition> position, boolean hasOthers) {}

  /** Reports that files of the open journal were removed or replaced. */
  default void vanished() {}

  /** Returns whether the store still lacks the data of a lost journal. */
  default boolean isLost() {
    return false;
  }
}
