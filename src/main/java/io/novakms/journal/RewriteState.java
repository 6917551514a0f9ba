package io.novakms.journal;

import io.novakms.model.Word;

/** Whether a node's journal has replaced those of older generations of the master secret. */
public enum RewriteState implements Word {
  /** The journal is not open yet. */
  UNKNOWN,
  /** The node is copying its records. If it stops now, it starts without the completion mark. */
  REWRITING,
  /** The node started without the completion mark, and has not read the older journal. */
  UNREAD,
  /** The journal has the completion mark, or the master secret was never rotated. */
  COMPLETE
}
