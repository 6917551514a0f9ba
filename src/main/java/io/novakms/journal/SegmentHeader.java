package io.novakms.journal;

import io.novakms.crypto.JournalKey;
import io.novakms.disk.DiskFile;
import io.novakms.model.SecretHash;
import io.novakms.model.Wallet;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * The first {@link #BYTES} bytes of a file (docs/design/journal.md). The key of the file is derived
 * from all of them.
 *
 * @param purpose what the file is
 * @param number of a segment, from 1; for a backup, see {@link BackupLabel}
 * @param bytes the length that a segment was made with; for a backup, see {@link BackupLabel}
 * @param identity whose it is
 * @param salt random bytes, so that no two files have the same key; not to be changed
 * @param format {@link #FIRST_FORMAT} or {@link #ROTATED_FORMAT}
 */
record SegmentHeader(
    Purpose purpose, long number, long bytes, JournalIdentity identity, byte[] salt, short format) {
  static final int BYTES = 128;

  /** What a file is. */
  enum Purpose {
    SEGMENT,
    BACKUP
  }

  /** "NovaKMSj" in ASCII. */
  private static final long MAGIC = 0x4e6f76614b4d536aL;

  /** The format of release 1.0.0. */
  static final short FIRST_FORMAT = 1;

  /** The format of segments after a rotation, which may have a {@link FrameKind#REWRITTEN}. */
  static final short ROTATED_FORMAT = 2;

  private static final int CRC_AT = BYTES - Integer.BYTES;

  byte[] encoded() {
    ByteBuffer buffer = ByteBuffer.allocate(BYTES);
    buffer.putLong(MAGIC).putShort(format).putShort((short) purpose.ordinal()).putInt(0);
    buffer.putLong(number).putLong(bytes);
    buffer.put(identity.wallet().bytes()).put(identity.secret().bytes()).put(salt);
    buffer.putInt(CRC_AT, crc(buffer.array()));
    return buffer.array();
  }

  /**
   * Reads what {@link #encoded} wrote; empty where the bytes are none, were altered, or are of a
   * later format.
   */
  static Optional<SegmentHeader> decode(byte[] encoded) {
    ByteBuffer buffer = ByteBuffer.wrap(encoded);
    if (encoded.length != BYTES || buffer.getInt(CRC_AT) != crc(encoded)) {
      return Optional.empty();
    }
    long magic = buffer.getLong();
    short format = buffer.getShort();
    boolean known = magic == MAGIC && format >= FIRST_FORMAT && format <= ROTATED_FORMAT;
    int purpose = buffer.getShort();
    if (!known || purpose < 0 || purpose >= Purpose.values().length || buffer.getInt() != 0) {
      return Optional.empty();
    }
    long number = buffer.getLong();
    long bytes = buffer.getLong();
    Wallet wallet = Wallet.of(EntryCodec.take(buffer, Wallet.BYTES));
    byte[] secret = EntryCodec.take(buffer, SecretHash.BYTES);
    byte[] salt = EntryCodec.take(buffer, JournalKey.SALT_BYTES);
    if (number < 0 || bytes < 0 || Arrays.equals(secret, new byte[SecretHash.BYTES])) {
      return Optional.empty();
    }
    JournalIdentity identity = new JournalIdentity(wallet, SecretHash.of(secret));
    return Optional.of(
        new SegmentHeader(Purpose.values()[purpose], number, bytes, identity, salt, format));
  }

  /**
   * As {@link #decode}, but corrects one flipped bit, which would otherwise cost the whole segment.
   * A wrong correction gives a key that opens no frame.
   */
  static Optional<SegmentHeader> decodeDamaged(byte[] encoded) {
    Optional<SegmentHeader> header = decode(encoded);
    for (int bit = 0; header.isEmpty() && bit < BYTES * Byte.SIZE; bit++) {
      byte[] flipped = encoded.clone();
      flipped[bit / Byte.SIZE] ^= (byte) (1 << bit % Byte.SIZE);
      header = decode(flipped);
    }
    return header;
  }

  /** Returns whether this segment is a {@link JournalCopy}, which has no length in advance. */
  boolean isCopy() {
    return bytes == 0;
  }

  /**
   * Returns the first {@link #BYTES} bytes of a file, with zeros for those that it lacks.
   *
   * @throws LaterFormatException if they are a header as a later release writes it
   */
  static byte[] readEncoded(DiskFile file, String name) throws IOException {
    byte[] encoded = new byte[BYTES];
    file.read(0, encoded, 0, BYTES);
    ByteBuffer buffer = ByteBuffer.wrap(encoded);
    if (buffer.getInt(CRC_AT) == crc(encoded)
        && buffer.getLong() == MAGIC
        && buffer.getShort() > ROTATED_FORMAT) {
      throw new LaterFormatException(name, 0);
    }
    return encoded;
  }

  private static int crc(byte[] encoded) {
    CRC32C crc = new CRC32C();
    crc.update(encoded, 0, CRC_AT);
    return (int) crc.getValue();
  }
}
