package io.novakms.trust;

/** The ways out of a {@link Debt} that keeps a cluster from a majority, in words for operators. */
public final class LossRemedies {
  /** Every remedy with its price, the cheapest first. The last sentence has no period. */
  public static final String ALL =
      "To lose nothing, start the members that are down, or restart the member that lost its data"
          + " after you mount its volume. Otherwise restore a complete backup, which loses later"
          + " writes that no running member holds, and can bring back deleted values. Or give up"
          + " all writes that no running member holds: run 'nova-kms node lost self' at that member,"
          + " or remove both it and the dead members from the registry. Removing only the dead"
          + " members is not enough, but conditional writes need it as well. See 'One dead disk and"
          + " one dead machine' in docs/guide/recover.md";

  /** What an operator risks by allowing a salvage. */
  public static final String SALVAGE_PRICE =
      "a key can vanish or show an older value, and a deleted or erased one can return";

  private static final String DAMAGE_SECTION = ". See 'A damaged journal' in docs/guide/recover.md";

  /** The step for a damaged journal while a member that may replace it does not serve. */
  public static final String DAMAGE_AND_ABSENCE =
      "Start the members that do not serve, which may heal the damage without a loss"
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
}
