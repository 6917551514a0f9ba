package io.novakms.http.exchange;

import io.novakms.model.KmsException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/**
 * Bytes that are collected within a reservation: none is held that was not reserved first. Not
 * thread-safe.
 */
final class HeldBytes {
  static final int PIECE = 8192;

  /** How long the first piece is at first: enough for most requests and answers. */
  private static final int SHORT = 1536;

  private final MemoryBudget.Reservation memory;
  private final long limit;
  private final List<byte[]> pieces = new ArrayList<>();
  private int length;
  private Optional<KmsException> refusal = Optional.empty();

  /**
   * No bytes yet.
   *
   * @param memory charged for them
   * @param limit how many there may be; those over it are not kept
   */
  HeldBytes(MemoryBudget.Reservation memory, long limit) {
    this.memory = memory;
    this.limit = limit;
  }

  /** Appends bytes; from the first that finds no room on, none is kept. */
  void append(byte[] from, int offset, int count) {
    int left = (int) Math.min(count, limit - length);
    int next = offset;
    while (left > 0 && hasRoom()) {
      int at = length % PIECE;
      int now = Math.min(left, PIECE - at);
      System.arraycopy(from, next, lastPiece(at + now), at, now);
      next += now;
      left -= now;
      length += now;
    }
  }

  private byte[] lastPiece(int least) {
    int last = pieces.size() - 1;
    if (pieces.get(last).length < least) {
      pieces.set(last, Arrays.copyOf(pieces.get(last), PIECE));
    }
    return pieces.get(last);
  }

  private boolean hasRoom() {
    if (refusal.isEmpty() && length == pieces.size() * PIECE) {
      try {
        // A request has room for the first from its beginning: a short answer always finds some.
        if (!memory.coversAnswer()) {
          memory.add(pieces.isEmpty() ? 0 : PIECE);
        }
        pieces.add(new byte[pieces.isEmpty() ? SHORT : PIECE]);
      } catch (KmsException e) {
        refusal = Optional.of(e);
      }
    }
    return refusal.isEmpty();
  }

  /** Why bytes are missing: UNAVAILABLE, RATE_LIMITED or TOO_LARGE. Empty where none is. */
  Optional<KmsException> refusal() {
    return refusal;
  }

  /** How many there are. */
  int length() {
    return length;
  }

  /** The bytes in their order, in full pieces but for the last, whose rest means nothing. */
  List<byte[]> pieces() {
    return Collections.unmodifiableList(pieces);
  }

  /**
   * Copies at most {@code count} bytes from {@code position} on.
   *
   * @return how many; -1 where none is left
   */
  int read(int position, byte[] to, int offset, int count) {
    if (position == length) {
      return -1;
    }
    int at = position % PIECE;
    int now = Math.min(count, Math.min(PIECE - at, length - position));
    System.arraycopy(pieces.get(position / PIECE), at, to, offset, now);
    return now;
  }

  /** Drops all of them. What was reserved for them stays so until the request is handled. */
  void clear() {
    pieces.clear();
    length = 0;
    refusal = Optional.empty();
  }
}
