package io.novakms.journal;

/** What a node does with a journal that it finds damaged. Either way, the node is then in debt. */
public enum DamageRemedy {
  /**
   * Replaces it with the records that the store has copied from whole members. None of its own is
   * used, because a missing tombstone would bring a deleted value back.
   */
  REPLACE,
  /** Reads its intact records, which needs an operator's consent. */
  SALVAGE
}
