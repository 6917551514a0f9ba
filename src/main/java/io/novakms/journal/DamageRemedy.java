package io.novakms.journal;

/** What a node does with a journal that it finds damaged. Either way, the node is then in debt. */
public enum DamageRemedy {
  /** Uses none of it, because a missing tombstone would bring a deleted value back. */
  DISCARD,
  /** Reads its intact records, which needs an operator's consent. */
  SALVAGE
}
