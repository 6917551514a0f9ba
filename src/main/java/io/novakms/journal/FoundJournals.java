package io.novakms.journal;

import io.novakms.model.Wallet;
import java.util.List;
import java.util.Map;

/**
 * The journals that a node has read from its data directory, of any wallet and generation.
 *
 * @param generation the newest generation of the master secret
 * @param afterDamage for each wallet whose journal was last written in the debt of a damaged one,
 *     its last incarnation
 */
public record FoundJournals(
    Reading reading,
    int generation,
    List<Found> journals,
    Map<Wallet, IncarnationMark> afterDamage) {
  /** How much of the directory was read. */
  public enum Reading {
    /** Every journal that is needed. */
    COMPLETE,
    /** All but a needed journal of an older generation, which requires an operator's consent. */
    WITHOUT_OLDER,
    /** Nothing, because the node itself has set the journals aside. */
    SET_ASIDE
  }

  /**
   * One journal.
   *
   * @param isRewritten whether it has replaced the journals of older generations
   */
  public record Found(Wallet wallet, JournalPosition position, boolean isRewritten) {}

  /** Copies the collections. */
  public FoundJournals {
    journals = List.copyOf(journals);
    afterDamage = Map.copyOf(afterDamage);
  }
}
