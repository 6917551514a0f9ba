package io.novakms.journal;

import io.novakms.crypto.DecryptionException;
import io.novakms.crypto.FileCipher;
import java.nio.ByteBuffer;
import java.util.function.Function;
import java.util.zip.CRC32C;

/**
 * Frames of one file, to and from bytes (docs/design/journal.md). The checksum covers the number of
 * the segment and the place in it, so that no frame counts anywhere but where it was written; so
 * does the nonce, together with the kind and the beginning of the batch, so that the cipher
 * confirms all of that. No nonce serves for two different texts: a place is written once, or again
 * with the same.
 *
 * @param file its name, for messages
 * @param number of the segment
 */
record FrameCodec(String file, long number, FileCipher cipher) {
  /** "NJ" in ASCII. */
  private static final short MAGIC = 0x4e4a;

  private static final int MAGIC_AT = 4;
  private static final int KIND_AT = 6;
  private static final int LENGTH_AT = 8;
  private static final int DISTANCE_AT = 12;
  private static final int KIND_SHIFT = 56;

  /** Writes a frame into {@code target} at {@code at}, where it is zero. */
  void write(
      FrameKind kind, long offset, long batchStart, byte[] plaintext, byte[] target, int at) {
    int length = plaintext.length + FileCipher.OVERHEAD_BYTES;
    ByteBuffer head = ByteBuffer.wrap(target, at, Frame.HEAD_BYTES).slice();
    head.putShort(MAGIC_AT, MAGIC);
    head.putShort(KIND_AT, (short) kind.ordinal());
    head.putInt(LENGTH_AT, length);
    head.putInt(DISTANCE_AT, (int) (offset - batchStart));
    byte[] nonce = nonce(kind, offset, batchStart);
    cipher.seal(nonce, plaintext, target, at + Frame.HEAD_BYTES);
    head.putInt(0, crc(offset, target, at, Frame.sizeOfSealed(length)));
  }

  /** Returns the bytes of a frame at {@code offset} that is a batch of its own. */
  byte[] single(FrameKind kind, long offset, byte[] plaintext) {
    byte[] bytes = new byte[Frame.sizeOf(plaintext.length)];
    write(kind, offset, offset, plaintext, bytes, 0);
    return bytes;
  }

  /**
   * The length of the frame whose head is in {@code source} at {@code at}; -1 where there is none.
   *
   * @param offset where that is in the file
   * @param room how many bytes of the file there are from there on
   */
  static int sizeAt(byte[] source, int at, long offset, long room) {
    ByteBuffer head = ByteBuffer.wrap(source, at, Frame.HEAD_BYTES).slice();
    int length = head.getInt(LENGTH_AT);
    long distance = Integer.toUnsignedLong(head.getInt(DISTANCE_AT));
    boolean plausible =
        head.getShort(MAGIC_AT) == MAGIC
            && length >= FileCipher.OVERHEAD_BYTES
            && length <= Frame.MAX_SEALED_BYTES
            && distance <= offset - SegmentHeader.BYTES;
    int size = plausible ? Frame.sizeOfSealed(length) : -1;
    return size <= room ? size : -1;
  }

  /**
   * The frame in {@code source} at {@code at}, where {@link #sizeAt} found one of {@code size}
   * bytes; null where its checksum is wrong.
   *
   * @throws LaterFormatException where it is right, and the kind unknown: that is no torn tail
   */
  Frame read(byte[] source, int at, long offset, int size) throws LaterFormatException {
    ByteBuffer frame = ByteBuffer.wrap(source, at, size).slice();
    if (frame.getInt(0) != crc(offset, source, at, size)) {
      return null;
    }
    if (!FrameKind.isKnown(frame.getShort(KIND_AT))) {
      throw new LaterFormatException(file, offset);
    }
    byte[] sealed = new byte[frame.getInt(LENGTH_AT)];
    frame.get(Frame.HEAD_BYTES, sealed);
    long batchStart = offset - Integer.toUnsignedLong(frame.getInt(DISTANCE_AT));
    return new Frame(FrameKind.of(frame.getShort(KIND_AT)), offset, batchStart, sealed);
  }

  /**
   * Returns how many bytes of the bad frame in {@code source} at {@code at} precede its first
   * aligned word of zeros. Returns -1 if it has none, or if anything shows that it was complete.
   *
   * @param size the result of {@link #sizeAt}. If that is -1, the frame counts as the shortest one
   */
  int bytesBeforeZeros(byte[] source, int at, long offset, int size) {
    ByteBuffer frame = ByteBuffer.wrap(source, at, Math.max(size, Frame.MARK_BYTES)).slice();
    int end = size < 0 ? Frame.MARK_BYTES : Frame.HEAD_BYTES + frame.getInt(LENGTH_AT);
    // Four bytes of ciphertext are zero as rarely as a checksum is right by chance. Fewer are not.
    for (int word = 0; word + Integer.BYTES <= end; word += Frame.ALIGNMENT) {
      if (frame.getLong(word) == 0) {
        return hasOnlyAWrongLength(frame, offset, word) ? -1 : word;
      }
      boolean beginsFrame =
          frame.getShort(word + MAGIC_AT) == MAGIC
              && FrameKind.isKnown(frame.getShort(word + KIND_AT));
      if (beginsFrame != (word == 0)) {
        return -1;
      }
    }
    return -1;
  }

  /** A damaged length lets a complete frame reach into the zeros that follow it. */
  private boolean hasOnlyAWrongLength(ByteBuffer frame, long offset, int written) {
    ByteBuffer copy = ByteBuffer.allocate(written + Frame.ALIGNMENT).put(0, frame, 0, written);
    int first = Math.max(Frame.MARK_BYTES, written - Frame.ALIGNMENT + 1);
    for (int end = first; end < written + Integer.BYTES; end++) {
      int length = end - Frame.HEAD_BYTES;
      copy.putInt(LENGTH_AT, length);
      if (copy.getInt(0) == crc(offset, copy.array(), 0, Frame.sizeOfSealed(length))) {
        return true;
      }
    }
    return false;
  }

  /**
   * What is sealed in {@code frame}.
   *
   * @throws DamagedException where it was not written under this file's key, at this place
   */
  byte[] open(Frame frame) throws DamagedException {
    try {
      return cipher.open(nonce(frame.kind(), frame.offset(), frame.batchStart()), frame.sealed());
    } catch (DecryptionException e) {
      throw new DamagedException(
          file, frame.offset(), "its checksum is right, but it was not sealed by this node");
    }
  }

  /**
   * What {@code reader} makes of {@code plaintext}, which {@link #open} gave.
   *
   * @throws LaterFormatException where it can't read it, although a node sealed it
   */
  <T> T decode(Frame frame, byte[] plaintext, Function<byte[], T> reader)
      throws LaterFormatException {
    try {
      return reader.apply(plaintext);
    } catch (IllegalArgumentException e) {
      throw new LaterFormatException(file, frame.offset());
    }
  }

  private static byte[] nonce(FrameKind kind, long offset, long batchStart) {
    return ByteBuffer.allocate(FileCipher.NONCE_BYTES)
        .putLong((long) kind.ordinal() << KIND_SHIFT | offset)
        .putInt((int) (offset - batchStart))
        .array();
  }

  private int crc(long offset, byte[] bytes, int at, int size) {
    CRC32C crc = new CRC32C();
    crc.update(ByteBuffer.allocate(2 * Long.BYTES).putLong(number).putLong(offset).flip());
    crc.update(bytes, at + MAGIC_AT, size - MAGIC_AT);
    return (int) crc.getValue();
  }
}
