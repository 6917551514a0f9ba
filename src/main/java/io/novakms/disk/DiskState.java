package io.novakms.disk;

import io.novakms.model.Word;

/** The condition of a node's disk. */
public enum DiskState implements Word {
  /** Nothing is known to be wrong. */
  WORKING,
  /** Several recent syncs were slow. */
  SLOW,
  /** An operation has exceeded {@link NodeFiles#TIME_LIMIT}, and has not ended yet. */
  STALLED,
  /** The journal takes no records until there is free space. */
  FULL,
  /** The journal takes no records, because an operation has failed. */
  FAILED,
  /** A file of the journal differs from what was written. */
  DAMAGED
}
