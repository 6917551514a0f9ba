package io.novakms.quorum;

import io.novakms.model.Wallet;
import java.util.Objects;

/**
 * The memory that a member gives something from.
 *
 * @param view the incarnation that has it, and the incarnations that the member knows of
 * @param isCaughtUp whether it holds everything that a majority can have acknowledged before it
 *     began
 * @param isInDebt whether it is known to lack data, so that its records prove nothing
 */
public record MemoryState(IncarnationView view, boolean isCaughtUp, boolean isInDebt) {
  /** Checks that a member which tells no incarnation has not caught up. */
  public MemoryState {
    Objects.requireNonNull(view, "view");
    if (isCaughtUp && view.incarnation() == 0) {
      throw new IllegalArgumentException("a memory that has caught up has an incarnation");
    }
  }

  /** Creates the state of a memory without debt. */
  public MemoryState(IncarnationView view, boolean isCaughtUp) {
    this(view, isCaughtUp, false);
  }

  /** That of a member which tells nothing of it. */
  public static MemoryState unknown(Wallet member) {
    return new MemoryState(IncarnationView.ofLegacyMember(member), false);
  }
}
