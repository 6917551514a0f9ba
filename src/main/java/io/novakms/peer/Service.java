package io.novakms.peer;

import io.novakms.model.Word;

/** A kind of request that a {@link ServiceVerdict} covers. */
public enum Service implements Word {
  /** Derived keys, and signatures without a budget. */
  KEYS,
  /** Default reads and lists. */
  READS,
  /** Plain writes and deletions. */
  WRITES,
  /** Writes with a condition or an id. */
  CONDITIONAL_WRITES,
  /** Signatures that charge a budget. */
  PAYMENTS,
  /** Storing a lock. Its confirmation needs every member, and is not covered. */
  LOCKS;

  /** Returns its name at the start of a sentence. */
  public String label() {
    return name().charAt(0) + word().substring(1).replace('_', ' ');
  }
}
