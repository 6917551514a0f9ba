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
  Optional<JournalOpening> latest();

  /** Returns whether the store with this epoch has written to the latest opening. */
  default boolean isUsedBy(UUID epoch) {
    return false;
  }

  /** Returns whether {@code opening} is the latest one, and may still be used. */
  default boolean isAt(JournalOpening opening) {
    return false;
  }

  /** Returns the state after the decision to open the journal again. */
  default JournalState outdated(Optional<DamageRemedy> remedy) {
    return new Outdated(this, remedy);
  }

  /** No master secret has been verified yet. */
  record Unopened() implements JournalState {
    @Override
    public Optional<JournalOpening> latest() {
      return Optional.empty();
    }
  }

  /** The journal is being read, could not be read, or must wait before the store writes to it. */
  record Reading(JournalOpening opening) implements JournalState {
    @Override
    public Optional<JournalOpening> latest() {
      return Optional.of(opening);
    }

    @Override
    public boolean isAt(JournalOpening other) {
      return opening == other;
    }
  }

  /**
   * The store with the epoch {@code writer} writes to the journal.
   *
   * @param healingProblem why the latest attempt to replace the failed journal did not succeed
   */
  record InUse(JournalOpening opening, UUID writer, Optional<String> healingProblem)
      implements JournalState {
    @Override
    public Optional<JournalOpening> latest() {
      return Optional.of(opening);
    }

    @Override
    public boolean isUsedBy(UUID epoch) {
      return writer.equals(epoch);
    }

    @Override
    public boolean isAt(JournalOpening other) {
      return opening == other;
    }
  }

  /** The next tick opens the journal again, and applies {@code remedy} if it is damaged. */
  record Outdated(JournalState before, Optional<DamageRemedy> remedy) implements JournalState {
    @Override
    public Optional<JournalOpening> latest() {
      return before.latest();
    }

    @Override
    public boolean isUsedBy(UUID epoch) {
      return before.isUsedBy(epoch);
    }

    @Override
    public JournalState outdated(Optional<DamageRemedy> next) {
      return new Outdated(before, next);
    }
  }

  /** The node stops, and opens nothing more. */
  record Ended(Optional<JournalOpening> latest) implements JournalState {
    @Override
    public JournalState outdated(Optional<DamageRemedy> remedy) {
      return this;
    }
  }
}
