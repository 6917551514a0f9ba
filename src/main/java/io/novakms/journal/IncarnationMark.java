package io.novakms.journal;

import io.novakms.model.Wallet;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * What a node has to know of itself after a restart, to go on as if it had never ended: its
 * incarnation, and what it knew of others.
 *
 * @param incarnation the number of its incarnation, from 1 on
 * @param isComplete whether its memory had everything that a majority could have acknowledged
 *     before that incarnation began
 * @param known the latest incarnation of each other member that it knew of, each from 1 on
 * @param atMs when this was so, by the node's clock, in Unix milliseconds
 * @param lostBytes about how much of a damaged journal the node could not use, while that debt
 *     lasts; otherwise 0
 * @param isSalvage whether that debt lasts and the journal may hold records of the damaged one
 * @param basis what the node can rely on if it is not complete
 */
public record IncarnationMark(
    long incarnation,
    boolean isComplete,
    Map<Wallet, Long> known,
    long atMs,
    long lostBytes,
    boolean isSalvage,
    Basis basis) {
  /** What a node that has not caught up can rely on. */
  public enum Basis {
    /** Nothing: it needs the data of the other members. */
    NONE,
    /** An operator has ended its debt, but it has yet to merge the running members' data. */
    CONSENT,
    /** It has done so after a {@link #CONSENT}, and has given up the data of the others. */
    ACCEPTED_LOSS,
    /** It had caught up before a long downtime, and has lost nothing since. */
    WHOLE_JOURNAL,
    /** As {@link #WHOLE_JOURNAL}, and it had stopped in order and was a member throughout. */
    ORDERLY_STOP;

    /** Returns whether the node holds every write that it has acknowledged. */
    public boolean isWhole() {
      return this == WHOLE_JOURNAL || this == ORDERLY_STOP;
    }
  }

  private static final byte FORMAT = 1;
  private static final byte COMPLETE = 1;
  private static final int FIXED_BYTES = 2 + 2 * Long.BYTES;
  private static final int MEMBER_BYTES = Wallet.BYTES + Long.BYTES;

  /** Stands for {@link #lostBytes} among the members, where earlier releases ignore it. */
  private static final Wallet LOST_BYTES = new Wallet("0x" + "ff".repeat(Wallet.BYTES));

  /**
   * Says that no record comes from the damaged journal. Release 1.10.0 salvaged without saying so,
   * which is why the absence of this entry means a salvage. Its value is the incarnation, so that
   * the entry does not apply if an earlier release repeats it in a later incarnation. Without lost
   * bytes, its value is the index of a basis in {@link #NUMBERED}, and release 2.0.0 skips it.
   */
  private static final Wallet DISCARDED = new Wallet("0x" + "fe".repeat(Wallet.BYTES));

  private static final List<Basis> NUMBERED =
      List.of(Basis.NONE, Basis.CONSENT, Basis.ACCEPTED_LOSS, Basis.ORDERLY_STOP);

  /** Stands for {@link Basis#isWhole}. Its value is the incarnation. */
  private static final Wallet WHOLE = new Wallet("0x" + "fd".repeat(Wallet.BYTES));

  /** Copies the map, and checks the incarnations. */
  public IncarnationMark {
    known = Map.copyOf(known);
    if (incarnation < 1 || known.values().stream().anyMatch(other -> other < 1)) {
      throw new IllegalArgumentException("an incarnation must be at least 1");
    }
  }

  /** Creates the mark of a node that has no debt from a damaged journal. */
  public IncarnationMark(long incarnation, boolean isComplete, Map<Wallet, Long> known, long atMs) {
    this(incarnation, isComplete, known, atMs, 0, false, Basis.NONE);
  }

  IncarnationMark afterDamage(long bytes, boolean holdsSalvage) {
    return new IncarnationMark(incarnation, isComplete, known, atMs, bytes, holdsSalvage, basis);
  }

  /** The plaintext of a frame that says it (docs/design/journal.md). */
  byte[] encoded() {
    Map<Wallet, Long> entries = new TreeMap<>(known);
    // Release 1.11.0 would take the entry for a member of a node that has none.
    if (basis.isWhole() && !known.isEmpty()) {
      entries.put(WHOLE, incarnation);
    }
    if (lostBytes > 0) {
      entries.put(LOST_BYTES, lostBytes);
      if (!isSalvage) {
        entries.put(DISCARDED, incarnation);
      }
    } else if (NUMBERED.indexOf(basis) > 0) {
      entries.put(DISCARDED, (long) NUMBERED.indexOf(basis));
    }
    ByteBuffer buffer = ByteBuffer.allocate(FIXED_BYTES + entries.size() * MEMBER_BYTES);
    buffer.put(FORMAT).put(isComplete ? COMPLETE : 0).putLong(incarnation).putLong(atMs);
    entries.forEach((wallet, other) -> buffer.put(wallet.bytes()).putLong(other));
    return buffer.array();
  }

  /**
   * Reads what {@link #encoded} wrote.
   *
   * @throws IllegalArgumentException where it is anything else
   */
  static IncarnationMark decode(byte[] plaintext) {
    ByteBuffer buffer = ByteBuffer.wrap(plaintext);
    try {
      byte format = buffer.get();
      byte complete = buffer.get();
      if (format != FORMAT || complete != 0 && complete != COMPLETE) {
        throw new IllegalArgumentException("an incarnation of a later version");
      }
      long incarnation = buffer.getLong();
      long atMs = buffer.getLong();
      Map<Wallet, Long> known = new HashMap<>();
      while (buffer.hasRemaining()) {
        known.put(Wallet.of(EntryCodec.take(buffer, Wallet.BYTES)), buffer.getLong());
      }
      long lostBytes = known.getOrDefault(LOST_BYTES, 0L);
      long discarded = known.getOrDefault(DISCARDED, 0L);
      boolean isSalvage = lostBytes > 0 && discarded != incarnation;
      Basis basis = known.getOrDefault(WHOLE, 0L) == incarnation ? Basis.WHOLE_JOURNAL : Basis.NONE;
      if (lostBytes == 0 && discarded > 0 && discarded < NUMBERED.size()) {
        basis = NUMBERED.get((int) discarded);
      }
      known.keySet().removeAll(List.of(WHOLE, LOST_BYTES, DISCARDED));
      return new IncarnationMark(
          incarnation, complete == COMPLETE, known, atMs, lostBytes, isSalvage, basis);
    } catch (BufferUnderflowException e) {
      throw new IllegalArgumentException("an incarnation that is too short", e);
    }
  }
}
