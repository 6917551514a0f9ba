package io.novakms.cluster;

import static org.junit.jupiter.api.Assumptions.abort;

import io.novakms.acceptance.Jdks;
import io.novakms.devnet.Directories;
import io.novakms.devnet.PayaraMicroSetup;
import io.novakms.testing.BuiltWar;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * What operators have of a release.
 *
 * @param name what it is called
 * @param war the application
 * @param files where its {@code docs} and its {@code server-config} are
 */
public record Release(String name, Path war, Path files) {
  /** The commit of release 2.0.0, from which a cluster upgrades to this one. */
  private static final String PREVIOUS = "f2d71c08";

  private static final Duration BUILD = Duration.ofMinutes(15);

  /** This one, as the build made it. */
  public static Release present() {
    return new Release("present", BuiltWar.path(), Path.of("").toAbsolutePath());
  }

  /**
   * Returns the previous release. The first call builds it, which takes a minute or more; it stays
   * in the user's cache directory. If that is not possible, the test is skipped.
   */
  public static Release previous() {
    String commit = PREVIOUS;
    Path cache = Directories.make(cache());
    Path log = cache.resolve(commit + ".log");
    if (!run(log, Path.of(""), "git", "cat-file", "-e", commit + "^{commit}")) {
      return abort("this clone has no commit " + commit + "; 'git fetch --unshallow' gets it");
    }
    Path directory = cache.resolve(commit);
    try (FileChannel channel =
            FileChannel.open(
                cache.resolve(commit + ".lock"),
                StandardOpenOption.CREATE,
                StandardOpenOption.WRITE);
        FileLock ours = channel.lock()) {
      if (ours.isValid() && !Files.exists(directory)) {
        build(commit, directory, log);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return new Release(commit, directory.resolve("nova-kms.war"), directory);
  }

  /** Returns its {@code nova-kms} command. */
  Path command() {
    return war.resolveSibling("bin/nova-kms").toAbsolutePath();
  }

  /** Returns the Payara Micro that it runs on. */
  Path server() {
    return PayaraMicroSetup.preparedJar(present().war());
  }

  private static Path cache() {
    String caches = System.getenv("XDG_CACHE_HOME");
    return (caches == null || caches.isEmpty()
            ? Path.of(System.getProperty("user.home"), ".cache")
            : Path.of(caches))
        .resolve("nova-kms-releases");
  }

  private static void build(String commit, Path directory, Path log) throws IOException {
    Path sources = directory.resolveSibling(commit + ".part");
    Path archive = sources.resolve("sources.tar");
    Directories.delete(sources);
    Directories.make(sources);
    boolean built =
        run(log, Path.of(""), "git", "archive", "--output=" + archive, commit)
            && run(log, sources, "tar", "-xf", archive.toString())
            && run(
                log,
                sources,
                "mvn",
                "-B",
                "-ntp",
                "-q",
                "package",
                "-Dmaven.test.skip=true",
                "-Dspotless.check.skip=true");
    if (!built) {
      abort("the release " + commit + " can't be built here; see " + log);
    }
    Path kept = directory.resolveSibling(commit + ".new");
    Directories.delete(kept);
    Directories.make(kept);
    Files.copy(sources.resolve("target").resolve("nova-kms.war"), kept.resolve("nova-kms.war"));
    for (String part : List.of("docs", "server-config")) {
      Directories.copy(sources.resolve(part), kept.resolve(part));
    }
    for (String part : List.of("bin", "lib", "classes")) {
      Directories.copy(sources.resolve("target").resolve(part), kept.resolve(part));
    }
    Files.move(kept, directory, StandardCopyOption.ATOMIC_MOVE);
    Directories.delete(sources);
  }

  /** Whether the program could be run, and ended well in time. */
  private static boolean run(Path log, Path directory, String... line) {
    ProcessBuilder builder =
        new ProcessBuilder(line)
            .directory(directory.toAbsolutePath().toFile())
            .redirectErrorStream(true)
            .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
    builder.environment().put("JAVA_HOME", Jdks.ofThisTest().toString());
    try {
      Process process = builder.start();
      if (!process.waitFor(BUILD.toSeconds(), TimeUnit.SECONDS)) {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly().waitFor();
      }
      return process.exitValue() == 0;
    } catch (IOException e) {
      // There is no such program.
      return false;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }

  /** The commands by which its manual has operators start Payara Micro. */
  String microCommands() {
    try {
      String manual = Files.readString(files.resolve("docs/guide/deploy.md"));
      String begin = "```bash\n";
      int from = manual.indexOf(begin, manual.indexOf("## Payara Micro")) + begin.length();
      return manual.substring(from, manual.indexOf("```", from));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
