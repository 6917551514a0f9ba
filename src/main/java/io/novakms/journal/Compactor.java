package io.novakms.journal;

import io.novakms.store.Change;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Cleans segments, the oldest one first: what counts in it is appended again, and then the segment
 * goes. So a deletion is never gone before what it deleted. The release of the segment is appended
 * behind the copies, and behind all that replaced the rest, so that once it is on the disk, all of
 * these are.
 */
final class Compactor {
  /** A segment that is merely old may have to be copied in full, so it is read more slowly. */
  private static final int AGED_SLOWDOWN = 4;

  private final SegmentFiles files;
  private final JournalWriter writer;
  private final ClaimLog claims;
  private final ReentrantLock lock = new ReentrantLock();

  // All but the problem guarded by the lock.
  private final Set<ClaimEntry.Name> carried = new HashSet<>();
  private Segment segment;
  private FrameReader reader;
  private long offset;
  private int slowdown;
  private CompletableFuture<Void> releasing;
  private volatile long releasingNumber;
  private volatile JournalException problem;

  Compactor(SegmentFiles files, JournalWriter writer, ClaimLog claims) {
    this.files = files;
    this.writer = writer;
    this.claims = claims;
  }

  /** Returns the number of the last segment that it has begun to release; 0 if there is none. */
  long releasing() {
    return releasingNumber;
  }

  /** Why nothing is cleaned any more; empty where that goes on. */
  Optional<JournalException> problem() {
    return Optional.ofNullable(problem);
  }

  /** Cleans until {@code maxBytes} were read, or there is nothing more to do now. */
  void step(CurrentRecords current, long maxBytes, long maxAgeMs) {
    if (problem != null || !lock.tryLock()) {
      return;
    }
    try {
      long left = maxBytes;
      while (left > 0 && finishRelease() && hasSegment(current, maxAgeMs)) {
        left -= slowdown * next(current);
      }
    } catch (JournalException e) {
      // There is no room now, or the journal takes nothing any more. The segment stays.
    } catch (IOException e) {
      problem = JournalException.of(e);
    } finally {
      lock.unlock();
    }
  }

  /** Deletes the segment whose release is on the disk; false while that is under way. */
  private boolean finishRelease() throws IOException {
    if (releasing == null) {
      return true;
    }
    if (!releasing.isDone() || releasing.isCompletedExceptionally()) {
      return false;
    }
    files.delete(releasingNumber);
    releasing = null;
    try {
      files.sync();
    } catch (IOException e) {
      writer.fail(e);
      throw e;
    }
    writer.released(releasingNumber);
    return true;
  }

  private boolean hasSegment(CurrentRecords current, long maxAgeMs) throws IOException {
    if (segment == null) {
      long wasteful = writer.toClean(current.journalBytes() + claims.bytes());
      long number = wasteful != 0 ? wasteful : writer.retireAged(maxAgeMs);
      if (number == 0) {
        return false;
      }
      slowdown = wasteful != 0 ? 1 : AGED_SLOWDOWN;
      segment = files.open(number);
      reader = new FrameReader(segment.file(), segment.codec(), segment.file().size());
      offset = SegmentHeader.BYTES;
    }
    return true;
  }

  /** Looks at the next frame, and says how long it is. */
  private long next(CurrentRecords current) throws IOException {
    Frame frame = reader.at(offset);
    if (frame == null) {
      throw new DamagedException(segment.name(), offset, "a record is damaged");
    }
    // Only opening a frame authenticates its kind. A forged kind would drop records unnoticed.
    byte[] plaintext = segment.codec().open(frame);
    if (frame.kind().endsSegment()) {
      release();
    } else if (frame.kind() == FrameKind.ENTRY) {
      keepIfCurrent(frame, plaintext, current);
    } else if (frame.kind() == FrameKind.INCARNATION) {
      writer.keepIncarnation(segment.number());
    } else if (frame.kind() == FrameKind.REWRITTEN) {
      writer.append(FrameKind.REWRITTEN, plaintext, true);
    }
    offset = frame.end();
    return frame.end() - frame.offset();
  }

  private void keepIfCurrent(Frame frame, byte[] plaintext, CurrentRecords current)
      throws IOException {
    EntryCodec.Content content = segment.codec().decode(frame, plaintext, EntryCodec::decodeAny);
    Runnable copy = () -> writer.append(FrameKind.ENTRY, plaintext, true);
    // An entry that forgets a record is not copied: that record is in this segment, or gone.
    content.deliverTo(
        new JournalReader() {
          @Override
          public void stored(Change change) {
            current.ifCurrent(change.app(), change.record(), copy);
          }

          @Override
          public void claimed(ClaimEntry entry) {
            if (!carried.contains(entry.name()) && claims.carry(entry)) {
              carried.add(entry.name());
            }
          }
        });
  }

  private void release() throws IOException {
    byte[] number = ByteBuffer.allocate(Long.BYTES).putLong(segment.number()).array();
    releasing = writer.append(FrameKind.RELEASED, number, true);
    releasingNumber = segment.number();
    closeSegment();
  }

  /** Lets go of what it reads. */
  void stop() {
    lock.lock();
    try {
      // It was only read.
      JournalWriter.closeQuietly(this::closeSegment);
    } finally {
      lock.unlock();
    }
  }

  private void closeSegment() throws IOException {
    Segment read = segment;
    segment = null;
    carried.clear();
    if (read != null) {
      read.close();
    }
  }
}
