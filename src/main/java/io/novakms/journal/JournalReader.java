package io.novakms.journal;

import io.novakms.store.Change;
import io.novakms.store.Forgotten;

/** Receives the entries of one journal after another, each in the order of writing. */
@FunctionalInterface
public interface JournalReader {
  /**
   * Announces a journal that is not empty.
   *
   * @param latestMs the latest time in it, in Unix milliseconds
   * @param wasAlone whether its last incarnation knew no other member
   */
  default void begin(long latestMs, boolean wasAlone) {}

  /** Returns whether an operator allows this reader the records of a salvaged journal. */
  default boolean takesSalvage() {
    return false;
  }

  /** Receives a record that the journal's writer stored. */
  void stored(Change change);

  /** Receives a record that the journal's writer forgot. */
  default void forgot(Forgotten record) {}

  /** Receives a change of the writer's claims. They mean nothing to another wallet. */
  default void claimed(ClaimEntry entry) {}
}
