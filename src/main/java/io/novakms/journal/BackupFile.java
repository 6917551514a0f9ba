package io.novakms.journal;

import io.novakms.crypto.JournalKey;
import io.novakms.crypto.MasterSecret;
import io.novakms.disk.DiskFile;
import io.novakms.journal.SegmentHeader.Purpose;
import io.novakms.model.KmsException;
import io.novakms.model.KmsException.Kind;
import io.novakms.store.Change;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A backup: a header, frames as in a segment, and a seal, behind which there is nothing
 * (docs/design/journal.md). One object writes or reads one file; not thread-safe.
 */
final class BackupFile implements Closeable {
  private static final int BUFFER_BYTES = 1 << 20;

  private final DiskFile file;
  private final FrameCodec codec;
  private final Optional<BackupLabel> label;
  private final ByteArrayOutputStream buffer = new ByteArrayOutputStream();
  private long written = SegmentHeader.BYTES;

  private BackupFile(String name, DiskFile file, SegmentHeader header, JournalKey key) {
    this.file = file;
    this.codec = new FrameCodec(name, header.number(), key.cipher(header.encoded()));
    this.label = BackupLabel.of(header);
  }

  /** A new backup in an empty file. */
  static BackupFile create(String name, DiskFile file, SegmentHeader header, JournalKey key)
      throws IOException {
    byte[] encoded = header.encoded();
    file.write(0, encoded, 0, encoded.length);
    return new BackupFile(name, file, header, key);
  }

  /**
   * A backup that was written, by whichever node.
   *
   * @param secret the master secret that it has to be sealed under
   * @param allowsOlder whether an operator has allowed an older generation of that secret
   * @throws KmsException BAD_REQUEST if it belongs to an older generation, and that is not allowed
   * @throws DamagedException where it is none, or one of another master secret
   */
  static BackupFile open(String name, DiskFile file, MasterSecret secret, boolean allowsOlder)
      throws IOException {
    SegmentHeader header = SegmentHeader.decode(SegmentHeader.readEncoded(file, name)).orElse(null);
    if (header == null || header.purpose() != Purpose.BACKUP || file.size() < SegmentHeader.BYTES) {
      throw new DamagedException(name, 0, "it is not a backup, or its header is damaged");
    }
    int generation = secret.hashes().indexOf(header.identity().secret());
    if (generation < 0) {
      throw new DamagedException(name, 0, "it is a backup of another master secret");
    }
    if (generation < secret.generation() && !allowsOlder) {
      throw new KmsException(
          Kind.BAD_REQUEST,
          "older_generation",
          ("nothing was merged: " + name + " is sealed under generation " + generation)
              + (" of the master secret, and the cluster has generation " + secret.generation())
              + ". Anyone with the older generation could have forged it. If you know that it is"
              + " genuine, restore it with --older-generation");
    }

    return new BackupFile(name, file, header, secret.keys(generation).journalKey());
  }

  /** Returns what the header says of the backup. Only a frame that opens authenticates it. */
  Optional<BackupLabel> label() {
    return label;
  }

  /** Adds a record. */
  void add(Change change) throws IOException {
    frame(FrameKind.ENTRY, EntryCodec.encode(change.app(), change.record()));
  }

  /** Ends the backup; returns how many bytes it has, once they are on the disk. */
  long seal() throws IOException {
    frame(FrameKind.CLOSED, new byte[0]);
    flush();
    file.sync();
    return written;
  }

  /**
   * Shows {@code visitor} all records.
   *
   * @throws DamagedException at the first byte that is not as it was written
   */
  void read(Consumer<Change> visitor) throws IOException {
    requireEndAt(readFrom(SegmentHeader.BYTES, visitor));
  }

  /**
   * Shows {@code visitor} the records from {@code start} on, as far as they are complete and
   * undamaged, and returns the offset after the last of them.
   */
  long readFrom(long start, Consumer<Change> visitor) throws IOException {
    FrameReader reader = new FrameReader(file, codec, file.size());
    long offset = start;
    Frame frame = reader.at(offset);
    while (frame != null && frame.kind() == FrameKind.ENTRY) {
      visitor.accept(codec.decode(frame, codec.open(frame), EntryCodec::decode));
      offset = frame.end();
      frame = reader.at(offset);
    }
    return offset;
  }

  /**
   * Checks that the seal is at {@code offset}, and that the file ends with it.
   *
   * @throws DamagedException otherwise
   */
  void requireEndAt(long offset) throws IOException {
    Frame frame = new FrameReader(file, codec, file.size()).at(offset);
    if (frame == null || frame.kind() != FrameKind.CLOSED) {
      throw new DamagedException(
          codec.file(), offset, "a record is damaged, or the end is missing");
    }
    codec.open(frame);
    if (frame.end() != file.size()) {
      throw new DamagedException(codec.file(), frame.end(), "there is data after its end");
    }
  }

  private void frame(FrameKind kind, byte[] plaintext) throws IOException {
    if (buffer.size() + Frame.sizeOf(plaintext.length) > BUFFER_BYTES) {
      flush();
    }
    buffer.writeBytes(codec.single(kind, written + buffer.size(), plaintext));
  }

  private void flush() throws IOException {
    file.write(written, buffer.toByteArray(), 0, buffer.size());
    written += buffer.size();
    buffer.reset();
  }

  @Override
  public void close() throws IOException {
    file.close();
  }
}
