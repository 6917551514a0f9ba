package io.novakms.journal;

import io.novakms.disk.DiskAccessException;
import io.novakms.disk.DiskFullException;
import io.novakms.model.KmsException;
import java.io.IOException;

/**
 * The journal did not take a record, or could not be opened. Nothing has changed then. It is a
 * {@link KmsException}, so that a write that meets one is answered 507 or 503; the message says
 * what is wrong and what to do, and carries no text of a foreign exception, which is the cause.
 */
public final class JournalException extends KmsException {
  private static final long serialVersionUID = 1L;

  /** What is wrong. */
  public enum Problem {
    /** The disk has no room for another segment. Ends by itself once there is some. */
    FULL(Kind.STORAGE_FULL, "the disk of this node's journal is full: free some space on it"),
    /** The disk fails to make another segment. Ends by itself once it does not. */
    NO_SEGMENT(Kind.UNAVAILABLE, "this node's journal cannot create a new file: check the disk"),
    /** Writes come faster than the disk takes them. Ends by itself. */
    BUSY(Kind.UNAVAILABLE, "this node's disk is slower than the writes to it: try again"),
    /** An operation on the disk hangs. Ends by itself once that operation does. */
    STALLED(Kind.UNAVAILABLE, "this node's disk does not respond: %s. Ask another node"),
    /** The record is longer than a segment. */
    TOO_LARGE(Kind.TOO_LARGE, "a record must take at most %s bytes in the journal"),
    /** A write or a sync failed; the journal takes nothing more, and is replaced. */
    FAILED(
        Kind.UNAVAILABLE,
        "the disk of this node's journal failed to write. Check the volume. Once it works, the"
            + " node writes a new journal by itself"),
    /** Another program removed or replaced its files; it takes nothing more, and is replaced. */
    REPLACED(
        Kind.UNAVAILABLE,
        "files of this node's journal were removed from KMS_DATA_DIR, or replaced, while it ran. It"
            + " refuses writes until it has written the journal anew from memory. Do not restart it"
            + " before that, and find out what changed the directory"),
    /** A running node found damage; the journal takes nothing more, and is replaced. */
    DECAYED(
        Kind.UNAVAILABLE,
        "this node's journal is damaged (%s). It refuses writes until it has written the journal"
            + " anew from memory. Do not restart it before that, and check the disk"),
    /** Too many journals are set aside. Ends by itself once there are fewer. */
    CROWDED(
        Kind.UNAVAILABLE,
        "this node must set its journal aside, but KMS_DATA_DIR already has %s such journals:"
            + " check the disk, and move the files named former-* elsewhere"),
    /** The journal was closed. */
    CLOSED(Kind.UNAVAILABLE, "this node's journal was closed"),
    /** What is on the disk is not what was written. */
    DAMAGED(
        Kind.UNAVAILABLE,
        "this node's journal is damaged (%s). Start the other members, or put back any missing"
            + " file and restart the node. See 'A damaged journal' in docs/guide/recover.md"),
    /** A later release wrote it. */
    LATER(
        Kind.UNAVAILABLE,
        "this node's journal was written by a later release (%s): start that one again."
            + " Or move the files away, keep them, and restart the node: it gets the data "
            + "from the other members"),
    /** Its records do not fit the heap. */
    HEAP(
        Kind.UNAVAILABLE,
        "this node's journal has up to %s MiB of records, which do not fit its heap of %s MiB:"
            + " restart the node with a heap of %sm (--heap, or -Xmx)"),
    /** Another process has it open. */
    LOCKED(
        Kind.UNAVAILABLE,
        "this node's journal is open in another process: stop that one, or give this node a"
            + " directory of its own"),
    /** The process may not use the directory, or a file in it. Ends by itself once it may. */
    FORBIDDEN(Kind.UNAVAILABLE, "this node may not use the directory of its journal: %s"),
    /** The disk could not be read. */
    UNREADABLE(
        Kind.UNAVAILABLE,
        "this node's journal could not be read or repaired, because its disk failed. Check the"
            + " volume. The node tries again by itself. If a file stays unreadable, see"
            + " 'A damaged journal' in docs/guide/recover.md");

    private final Kind kind;
    private final String message;

    Problem(Kind kind, String message) {
      this.kind = kind;
      this.message = message;
    }
  }

  private final Problem problem;

  /**
   * Says what is wrong.
   *
   * @param cause may be null
   * @param details what the message of the problem leaves open
   */
  JournalException(Problem problem, Throwable cause, Object... details) {
    super(problem.kind, problem.message.formatted(details), cause);
    this.problem = problem;
  }

  /** What a journal that could not be opened says of {@code cause}. */
  static JournalException of(IOException cause) {
    Problem problem =
        switch (cause) {
          case LaterFormatException _ -> Problem.LATER;
          case DamagedException _ -> Problem.DAMAGED;
          case DiskAccessException _ -> Problem.FORBIDDEN;
          case DiskFullException _ -> Problem.FULL;
          default -> Problem.UNREADABLE;
        };
    return new JournalException(problem, cause, cause.getMessage());
  }

  /** What is wrong. */
  public Problem problem() {
    return problem;
  }
}
