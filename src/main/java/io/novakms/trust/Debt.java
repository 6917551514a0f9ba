package io.novakms.trust;

import io.novakms.model.Wallet;
import java.util.Optional;

/**
 * The evidence that a store lacks data. The position that it owes is in the {@link JournalNote}.
 *
 * @param witness the member that reported the loss, if one did
 * @param limit only a journal whose last incarnation is below this number can end the debt. A later
 *     one was written during the debt
 * @param lostBytes about how much of a damaged journal was not used; 0 for other causes
 */
public record Debt(Cause cause, Optional<Wallet> witness, long limit, long lostBytes) {
  /**
   * The limit of a debt that no journal can end, because an earlier release acknowledged writes
   * during it.
   */
  public static final long NO_JOURNAL = 0;

  /** The limit of an empty start, which knows nothing about the missing journal. */
  public static final long ANY_JOURNAL = Long.MAX_VALUE;

  /** What the node has found out. */
  public enum Cause {
    /** The process has no data yet, and is still looking for it. This is not reported as a loss. */
    STARTING,
    /** The node started empty, and no member has data to send. */
    NO_SOURCE,
    /** The data directory has no journal of the noted wallet. */
    MISSING,
    /** The journal ends before the noted or reported position. */
    OLD_COPY,
    /** The journal is damaged, and none of its records has been read. */
    UNREAD_DAMAGE,
    /** As {@link #UNREAD_DAMAGE}, but an operator has allowed reading the intact records. */
    SALVAGE_ALLOWED,
    /** The store has the intact records of a damaged journal, and must not serve them yet. */
    SALVAGED,
    /** The journal was damaged, and the present one has none of its records. */
    DAMAGED,
    /** An earlier process found the loss. */
    EARLIER
  }

  static Debt of(Cause cause, long limit) {
    return new Debt(cause, Optional.empty(), limit, 0);
  }

  Debt because(Cause next) {
    return new Debt(next, witness, limit, lostBytes);
  }

  Debt withLostBytes(long bytes) {
    return new Debt(cause, witness, limit, bytes);
  }
}
