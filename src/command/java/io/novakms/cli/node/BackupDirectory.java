package io.novakms.cli.node;

import io.novakms.cli.CommandException;
import io.novakms.cli.Output;
import io.novakms.disk.DiskFault;
import io.novakms.disk.Presence;
import io.novakms.journal.BackupNames;
import io.novakms.journal.SavedBackup;
import io.novakms.model.SecretHash;
import io.novakms.tool.ToolException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** A directory of downloaded backups. */
record BackupDirectory(Path path) {
  /**
   * Deletes the backups that {@code latest} makes surplus by their number or their age, and returns
   * their names. Age deletes only what a limit of one backup would, so it has the same safeguards.
   */
  List<String> prune(Download latest, int keep, Optional<Duration> maxAge, Output output) {
    try {
      List<String> names = names(LinkOption.NOFOLLOW_LINKS);
      List<String> tooMany = surplus(names, latest, keep);
      List<String> tooOld =
          maxAge
              .map(age -> BackupNames.olderThan(age, names, latest.name(), Instant.now()))
              .orElse(List.of());
      List<String> surplus =
          surplus(names, latest, 1).stream()
              .filter(name -> tooMany.contains(name) || tooOld.contains(name))
              .toList();
      for (String name : tooOld) {
        if (!surplus.contains(name)) {
          output.progress("Warning: " + name + " is too old, but stays: " + whyKept(latest));
        }
      }
      for (String name : surplus) {
        Files.deleteIfExists(path.resolve(name));
      }
      return surplus;
    } catch (IOException e) {
      throw CommandException.refused(
          (latest.name() + " is saved, but older backups cannot be deleted. Check the permissions")
              + (" of " + path));
    }
  }

  private List<String> surplus(List<String> names, Download latest, int keep) {
    return BackupNames.surplus(names, latest.name(), latest.generations(), keep, this::isEmpty);
  }

  private String whyKept(Download latest) {
    return isEmpty(latest.name())
        ? "the new backup is empty."
        : "it belongs to another master secret.";
  }

  /**
   * Returns the newest complete backup, and tells the user which one that is. The files' headers
   * decide, because names and file times change when people copy files. An empty backup is the last
   * choice, because a cluster that has lost its data may have made it.
   *
   * @param secret the cluster's master secret, whose backups come before those of other secrets
   * @throws ToolException if there is none, or a file can't be read
   */
  Path newestComplete(Optional<SecretHash> secret, Output output) {
    List<Candidate> all = candidates(output);
    Candidate chosen =
        all.stream()
            .filter(Candidate::isComplete)
            .max(
                Comparator.comparing((Candidate file) -> !isEmpty(file.name()))
                    .thenComparing(file -> secret.equals(Optional.of(file.header().secret())))
                    .thenComparing(Candidate::madeAt))
            .orElseThrow(
                () ->
                    new ToolException(
                        (path + " has no *.backup file that is marked as complete. To use another")
                            + " backup, name its file with --upload"));
    all.stream()
        .filter(file -> file.madeAt().isAfter(chosen.madeAt()))
        .forEach(file -> output.progress("Skipping " + file.name() + ": " + whySkipped(file)));
    Path file = path.resolve(chosen.name());
    output.progress("Using " + file + ", which was made at " + chosen.madeAt() + ".");
    return file;
  }

  private String whySkipped(Candidate file) {
    if (!file.isComplete()) {
      return "it is incomplete.";
    }
    return isEmpty(file.name()) ? "it is empty." : "it belongs to another master secret.";
  }

  private List<Candidate> candidates(Output output) {
    try {
      return names().stream()
          .filter(name -> name.endsWith(".backup"))
          .flatMap(name -> candidate(name, output).stream())
          .toList();
    } catch (IOException e) {
      throw new ToolException(path + " cannot be read. Check its permissions");
    }
  }

  private Optional<Candidate> candidate(String name, Output output) {
    try (InputStream file = Files.newInputStream(path.resolve(name))) {
      Optional<SavedBackup> header = SavedBackup.read(file);
      if (header.isEmpty()) {
        output.progress("Skipping " + name + ": it is damaged, or from a release before 1.4.0.");
      }
      return header.map(found -> new Candidate(name, found));
    } catch (IOException e) {
      throw new ToolException(
          path.resolve(name)
              + " cannot be read, and may be the newest backup. Check its permissions");
    }
  }

  private List<String> names(LinkOption... links) throws IOException {
    try (Stream<Path> files = Files.list(path)) {
      return files
          .filter(file -> Presence.mayBeFile(file, links))
          .map(file -> file.getFileName().toString())
          .sorted()
          .toList();
    }
  }

  private boolean isEmpty(String name) {
    Path file = path.resolve(name);
    try {
      return SavedBackup.isEmpty(Presence.of(file).map(BasicFileAttributes::size).orElse(0L));
    } catch (IOException e) {
      throw new ToolException(
          file + " cannot be examined (" + DiskFault.reason(e) + "). Check the disk");
    }
  }

  private record Candidate(String name, SavedBackup header) {
    boolean isComplete() {
      return header.label().isComplete();
    }

    Instant madeAt() {
      return header.label().begunAt();
    }
  }
}
