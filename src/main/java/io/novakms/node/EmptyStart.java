package io.novakms.node;

import io.novakms.diagnostics.LogContext;
import io.novakms.journal.Disk;
import io.novakms.journal.JournalPosition;
import io.novakms.journal.SmallFile;
import io.novakms.model.SecretHash;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Tracks whether a node's store began empty after the chain had named the master secret, and has
 * not received the cluster's data since. Such a store proves nothing about what apps have stored.
 *
 * <p>A journal that is begun in that state must not pass for the cluster's data after a restart, so
 * a file in the data directory marks it. Not thread-safe.
 */
final class EmptyStart {
  private static final System.Logger LOG = LogContext.logger("io.novakms.journal");
  private static final String FILE = "started-empty";
  private static final int MAX_FILE_BYTES = 256;
  private static final Pattern TEXT = Pattern.compile("1 (0x[0-9a-f]{64}) ([0-9]{1,18})\\s*");

  private final Optional<SmallFile> file;

  /** The origins of the secrets whose data this process has had. */
  private final Set<SecretHash> filled = new HashSet<>();

  private boolean isMarked;

  EmptyStart(Optional<Disk> disk) {
    this.file = disk.map(found -> new SmallFile(found, FILE));
  }

  /** Returns whether the store still lacks the data of the secret with this origin. */
  boolean isPending(SecretHash origin) {
    return !filled.contains(origin);
  }

  /** Records that the store has the cluster's data, or may do without it. */
  void end(SecretHash origin) {
    filled.add(origin);
    if (isMarked) {
      try {
        file.orElseThrow().delete();
        isMarked = false;
      } catch (IOException e) {
        LOG.log(Level.WARNING, "can't delete " + FILE + " in KMS_DATA_DIR", e);
      }
    }
  }

  /**
   * Ends the state if the directory has a journal that was not begun in it, and otherwise marks the
   * directory.
   *
   * @param incarnation the lowest incarnation that this process can write to the journal
   */
  void found(
      SecretHash origin, Optional<JournalPosition> position, boolean hasOthers, long incarnation) {
    try {
      Optional<Long> since = markedSince(origin);
      isMarked = since.isPresent();
      boolean hasData =
          isMarked
              ? position.filter(found -> found.incarnation() < since.get()).isPresent()
              : position.isPresent() || hasOthers;
      if (hasData || !isPending(origin)) {
        end(origin);
      } else if (!isMarked) {
        isMarked = true;
        file.orElseThrow()
            .write(("1 " + origin + " " + incarnation + "\n").getBytes(StandardCharsets.US_ASCII));
      }
    } catch (IOException e) {
      LOG.log(Level.WARNING, "can't read or write " + FILE + " in KMS_DATA_DIR", e);
    }
  }

  /** Returns the first incarnation that the mark applies to. A damaged mark applies to all. */
  private Optional<Long> markedSince(SecretHash origin) throws IOException {
    Optional<byte[]> content = file.orElseThrow().read(MAX_FILE_BYTES);
    if (content.isEmpty()) {
      return Optional.empty();
    }
    Matcher words = TEXT.matcher(new String(content.get(), StandardCharsets.US_ASCII));
    if (!words.matches()) {
      return Optional.of(0L);
    }
    return words.group(1).equals(origin.toString())
        ? Optional.of(Long.parseLong(words.group(2)))
        : Optional.empty();
  }
}
