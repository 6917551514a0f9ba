package io.novakms.cluster;

import static org.junit.jupiter.api.Assumptions.abort;

import io.novakms.acceptance.Jdks;
import io.novakms.acceptance.MicroJars;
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
  /** The commit of release 1.1.0. */
  static final String V1_1_0 = "8e86855d";

  /** The commit of release 1.2.0. */
  static final String V1_2_0 = "d20d80a5";

  /** The commit of release 1.3.0. */
  static final String V1_3_0 = "b31d0b70";

  /** The commit of release 1.4.0. */
  static final String V1_4_0 = "bb79c88f";

  /** The commit of release 1.5.0. */
  static final String V1_5_0 = "1bfa20cb";

  /** The commit of release 1.6.0. */
  static final String V1_6_0 = "fa96d65a";

  /** The commit of release 1.7.0. */
  static final String V1_7_0 = "87815307";

  /** The commit of release 1.8.0. */
  static final String V1_8_0 = "c6a0a5c7";

  /** The commit of release 1.9.0. */
  public static final String V1_9_0 = "07ac12df";

  /** The commit of release 1.10.0. */
  public static final String V1_10_0 = "3ace0967";

  /** The commit of release 1.11.0. */
  public static final String V1_11_0 = "096bd0e0";

  private static final Duration BUILD = Duration.ofMinutes(15);

  /** This one, as the build made it. */
  public static Release present() {
    return new Release("present", BuiltWar.path(), Path.of("").toAbsolutePath());
  }

  /**
   * A former one. The first call builds it, which takes a minute or more; it stays in the user's
   * cache directory. Where that is not possible, the test is skipped.
   *
   * @param commit in the history of this clone
   */
  public static Release of(String commit) {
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

  /** Returns its {@code nova-kms} command, which releases before 1.1.0 lack. */
  Path command() {
    return war.resolveSibling("bin/nova-kms").toAbsolutePath();
  }

  /** Returns the JDK that it runs on: releases before 1.1.0 shipped with Java 17. */
  Path javaHome() {
    return supportsPayara7() ? Jdks.ofThisTest() : Jdks.oldest();
  }

  /** Returns the Payara Micro that it runs on: releases before 1.1.0 shipped with version 6. */
  Path server() {
    return supportsPayara7() ? PayaraMicroSetup.preparedJar(present().war()) : MicroJars.version6();
  }

  private boolean supportsPayara7() {
    return hasBudgets() || name.equals(V1_1_0);
  }

  /** Returns whether its nodes keep budgets. */
  boolean hasBudgets() {
    return equals(present())
        || List.of(V1_2_0, V1_3_0, V1_4_0, V1_5_0, V1_6_0, V1_7_0, V1_8_0, V1_9_0, V1_10_0, V1_11_0)
            .contains(name);
  }

  /** Returns whether its nodes can get the secret from a node that requires hybrid keys. */
  boolean hasHybridKeys() {
    return equals(present()) || name.equals(V1_11_0);
  }

  /** Returns whether its drain fails if a peer's write arrives late, as it did before 1.2.0. */
  boolean drainCountsPeersWrites() {
    return !hasBudgets();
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
      Path ofCommand = sources.resolve("target").resolve(part);
      if (Files.exists(ofCommand)) {
        Directories.copy(ofCommand, kept.resolve(part));
      }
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
    builder.environment().put("JAVA_HOME", Jdks.oldest().toString());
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
      Path page = files.resolve("docs/guide/deploy.md");
      boolean hasGuide = Files.exists(page);
      String manual = Files.readString(hasGuide ? page : files.resolve("docs/deploy-payara.md"));
      String begin = hasGuide ? "```bash\n" : "```sh\n";
      int from = manual.indexOf(begin, manual.indexOf("## Payara Micro")) + begin.length();
      return manual.substring(from, manual.indexOf("```", from));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
