package io.novakms.journal;

import io.novakms.model.Wallet;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.HashMap;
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
 * @param staysWhole whether the node has not caught up, but has lost nothing since an earlier
 *     incarnation that had
 */
public record IncarnationMark(
    long incarnation,
    boolean isComplete,
    Map<Wallet, Long> known,
    long atMs,
    long lostBytes,
    boolean isSalvage,
    boolean staysWhole) {
  private static final byte FORMAT = 1;
  private static final byte COMPLETE = 1;
  private static final int FIXED_BYTES = 2 + 2 * Long.BYTES;
  private static final int MEMBER_BYTES = Wallet.BYTES + Long.BYTES;

  /** Stands for {@link #lostBytes} among the members, where earlier releases ignore it. */
  private static final Wallet LOST_BYTES = new Wallet("0x" + "ff".repeat(Wallet.BYTES));

  /**
   * Says that no record comes from the damaged journal. Release 1.10.0 salvaged without saying so,
   * which is why the absence of this entry means a salvage. Its value is the incarnation, so that
   * the entry does not apply if an earlier release repeats it in a later incarnation.
   */
  private static final Wallet DISCARDED = new Wallet("0x" + "fe".repeat(Wallet.BYTES));

  /** Stands for {@link #staysWhole}. Its value is the incarnation, as for {@link #DISCARDED}. */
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
    this(incarnation, isComplete, known, atMs, 0, false, false);
  }

  IncarnationMark afterDamage(long bytes, boolean holdsSalvage) {
    return new IncarnationMark(
        incarnation, isComplete, known, atMs, bytes, holdsSalvage, staysWhole);
  }

  /** Returns whether the journal held every write that the node had acknowledged. */
  public boolean isWhole() {
    return isComplete || staysWhole;
  }

  /** The plaintext of a frame that says it (docs/design/journal.md). */
  byte[] encoded() {
    Map<Wallet, Long> entries = new TreeMap<>(known);
    // Release 1.11.0 would take the entry for a member of a node that has none.
    if (staysWhole && !known.isEmpty()) {
      entries.put(WHOLE, incarnation);
    }
    if (lostBytes > 0) {
      entries.put(LOST_BYTES, lostBytes);
      if (!isSalvage) {
        entries.put(DISCARDED, incarnation);
      }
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
        byte[] wallet = new byte[Wallet.BYTES];
        buffer.get(wallet);
        known.put(Wallet.of(wallet), buffer.getLong());
      }
      long lostBytes = known.getOrDefault(LOST_BYTES, 0L);
      boolean isSalvage = lostBytes > 0 && known.getOrDefault(DISCARDED, 0L) != incarnation;
      boolean staysWhole = known.getOrDefault(WHOLE, 0L) == incarnation;
      known.remove(WHOLE);
      known.remove(LOST_BYTES);
      known.remove(DISCARDED);
      return new IncarnationMark(
          incarnation, complete == COMPLETE, known, atMs, lostBytes, isSalvage, staysWhole);
    } catch (BufferUnderflowException e) {
      throw new IllegalArgumentException("an incarnation that is too short", e);
    }
  }
}
