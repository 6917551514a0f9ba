package io.novakms.secret;

import io.novakms.crypto.MasterSecret;
import io.novakms.disk.FileLane;
import io.novakms.model.SecretHash;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The master secrets that the names of the files in a data directory show.
 *
 * @param prefixes the first hex digits of each secret's hash, sorted
 */
public record SecretTraces(List<String> prefixes) {
  /** A directory that shows no secret. */
  static final SecretTraces NONE = new SecretTraces(List.of());

  private static final Pattern JOURNAL =
      Pattern.compile("journal-[0-9a-f]{16}-([0-9a-f]{16})-[0-9]+\\.segment");
  private static final List<Pattern> ALL =
      List.of(
          JOURNAL,
          Pattern.compile("former-[0-9]+-" + JOURNAL.pattern()),
          Pattern.compile("custody-([0-9a-f]{16})\\.json"),
          Pattern.compile("backup-.*-([0-9a-f]{8,64})\\.backup"));

  /** Copies the list. */
  public SecretTraces {
    prefixes = List.copyOf(prefixes);
  }

  /** Returns the secrets of all journals, custody files and backups in the data directory. */
  static SecretTraces on(FileLane lane) throws IOException {
    return matching(ALL, lane);
  }

  /** Returns the secrets of the journals that have not been set aside. */
  public static SecretTraces ofJournals(FileLane lane) throws IOException {
    return matching(List.of(JOURNAL), lane);
  }

  private static SecretTraces matching(List<Pattern> names, FileLane lane) throws IOException {
    return new SecretTraces(
        lane.call(lane.directory()::list).stream()
            .flatMap(file -> names.stream().map(name -> name.matcher(file)))
            .filter(Matcher::matches)
            .map(name -> name.group(1))
            .distinct()
            .sorted()
            .toList());
  }

  /** Returns whether the secret with this hash is among them. */
  public boolean include(SecretHash hash) {
    return prefixes.stream().anyMatch(hash.hex()::startsWith);
  }

  /** Returns whether any generation of {@code secret} is among them. */
  boolean includeAnyGenerationOf(MasterSecret secret) {
    return secret.hashes().stream().anyMatch(this::include);
  }

  /** Returns the beginning of one of the hashes, for messages; empty if there is none. */
  Optional<String> example() {
    return prefixes.stream().findFirst().map(prefix -> "0x" + prefix + "...");
  }
}
