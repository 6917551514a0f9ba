package io.novakms.store;

/**
 * How much memory a record takes, and so what it {@linkplain Charge counts against the limits}: the
 * bytes of its key and its stored value, {@link #BASE_BYTES} for everything that goes with them
 * (the record, its clock, its entry, and its places in the map, the feed and the heap of
 * deadlines), and {@link #NODE_BYTES} for each node beyond {@link #FREE_NODES} that its clock
 * names. A tombstone is a record without a value. A long value takes 20 bytes more for each of its
 * {@linkplain ValuePieces pieces}, which do not count.
 *
 * <p>A test measures that a record takes no more, with references of four bytes (heaps up to 32
 * GB).
 */
final class RecordCost {
  /** What any record takes beside its key and value. */
  static final int BASE_BYTES = 300;

  /** How many entries of a clock are in that. */
  static final int FREE_NODES = 3;

  /** What each further one takes, where no other record names the same nodes. */
  static final int NODE_BYTES = 128;

  private RecordCost() {}

  /** That of {@code record}. */
  static int of(DataRecord record) {
    return BASE_BYTES
        + KeyText.memoryBytes(record.key())
        + record.ciphertextBytes()
        + ofClock(record.version());
  }

  /** Returns the part of a record's cost that depends on how many nodes have written its key. */
  static int ofClock(VectorClock clock) {
    return NODE_BYTES * Math.max(0, clock.size() - FREE_NODES);
  }
}
