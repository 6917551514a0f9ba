package io.novakms.store;

import io.novakms.model.KmsException;
import io.novakms.model.KmsException.Kind;

/**
 * Restricts the time of a local write, and names its tombstone.
 *
 * @param earliestMs the earliest time that the record may get, in Unix milliseconds
 * @param latestMs the latest such time
 * @param deletionMark the {@linkplain DataRecord#mark mark} of a tombstone; 0 for none
 */
public record Stamping(long earliestMs, long latestMs, long deletionMark) {
  /** Allows any time. */
  public static final Stamping ANY = new Stamping(0, Long.MAX_VALUE, 0);

  /** Returns whether a record may get the time {@code timeMs}. */
  public boolean allows(long timeMs) {
    return earliestMs <= timeMs && timeMs <= latestMs;
  }

  /** Returns {@code draft} if it may be stored, and throws UNAVAILABLE otherwise. */
  DataRecord checked(DataRecord draft) {
    if (!allows(draft.updatedAtMs())) {
      throw new KmsException(
          Kind.UNAVAILABLE, "the write was delayed in this node and was not stored; retry it");
    }
    return draft;
  }
}
