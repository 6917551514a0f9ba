package io.novakms.audit;

import io.novakms.audit.AuditOutput.Position;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What a run knows about the run before it.
 *
 * @param last that run, and the highest number that it is known to have reached
 */
public record Predecessor(Optional<Position> last, End end) {
  /** The predecessor of a wallet's first run. */
  public static final Predecessor NONE = new Predecessor(Optional.empty(), End.NONE);

  /** How the previous run ended, according to a {@link RunWitness}. */
  public enum End {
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

    /** Returns the value of the field {@code previous_end}. */
    public String code() {
      return name().toLowerCase(Locale.ROOT);
    }

    /** Returns the end with this {@link #code}. Any other text proves nothing. */
    public static End parse(String code) {
      return Stream.of(values()).filter(end -> end.code().equals(code)).findAny().orElse(NOT_NOTED);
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
