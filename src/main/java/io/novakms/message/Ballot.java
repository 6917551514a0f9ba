package io.novakms.message;

import io.novakms.model.Hex;
import java.nio.ByteBuffer;
import java.util.Comparator;

/**
 * The number of a proposal under a key: later ones win. Written as the time, a dash and 16 hex
 * digits.
 *
 * @param timeMs the time of the record that is proposed, in Unix milliseconds
 * @param number is used once; negative in a promise that was taken over from another member, under
 *     which nothing can be accepted
 */
public record Ballot(long timeMs, long number) implements Comparable<Ballot> {
  /** Before all others. */
  public static final Ballot NONE = new Ballot(0, 0);

  private static final Comparator<Ballot> ORDER =
      Comparator.comparingLong(Ballot::timeMs).thenComparingLong(Ballot::number);

  /** Checks the time. */
  public Ballot {
    if (timeMs < 0) {
      throw new IllegalArgumentException("the time of a ballot must not be negative");
    }
  }

  /**
   * The ballot that {@code text} names.
   *
   * @throws IllegalArgumentException where it names none
   */
  static Ballot parse(String text) {
    int dash = text.indexOf('-');
    byte[] number = Hex.decode(text.substring(dash + 1));
    if (dash < 1 || number.length != Long.BYTES) {
      throw new IllegalArgumentException("a ballot must consist of a time and a number");
    }
    return new Ballot(Long.parseLong(text.substring(0, dash)), ByteBuffer.wrap(number).getLong());
  }

  @Override
  public int compareTo(Ballot other) {
    return ORDER.compare(this, other);
  }

  @Override
  public String toString() {
    return timeMs + "-" + Hex.encode(ByteBuffer.allocate(Long.BYTES).putLong(number).array());
  }
}
