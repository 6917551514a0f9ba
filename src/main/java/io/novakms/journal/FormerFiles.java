package io.novakms.journal;

import io.novakms.crypto.MasterSecret;
import io.novakms.diagnostics.LogContext;
import io.novakms.disk.Disk;
import io.novakms.journal.JournalException.Problem;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The segments that were set aside. No node reads them, and only an operator deletes them. */
final class FormerFiles {
  /** With this many journals set aside, a node sets no further one aside in order to heal. */
  static final int MAX_JOURNALS = 4;

  private static final System.Logger LOG = LogContext.logger("io.novakms.journal");
  private static final Pattern NAME = Pattern.compile("former-([0-9]+)-journal-.*\\.segment");

  private static final String DAMAGED = "-damaged";

  private FormerFiles() {}

  /** Records with an empty file that the segments set aside at {@code atMs} are damaged. */
  static void markDamaged(Disk disk, long atMs) throws IOException {
    String name = "former-" + atMs + DAMAGED;
    if (!disk.list().contains(name)) {
      disk.create(name, 0).close();
    }
  }

  /** Returns how many segments of damaged journals are still set aside. */
  static int countDamaged(Disk disk) throws IOException {
    Set<String> names = Set.copyOf(disk.list());
    return (int) times(names).filter(time -> names.contains("former-" + time + DAMAGED)).count();
  }

  /** Returns the time at which each segment among {@code names} was set aside. */
  private static Stream<String> times(Collection<String> names) {
    return names.stream().map(NAME::matcher).filter(Matcher::matches).map(name -> name.group(1));
  }

  /** Sets one file aside, and returns its new name. The directory must be synced afterwards. */
  static String rename(Disk disk, String name, long atMs) throws IOException {
    String former = "former-" + atMs + "-" + name;
    disk.rename(name, former);
    return former;
  }

  /**
   * Sets aside the closed journals of all generations of {@code secret}, except those of members.
   *
   * @throws JournalException as {@link Journal#open}; some files may have their new names then
   */
  static void setAside(JournalParts parts, MasterSecret secret) {
    List<String> files = new ArrayList<>(InheritedJournals.setAside(parts, parts.files(secret)));
    files.addAll(new OlderJournals(parts, secret).setAside());
    LOG.log(Level.WARNING, "set aside the journal in KMS_DATA_DIR: {0}", files);
  }

  /** Throws a {@link JournalException} if {@link #MAX_JOURNALS} journals are already set aside. */
  static void requireRoom(Disk disk) throws IOException {
    long journals = times(disk.list()).distinct().count();
    if (journals >= MAX_JOURNALS) {
      throw new JournalException(Problem.CROWDED, null, journals);
    }
  }
}
