package io.novakms.wiring.server;

import io.novakms.audit.AuditOutput.Position;
import io.novakms.audit.Predecessor;
import io.novakms.model.Wallet;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The line in {@code KEYSTORE.run}, which names a node's latest run.
 *
 * @param wallet the node's wallet, because a key store can be copied into another node's directory
 * @param run the run's id, or {@code none} before the first
 * @param seq the number of an event that the run has reached
 * @param state {@code stopped}, or else the id of the machine's boot in which the run began
 */
public record RunNote(String wallet, String run, long seq, String state) {
  static final String STOPPED = "stopped";

  private static final String NO_RUN = "none";
  private static final String UNKNOWN_BOOT = "unknown";

  /** All notes have one length, so that a full disk still lets one overwrite another. */
  private static final int LENGTH = 192;

  private static final Pattern LINE =
      Pattern.compile("1 (0x[0-9a-f]{40}) (none|[0-9a-f]{1,64}) (\\d{1,18}) ([\\w-]+)\\s*");

  /** Returns the note of a wallet that has just been created. */
  public static RunNote beforeFirstRun(Wallet wallet) {
    return new RunNote(wallet.address(), NO_RUN, 0, STOPPED);
  }

  /** Returns the path of the note that belongs to {@code keystore}. */
  public static Path beside(Path keystore) {
    return keystore.resolveSibling(keystore.getFileName() + ".run");
  }

  /** Reads a note. A missing, unreadable or damaged one proves nothing, and gives no result. */
  public static Optional<RunNote> read(Path file) {
    try (InputStream in = Files.newInputStream(file)) {
      return Optional.of(LINE.matcher(new String(in.readNBytes(LENGTH), StandardCharsets.US_ASCII)))
          .filter(Matcher::matches)
          .map(
              line ->
                  new RunNote(
                      line.group(1), line.group(2), Long.parseLong(line.group(3)), line.group(4)));
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  /** Returns the id of this machine's present boot. Only Linux has one. */
  public static String currentBoot() {
    try {
      return Files.readString(Path.of("/proc/sys/kernel/random/boot_id")).strip();
    } catch (IOException e) {
      return UNKNOWN_BOOT;
    }
  }

  /** Returns the content of the file. */
  public byte[] bytes() {
    String line = "1 " + wallet + " " + run + " " + seq + " " + state;
    return (line + " ".repeat(LENGTH - 1 - line.length()) + "\n")
        .getBytes(StandardCharsets.US_ASCII);
  }

  /**
   * Returns how far the noted run has come.
   *
   * <p>Every answered request is either in the files or counted in the note. Without a stop, the
   * higher of both numbers is therefore the run's end, if the newest file is still there and the
   * machine has kept its unsynced writes.
   *
   * @param auditLog {@code AUDIT_LOG}
   * @param boot the {@link #currentBoot}
   */
  public Predecessor judge(Optional<Path> auditLog, String boot) {
    Optional<AuditFiles> files = auditLog.map(AuditFiles::new);
    Optional<Position> inFiles = files.flatMap(AuditFiles::lastEvent);
    if (run.equals(NO_RUN)) {
      return inFiles.isEmpty() ? Predecessor.NONE : Predecessor.notNoted(inFiles);
    }
    if (inFiles.filter(last -> !last.run().equals(run)).isPresent()) {
      // Either the noted run wrote no files, or an older release has run since.
      return at(seq, Predecessor.End.UNKNOWN);
    }
    long highest = Math.max(seq, inFiles.map(Position::seq).orElse(0L));
    if (state.equals(STOPPED)) {
      return at(highest, Predecessor.End.STOPPED);
    }
    boolean isSameBoot = state.equals(boot) && !boot.equals(UNKNOWN_BOOT);
    boolean hasEnd = files.filter(AuditFiles::hasEventInCurrentFile).isPresent();
    return at(highest, isSameBoot && hasEnd ? Predecessor.End.KILLED : Predecessor.End.UNKNOWN);
  }

  private Predecessor at(long highest, Predecessor.End end) {
    return new Predecessor(Optional.of(new Position(run, highest)), end);
  }
}
