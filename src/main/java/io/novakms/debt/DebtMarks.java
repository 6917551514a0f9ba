package io.novakms.debt;

import io.novakms.diagnostics.LogContext;
import io.novakms.disk.Disk;
import io.novakms.disk.SmallFile;
import io.novakms.journal.FoundJournals.Found;
import io.novakms.model.SecretHash;
import io.novakms.model.Wallet;
import io.novakms.trust.JournalNote;
import io.novakms.trust.Trust;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Marks the journals that are written in debt, so that they do not pass for the cluster's data
 * after a restart. A mark's name begins with {@code journal-}, so it moves with the journal's other
 * files. The file {@code started-empty} says the same to release 1.5.0. Only the tasks of one lane
 * may use it.
 */
final class DebtMarks {
  private static final System.Logger LOG = LogContext.logger("io.novakms.journal");
  private static final String STARTED_EMPTY = "started-empty";
  private static final int DIGITS = 16;
  private static final int MAX_FILE_BYTES = 256;
  private static final Pattern TEXT = Pattern.compile("1 (0x[0-9a-f]{64}) ([0-9]{1,18})\\s*");

  private final Disk disk;
  private final SecretHash origin;

  /** The state of the files on the disk; null while that is unknown. */
  private Optional<Long> stored;

  private boolean isFailing;

  DebtMarks(Disk disk, SecretHash origin) {
    this.disk = disk;
    this.origin = origin;
  }

  /** Returns those of the journals that were last written in debt. */
  Set<Found> among(List<Found> journals, Optional<JournalNote> note) throws IOException {
    stored = null;
    Set<Found> marked = new HashSet<>();
    long all = read(STARTED_EMPTY).orElse(Long.MAX_VALUE);
    for (Found journal : journals) {
      long own =
          read(name(journal.wallet()))
              .filter(from -> !hasEnded(from, journal.wallet(), note))
              .orElse(Long.MAX_VALUE);
      if (journal.position().incarnation() >= Math.min(all, own)) {
        marked.add(journal);
      }
    }
    return marked;
  }

  /** An earlier release that ends a debt leaves the mark, but notes a later position. */
  private static boolean hasEnded(long from, Wallet wallet, Optional<JournalNote> note) {
    return note.filter(known -> !known.isLost())
        .flatMap(JournalNote::reach)
        .filter(reach -> reach.wallet().equals(wallet) && reach.position().incarnation() >= from)
        .isPresent();
  }

  /** Makes the marks agree with {@code trust}. After a failure, the next call tries again. */
  void store(Trust trust) {
    Optional<Long> from = trust.markFrom();
    if (from.equals(stored) || from.isEmpty() && !trust.mayUnmark()) {
      return;
    }
    try {
      if (from.isPresent()) {
        mark(trust, from.get());
      } else {
        unmark();
      }
      stored = from;
      isFailing = false;
    } catch (IOException e) {
      LOG.log(
          isFailing ? Level.DEBUG : Level.WARNING,
          "can't record in KMS_DATA_DIR whether the journal lacks data; check the disk",
          e);
      isFailing = true;
    }
  }

  private void mark(Trust trust, long from) throws IOException {
    Wallet self = trust.subject().self();
    Map<Wallet, Long> marks = new TreeMap<>(Map.of(self, from));
    for (Found journal : trust.directory().orElseThrow().marked()) {
      marks.merge(journal.wallet(), journal.position().incarnation(), Math::min);
    }
    for (Map.Entry<Wallet, Long> mark : marks.entrySet()) {
      String name = name(mark.getKey());
      // The mark of an unread journal must stay, although that journal is not listed.
      if (!trust.hasUnreadJournal() || read(name).isEmpty()) {
        write(name, mark.getValue());
      }
    }
    if (trust.isEmptyStart() && !trust.hasUnreadJournal()) {
      write(STARTED_EMPTY, marks.get(self));
    }
  }

  private void unmark() throws IOException {
    for (String name : disk.list()) {
      if (name.endsWith(suffix()) || name.equals(STARTED_EMPTY) && read(name).isPresent()) {
        new SmallFile(disk, name).delete();
      }
    }
  }

  /** Returns the first incarnation that a mark applies to. A damaged mark applies to all. */
  private Optional<Long> read(String name) throws IOException {
    Optional<byte[]> content = new SmallFile(disk, name).read(MAX_FILE_BYTES);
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

  private void write(String name, long from) throws IOException {
    if (!read(name).equals(Optional.of(from))) {
      String line = "1 " + origin + " " + from + "\n";
      new SmallFile(disk, name).write(line.getBytes(StandardCharsets.US_ASCII));
    }
  }

  private String name(Wallet wallet) {
    return "journal-" + wallet.address().substring(2, 2 + DIGITS) + suffix();
  }

  private String suffix() {
    return "-" + origin.hex().substring(0, DIGITS) + ".debt";
  }
}
