package io.novakms.journal;

import io.novakms.disk.DiskFile;
import io.novakms.disk.Draft;
import io.novakms.store.Change;
import io.novakms.store.RecordsUnderSecret;
import io.novakms.store.StoreWalk;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Writes a whole journal from memory into one sealed segment, which releases all earlier ones. The
 * segment is a draft until {@link #commit}, so a crash leaves either the former journal or this
 * one. No existing file is written to. Not thread-safe.
 */
final class JournalCopy implements Closeable {
  /** Maximum size of one write and its sync, so that a large copy does not look like a stall. */
  private static final int CHUNK_BYTES = 1 << 22;

  private final Segment segment;
  private final Draft draft;
  private final ByteArrayOutputStream chunk = new ByteArrayOutputStream();
  private long written = SegmentHeader.BYTES;

  /** Begins the draft of segment {@code number}, in place of any earlier draft. */
  JournalCopy(SegmentFiles files, long number) throws IOException {
    files.deleteUnfinished();
    SegmentFiles.Unfinished begun = files.draftCopy(number);
    this.segment = begun.segment();
    this.draft = begun.draft();
  }

  /** Adds every record of {@code store}, which must accept no records meanwhile, and syncs them. */
  void addRecords(RecordsUnderSecret store) throws IOException {
    StoreWalk walk = store.walk();
    while (walk.hasNext()) {
      for (Change change : walk.next()) {
        add(FrameKind.ENTRY, EntryCodec.encode(change.app(), change.record()));
      }
    }
    // A store that was set aside looks empty.
    store.requireOpen();
    flush();
  }

  void addClaims(List<ClaimEntry> entries) throws IOException {
    for (ClaimEntry entry : entries) {
      add(FrameKind.ENTRY, EntryCodec.encode(entry));
    }
  }

  void addIncarnation(IncarnationMark mark) throws IOException {
    add(FrameKind.INCARNATION, mark.encoded());
  }

  /**
   * Ends the draft, and returns once it is on the disk.
   *
   * @param replacesOlderGenerations whether to add the completion mark of a rotation
   */
  void seal(boolean replacesOlderGenerations) throws IOException {
    if (replacesOlderGenerations) {
      add(FrameKind.REWRITTEN, new byte[0]);
    }
    add(FrameKind.RELEASED, ByteBuffer.allocate(Long.BYTES).putLong(segment.number() - 1).array());
    add(FrameKind.CLOSED, new byte[0]);
    chunk.writeBytes(new byte[Frame.MARK_BYTES]);
    flush();
  }

  /** Makes the sealed draft the journal. */
  void commit() throws IOException {
    draft.commit();
  }

  private void add(FrameKind kind, byte[] plaintext) throws IOException {
    chunk.writeBytes(segment.codec().single(kind, written + chunk.size(), plaintext));
    if (chunk.size() >= CHUNK_BYTES) {
      flush();
    }
  }

  private void flush() throws IOException {
    DiskFile file = draft.file();
    file.write(written, chunk.toByteArray(), 0, chunk.size());
    file.sync();
    written += chunk.size();
    chunk.reset();
  }

  /** Deletes a draft that was not committed, so that failed attempts take no space. */
  @Override
  public void close() throws IOException {
    draft.close();
  }
}
