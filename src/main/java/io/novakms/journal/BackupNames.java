package io.novakms.journal;

import io.novakms.crypto.MasterSecret;
import io.novakms.model.SecretHash;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Names backups, and chooses those that may be deleted, on a node's disk and among downloads. A
 * name holds the time and ends with the first digits of the master secret's hash, by which every
 * release recognizes the traces of a secret on its disk.
 */
public final class BackupNames {
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("yyyyMMdd-HHmmss-SSS", Locale.ROOT).withZone(ZoneOffset.UTC);
  private static final int SECRET_DIGITS = 8;
  private static final String INCOMPLETE = "-incomplete";
  private static final Pattern GENERATED =
      Pattern.compile(
          "backup-(?<time>\\d{8}-\\d{6}-\\d{3})(?:-incomplete)?-(?<secret>[0-9a-f]{8})\\.backup");

  private BackupNames() {}

  /** Returns the name of a backup that is written at {@code time}. */
  static String of(BackupSource source, Instant time) {
    return "backup-"
        + TIME.format(time)
        + (source.isComplete() ? "" : INCOMPLETE)
        + ("-" + digits(source.secret().hash()) + ".backup");
  }

  /** Returns whether a node could have chosen {@code name}. Such a name has no directory. */
  public static boolean isGenerated(String name) {
    return GENERATED.matcher(name).matches();
  }

  /** Returns the digits by which names refer to each generation of {@code secret}. */
  public static List<String> generations(MasterSecret secret) {
    return secret.hashes().stream().map(BackupNames::digits).toList();
  }

  /**
   * Returns the backups that are older than the {@code keep} newest complete ones. Incomplete
   * backups do not count, so a series of them displaces no complete one. Likewise, an empty backup
   * displaces only empty ones, because the cluster may have lost its data. Files with other names
   * and backups of other master secrets are never returned.
   *
   * @param names the files of a directory
   * @param latest the complete backup that was just saved. It counts as the newest, even if a clock
   *     was wrong
   * @param generations the result of {@link #generations} for the cluster's secret
   * @param keep at least 1
   * @param isEmpty whether the backup with a name is known to have no records
   */
  public static List<String> surplus(
      Collection<String> names,
      String latest,
      Collection<String> generations,
      int keep,
      Predicate<String> isEmpty) {
    List<String> surplus = new ArrayList<>();
    boolean latestHasRecords = !isEmpty.test(latest);
    int kept = 1;
    int keptWithRecords = 1;
    for (String name : names.stream().sorted(Comparator.reverseOrder()).toList()) {
      Matcher parts = GENERATED.matcher(name);
      if (name.equals(latest) || !parts.matches() || !generations.contains(parts.group("secret"))) {
        continue;
      }
      boolean hasRecords = !isEmpty.test(name);
      if (hasRecords ? latestHasRecords && keptWithRecords >= keep : kept >= keep) {
        surplus.add(name);
      } else if (!name.contains(INCOMPLETE)) {
        kept++;
        keptWithRecords += hasRecords ? 1 : 0;
      }
    }
    return surplus;
  }

  /**
   * Returns the backups, of any cluster, whose names show that they are older than {@code maxAge}.
   * The age counts up to the earlier of {@code now} and the time of {@code latest}, so that one
   * clock that is ahead does not make every backup old.
   */
  public static List<String> olderThan(
      Duration maxAge, Collection<String> names, String latest, Instant now) {
    Instant limit = timeOf(latest).filter(now::isAfter).orElse(now).minus(maxAge);
    return names.stream().filter(name -> timeOf(name).filter(limit::isAfter).isPresent()).toList();
  }

  /** Returns the time in a name that a node chose; empty for any other name. */
  public static Optional<Instant> timeOf(String name) {
    try {
      return Optional.of(GENERATED.matcher(name))
          .filter(Matcher::matches)
          .map(parts -> TIME.parse(parts.group("time"), Instant::from));
    } catch (DateTimeParseException e) {
      return Optional.empty();
    }
  }

  private static String digits(SecretHash hash) {
    return hash.hex().substring(0, SECRET_DIGITS);
  }
}
