package io.novakms.journal;

/**
 * How a segment ends.
 *
 * @param kind how
 * @param isCut whether this start or an earlier one found a tail that may have been acknowledged
 * @param offset behind the last ordinary frame: where the frame begins that ends it, or should
 * @param keptEnd behind the last byte that counts
 * @param bytesEnd behind the last byte that is not zero, or {@code keptEnd}
 */
record SegmentEnd(Kind kind, boolean isCut, long offset, long keptEnd, long bytesEnd) {
  /** How a segment may end. */
  enum Kind {
    /** Nothing was ever written to it. */
    UNUSED,
    /** It has no end: the process ended without an orderly close. */
    UNFINISHED,
    /** The next one follows. */
    ROLLED,
    /** With a seal: of an orderly close, or of a later start. */
    CLOSED,
    /** With a seal, and behind it, that the next one follows. */
    OPENED
  }

  boolean nextMustFollow() {
    return kind == Kind.ROLLED || kind == Kind.OPENED;
  }
}
