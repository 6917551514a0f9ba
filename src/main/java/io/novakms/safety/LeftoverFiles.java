package io.novakms.safety;

import io.novakms.journal.BackupNames;
import io.novakms.journal.JournalIdentity;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds the files in a data directory that keep deleted values, and therefore erased keys. */
public final class LeftoverFiles {
  /** The first group is what the names of one journal's segments have in common. */
  private static final Pattern SEGMENT =
      Pattern.compile("(.*journal-[0-9a-f]{16}-[0-9a-f]{16}-)[0-9]+\\.segment(?:\\.new)?(.*)");

  private static final Pattern FORMER = Pattern.compile("former-([0-9]{1,15})-.*");
  private static final String BACKUPS = "*.backup*";

  private LeftoverFiles() {}

  /**
   * Reports each journal that no node compacts, and lists the backups for a person to judge.
   *
   * @param inUse the members' current journals; empty if the node may still need any journal
   */
  public static void check(
      Path directory, List<JournalIdentity> inUse, Instant now, Inspection found) {
    SortedMap<String, Instant> groups;
    try {
      groups = oldestByPattern(directory);
    } catch (IOException | UncheckedIOException e) {
      found.skip("Old journals and backups in " + directory + ", which the node can't list.");
      return;
    }
    inUse.forEach(journal -> groups.remove(journal.filePrefix() + "*.segment"));
    for (Map.Entry<String, Instant> group : groups.entrySet()) {
      String files = group.getKey() + " in " + directory + " (" + age(group.getValue(), now) + ")";
      if (group.getKey().equals(BACKUPS)) {
        found.skip("That no erased key outlives its deadline in " + files + ".");
      } else if (inUse.isEmpty() && group.getKey().startsWith("journal-")) {
        found.skip("Whether the node needs " + files + ". Check again once it has all its data.");
      } else {
        found.warn(
            "leftover_journal",
            "The node no longer uses " + files + ".",
            "These files keep values that were deleted since, including erased keys.",
            "Delete them once you know that no app is missing a value. See docs/guide/recover.md.");
      }
    }
  }

  private static SortedMap<String, Instant> oldestByPattern(Path directory) throws IOException {
    SortedMap<String, Instant> groups = new TreeMap<>();
    try (Stream<Path> files = Files.list(directory)) {
      for (Path file : files.toList()) {
        String name = file.getFileName().toString();
        Matcher segment = SEGMENT.matcher(name);
        if (segment.matches() || name.contains(".backup")) {
          String pattern = segment.matches() ? segment.replaceFirst("$1*.segment$2") : BACKUPS;
          timeOf(file)
              .ifPresent(time -> groups.merge(pattern, time, (a, b) -> a.isBefore(b) ? a : b));
        }
      }
    }
    return groups;
  }

  /** Prefers the time in the name, because copying a directory resets its files' times. */
  private static Optional<Instant> timeOf(Path file) throws IOException {
    String name = file.getFileName().toString();
    Matcher former = FORMER.matcher(name);
    if (former.matches()) {
      return Optional.of(Instant.ofEpochMilli(Long.parseLong(former.group(1))));
    }
    try {
      return Optional.of(
          BackupNames.timeOf(name).orElse(Files.getLastModifiedTime(file).toInstant()));
    } catch (NoSuchFileException e) {
      // A compaction deleted it after it was listed.
      return Optional.empty();
    }
  }

  private static String age(Instant time, Instant now) {
    Duration age = time.isAfter(now) ? Duration.ZERO : Duration.between(time, now);
    return age.toDays() < 2 ? age.toHours() + " h old" : age.toDays() + " days old";
  }
}
