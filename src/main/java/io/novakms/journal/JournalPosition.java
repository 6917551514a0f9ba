package io.novakms.journal;

import java.util.Arrays;
import java.util.Comparator;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * How far a node's journal reaches on the disk. Within one incarnation it never decreases, over
 * restarts too, so a journal that ends before a position that it once had is an old copy.
 *
 * @param incarnation the last incarnation that is recorded in the journal
 * @param generation the generation of the master secret that seals the journal
 * @param segment the number of the last segment that was written to
 * @param offset where the last frame of that segment ends
 */
public record JournalPosition(long incarnation, int generation, long segment, long offset) {
  private static final Pattern TEXT =
      Pattern.compile("[1-9][0-9]{0,14}/[0-9]{1,9}/[0-9]{1,12}/[0-9]{1,12}");

  private static final Comparator<JournalPosition> ORDER =
      Comparator.comparingLong(JournalPosition::incarnation)
          .thenComparingInt(JournalPosition::generation)
          .thenComparingLong(JournalPosition::segment)
          .thenComparingLong(JournalPosition::offset);

  /** Parses the result of {@link #toString}; returns empty for any other text. */
  public static Optional<JournalPosition> parse(String text) {
    if (!TEXT.matcher(text).matches()) {
      return Optional.empty();
    }
    long[] parts = Arrays.stream(text.split("/")).mapToLong(Long::parseLong).toArray();
    return Optional.of(new JournalPosition(parts[0], (int) parts[1], parts[2], parts[3]));
  }

  /** Returns whether a journal at this position lacks something of one at {@code other}. */
  public boolean isBefore(JournalPosition other) {
    return ORDER.compare(this, other) < 0;
  }

  /** Returns whether this is {@code other}, or a later position of the same incarnation. */
  boolean continues(JournalPosition other) {
    return incarnation == other.incarnation && !isBefore(other);
  }

  /** Returns the four numbers in decimal, separated by slashes. */
  @Override
  public String toString() {
    return incarnation + "/" + generation + "/" + segment + "/" + offset;
  }
}
