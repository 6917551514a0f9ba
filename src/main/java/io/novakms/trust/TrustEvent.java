package io.novakms.trust;

import io.novakms.journal.JournalPosition;
import io.novakms.model.Wallet;
import java.util.Optional;

/** Everything that can change whether a store is trusted. */
public sealed interface TrustEvent {
  /** Returns whether a debt that ends with this event ends by an operator's consent to the loss. */
  default boolean isConsent() {
    return this == Simple.LOSS_ACCEPTED
        || this instanceof DamageAccepted
        || this instanceof Restored;
  }

  /** The node has read its data directory, and has not yet begun an incarnation in it. */
  record Read(Directory directory) implements TrustEvent {}

  /** The journal in use has reached {@code position} on the disk. */
  record Reached(JournalPosition position) implements TrustEvent {}

  /** {@code member} has seen an earlier process of this node at {@code position}. */
  record Reported(Wallet member, JournalPosition position) implements TrustEvent {}

  /** The node has merged the data of the coverage's sources, which had all caught up. */
  record Merged(Coverage coverage) implements TrustEvent {}

  /**
   * The node has looked for a snapshot.
   *
   * @param mayOpen whether it has one, or may open without
   * @param foundNoSource whether every member was asked, and none has one to give
   */
  record Searched(boolean mayOpen, boolean foundNoSource) implements TrustEvent {}

  /**
   * The store has received all records of a complete backup.
   *
   * @param at the member at which it was restored; empty for this node
   * @param loss the {@link Trust#currentLoss} from before the records arrived
   */
  record Restored(Optional<Wallet> at, long loss) implements TrustEvent {}

  /**
   * An operator has accepted, at another member, the loss of what was in damaged journals.
   *
   * @param loss the {@link Trust#currentLoss} that this node had reported to that member
   */
  record DamageAccepted(Wallet at, long loss) implements TrustEvent {}

  /**
   * An operator, here or at another member, allows reading the intact records of a damaged journal.
   *
   * @param loss the {@link Trust#currentLoss} that the operator was told about
   */
  record SalvageAllowed(long loss) implements TrustEvent {}

  /** The events without details. */
  enum Simple implements TrustEvent {
    /** The journal is damaged, and the other members cannot replace it now. */
    DAMAGE_FOUND,
    /** A member without debt has given its snapshot. */
    SNAPSHOT_TAKEN,
    /** A tick has found the node ready, although it may be drained. */
    READY,
    /** The gate has opened to apps. */
    SERVED_APPS,
    /** An operator has accepted the loss of this node's data. */
    LOSS_ACCEPTED
  }
}
