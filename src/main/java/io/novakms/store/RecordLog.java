package io.novakms.store;

import io.novakms.model.AppId;

/** Where a store writes its records, each before others can see it. */
@FunctionalInterface
public interface RecordLog {
  /** Writes nothing. */
  RecordLog NONE = (app, record) -> {};

  /**
   * Takes nothing more until it is told which store it is the log of now: the store is about to be
   * that of another master secret.
   */
  default void shut() {}

  /**
   * Takes a record that is about to be stored, under the lock that orders the changes of its key.
   * It does not wait until the record is on the disk. Only the first new write of a node whose
   * journal is missing waits, for the note that this journal alone can no longer end the loss.
   *
   * @throws io.novakms.model.KmsException where it does not take the record, which is not stored
   *     then
   */
  void append(AppId app, DataRecord record);

  /**
   * Notes that a record is forgotten, under the same lock as {@link #append}. Never fails, because
   * forgetting is what makes room on a full disk.
   */
  default void forget(Forgotten record) {}

  /** Waits a bounded time for the pending entries, and returns whether they were written. */
  default boolean drain() {
    return true;
  }
}
