package io.novakms.quorum;

import io.novakms.model.Wallet;
import java.util.Objects;

/**
 * The incarnation in which a member reported something (that it stored a record, gave its snapshot,
 * or has no value of a key), and the incarnations that it knew of by then.
 *
 * @param member who reported it
 * @param incarnation in which incarnation; 0 for a legacy member, which tells none
 * @param known the incarnations that it knew of
 */
public record IncarnationView(Wallet member, long incarnation, Incarnations known) {
  /** Checks the parts. */
  public IncarnationView {
    Objects.requireNonNull(member, "member");
    Objects.requireNonNull(known, "known");
    if (incarnation < 0) {
      throw new IllegalArgumentException("an incarnation must not be negative");
    }
  }

  /**
   * Of a legacy member: it tells no incarnation, so that none of its incarnations is known to be
   * over.
   */
  public static IncarnationView ofLegacyMember(Wallet member) {
    return new IncarnationView(member, 0, Incarnations.NONE);
  }

  /** Returns whether this is {@linkplain #ofLegacyMember the view of a legacy member}. */
  public boolean isLegacy() {
    return incarnation == 0;
  }
}
