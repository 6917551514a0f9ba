package io.novakms.audit;

import io.novakms.audit.AuditOutput.Position;
import io.novakms.model.Word;
import java.util.Optional;

/**
 * What a run knows about the run before it.
 *
 * @param last that run, and the highest number that it is known to have reached
 */
public record Predecessor(Optional<Position> last, End end) {
  /** The predecessor of a wallet's first run. */
  public static final Predecessor NONE = new Predecessor(Optional.empty(), End.NONE);

  /** How the previous run ended, according to a {@link RunWitness}. */
  public enum End implements Word {
    /** The wallet has never run before. */
    NONE,
    /** The run stopped in order, with that event. */
    STOPPED,
    /** The run did not stop, but has answered no request after that event. */
    KILLED,
    /** The run, or a later one, may have answered further requests. */
    UNKNOWN,
    /** There was no witness, as in every release before 1.9.0. */
    NOT_NOTED;

    /** Returns the end with this {@link #word}. Any other text proves nothing. */
    public static End parse(String word) {
      return Word.find(values(), word).orElse(NOT_NOTED);
    }
  }

  /** Returns a predecessor of which only the audit files know, if they do. */
  public static Predecessor notNoted(Optional<Position> lastInFiles) {
    return new Predecessor(lastInFiles, End.NOT_NOTED);
  }

  /** Returns whether the node has answered no request since {@link #last}. */
  public boolean isProven() {
    return end != End.UNKNOWN && end != End.NOT_NOTED;
  }
}
