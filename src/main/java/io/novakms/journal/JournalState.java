package io.novakms.journal;

import java.util.Optional;
import java.util.UUID;

/**
 * What a {@link NodeJournal} does with its latest {@link JournalOpening}.
 *
 * <p>Each opening is first {@link Reading}, and then {@link InUse} unless it fails. An operator's
 * or the node's decision makes it {@link Outdated}, so that the next tick begins another. {@link
 * Ended} follows any state, and is final.
 */
sealed interface JournalState {
  /** Returns the latest opening; empty before the first. */
  default Optional<JournalOpening> latest() {
    return switch (this) {
      case Unopened _ -> Optional.empty();
      case Reading reading -> Optional.of(reading.opening());
      case InUse used -> Optional.of(used.opening());
      case Outdated due -> due.before().latest();
      case Ended ended -> ended.last();
    };
  }

  /** Returns whether the store with this epoch has written to the latest opening. */
  default boolean isUsedBy(UUID epoch) {
    return this instanceof InUse used && used.writer().equals(epoch)
        || this instanceof Outdated due && due.before().isUsedBy(epoch);
  }

  /** Returns whether {@code opening} is the latest one, and may still be used. */
  default boolean isAt(JournalOpening opening) {
    return (this instanceof Reading || this instanceof InUse) && latest().get() == opening;
  }

  /** Returns the state after the decision to open the journal again. */
  default JournalState outdated(Optional<DamageRemedy> remedy) {
    return switch (this) {
      case Ended _ -> this;
      case Outdated due -> new Outdated(due.before(), remedy);
      default -> new Outdated(this, remedy);
    };
  }

  /** No master secret has been verified yet. */
  record Unopened() implements JournalState {}

  /** The journal is being read, could not be read, or must wait before the store writes to it. */
  record Reading(JournalOpening opening) implements JournalState {}

  /**
   * The store with the epoch {@code writer} writes to the journal.
   *
   * @param healingProblem why the latest attempt to replace the failed journal did not succeed
   */
  record InUse(JournalOpening opening, UUID writer, Optional<String> healingProblem)
      implements JournalState {}

  /** The next tick opens the journal again, and applies {@code remedy} if it is damaged. */
  record Outdated(JournalState before, Optional<DamageRemedy> remedy) implements JournalState {}

  /** The node stops, and opens nothing more. */
  record Ended(Optional<JournalOpening> last) implements JournalState {}
}
