package io.novakms.trust;

/** The ways out of a {@link Debt} that keeps a cluster from a majority, in words for operators. */
public final class LossRemedies {
  /** The last resort, with its price. It continues a sentence. */
  public static final String CONSENT =
      "restore a backup, or run 'nova-kms node lost self' at each node that lost its data, which"
          + " gives up the writes that no running member has";

  /** The step for lost journals while all members run. Like all others, it has no final period. */
  public static final String LOSS =
      "Mount the volumes of the members that lost their data, and restart them. If the data is"
          + " gone, "
          + CONSENT
          + ". See 'The journal is lost' in docs/guide/recover.md";

  /** The step for a lost journal while another member is down. */
  public static final String LOSS_AND_ABSENCE =
      "Start the members that are down, which loses nothing. If one is gone for good, removing its"
          + " record is not enough: "
          + CONSENT
          + ". See 'One dead disk and one dead machine' in docs/guide/recover.md";

  /** What an operator risks by allowing a salvage. */
  public static final String SALVAGE_PRICE =
      "a key can vanish or show an older value, and a deleted or erased one can return";

  private static final String DAMAGE_SECTION = ". See 'A damaged journal' in docs/guide/recover.md";

  /** The step for a damaged journal while a member that may replace it does not serve. */
  public static final String DAMAGE_AND_ABSENCE =
      "Start the members that do not serve, which may heal the damage without a loss. If they"
          + " are gone, run 'nova-kms node lost self' at one damaged node: "
          + SALVAGE_PRICE
          + DAMAGE_SECTION;

  /** The step for a damaged journal that no member can replace. */
  public static final String DAMAGE =
      "Run 'nova-kms node lost self' at one damaged node, so that all of them use their intact"
          + " records: "
          + SALVAGE_PRICE
          + DAMAGE_SECTION;

  /** The step after a salvage whose command did not finish. */
  public static final String UNFINISHED_SALVAGE =
      "The node has read the intact records, and serves them once the operator's command finishes."
          + " Repeat the restore, or 'nova-kms node lost self'"
          + DAMAGE_SECTION;

  private LossRemedies() {}

  /**
   * Returns the one step that applies to a loss.
   *
   * @param isDamage whether a member is closed with a damaged journal
   * @param isAnyAbsent whether a member that may still have its data does not serve
   */
  public static String step(boolean isDamage, boolean isAnyAbsent) {
    if (isDamage) {
      return isAnyAbsent ? DAMAGE_AND_ABSENCE : DAMAGE;
    }
    return isAnyAbsent ? LOSS_AND_ABSENCE : LOSS;
  }
}
