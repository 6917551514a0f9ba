package io.novakms.journal;

import io.novakms.model.SecretHash;
import java.io.IOException;

/** Learns what a {@link NodeJournal} finds in its directory. Called on the threads of the disk. */
public interface JournalListener {
  /** A listener that trusts every directory. */
  JournalListener NONE = new JournalListener() {};

  /**
   * Reports the journals that have been read, before an incarnation begins in them.
   *
   * @param origin the hash of generation 0 of the master secret
   * @throws IOException if the directory can't be judged; the journal is then not used
   */
  default void found(SecretHash origin, FoundJournals found) throws IOException {}

  /** Reports that the open journal is gone, or is about to be replaced from memory. */
  default void vanished() {}

  /** Returns about how much of a damaged journal was not used, while that debt lasts; else 0. */
  default long lostBytes() {
    return 0;
  }

  /** Returns whether that debt lasts, and the store has records of the damaged journal. */
  default boolean holdsSalvage() {
    return false;
  }

  /** Returns whether the store lacks data that a missing journal could bring back. */
  default boolean lacksData() {
    return false;
  }
}
