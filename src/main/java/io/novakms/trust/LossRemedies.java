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

  private LossRemedies() {}
}
