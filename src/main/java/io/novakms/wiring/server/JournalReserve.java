package io.novakms.wiring.server;

import io.novakms.diagnostics.LogContext;
import java.io.File;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/**
 * Keeps the audit files from taking the space that the journal needs on a shared volume.
 *
 * <p>While less than the reserve is free, the audit files and the data directory together must not
 * grow: the oldest audit files make way for new events and for the journal. Another program that
 * fills the volume therefore can't make the node delete its whole log. Not thread-safe.
 */
final class JournalReserve {
  /** The journal needs this many spare segments before it cleans an old one. */
  static final int SEGMENTS = 4;

  private static final System.Logger LOG = LogContext.logger("io.novakms.node");

  /** Lets a node record its starts and stops without deleting a file each time. */
  private static final long TOLERATED_BYTES = 1 << 20;

  private final AuditFiles files;
  private final Path dataDirectory;
  private final long reserveBytes;
  private final ToLongFunction<Path> freeBytes;
  private OptionalLong ceiling = OptionalLong.empty();
  private int filesThatFit;

  JournalReserve(
      AuditFiles files, Path dataDirectory, long reserveBytes, ToLongFunction<Path> freeBytes) {
    this.files = files;
    this.dataDirectory = dataDirectory;
    this.reserveBytes = reserveBytes;
    this.freeBytes = freeBytes;
  }

  /**
   * Deletes old audit files if necessary, but never the newest.
   *
   * @throws IOException if further events would take the journal's space
   */
  void makeRoom() throws IOException {
    while (isShort()) {
      long used = usedBytes();
      ceiling = OptionalLong.of(ceiling.orElse(used + TOLERATED_BYTES));
      if (used <= ceiling.getAsLong()) {
        return;
      }
      List<Path> existing = files.existing();
      if (existing.size() <= 1) {
        throw new IOException(
            "the last " + (reserveBytes >> 20) + " MiB of the volume are reserved for the journal");
      }
      Path oldest = existing.get(existing.size() - 1);
      Files.delete(oldest);
      filesThatFit = existing.size();
      LOG.log(
          Level.WARNING,
          "deleted the oldest audit file, {0}, to leave space for the journal. Enlarge the volume,"
              + " or move AUDIT_LOG to another one",
          oldest);
    }
    ceiling = OptionalLong.empty();
  }

  /** Returns whether a file had to be deleted, and the files have not become more since. */
  boolean limitsFiles() {
    return files.existing().size() <= filesThatFit;
  }

  /** Both are short if they share a volume, even through different mounts. */
  private boolean isShort() {
    return freeBytes.applyAsLong(files.directory()) < reserveBytes
        && freeBytes.applyAsLong(dataDirectory) < reserveBytes;
  }

  private long usedBytes() {
    Stream<File> data = Stream.ofNullable(dataDirectory.toFile().listFiles()).flatMap(Stream::of);
    return Stream.concat(data, files.existing().stream().map(Path::toFile))
        .distinct()
        .mapToLong(File::length)
        .sum();
  }
}
