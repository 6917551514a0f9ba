package io.novakms.devnet;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * Unpacks the server that the build fetched, and warms it up, once after each clean build. Of
 * several JVMs that ask for it at the same time one does the work, and the others wait.
 */
public final class PayaraMicroSetup {
  private static final Path SCRIPT =
      Path.of("server-config", "payara", "prepare-micro.sh").toAbsolutePath();

  private static final Duration DEADLINE = Duration.ofMinutes(10);

  private final Path jar;
  private final Path directory;

  private PayaraMicroSetup(Path jar) {
    this.jar = jar;
    // An archive of classes is for one build of Java only, and for one server.
    String java = Runtime.version().toString().replaceAll("[^0-9.]", "-");
    this.directory = jar.resolveSibling("java-" + java + "-" + jar.toFile().length());
  }

  /** The jar beside which {@code prepare-micro.sh} has prepared the server for this JVM's Java. */
  public static Path preparedJar(Path war) {
    prepare(war, Progress.SILENT);
    return unprepared().link();
  }

  /**
   * The server from the jar that the build put under {@code target/server}, or that the system
   * property {@code payara.micro.jar} names. The first call takes some seconds.
   *
   * @param war the application that it is to serve
   * @throws DevnetException where the jar isn't there, or doesn't run
   */
  static synchronized PayaraMicro prepare(Path war, Progress progress) {
    return unprepared().prepared(war, progress);
  }

  /** The jar as the build fetched it. */
  static Path unpreparedJar() {
    return unprepared().jar;
  }

  private static PayaraMicroSetup unprepared() {
    Path jar =
        Path.of(System.getProperty("payara.micro.jar", "target/server/payara-micro.jar"))
            .toAbsolutePath();
    if (!Files.isRegularFile(jar)) {
      throw new DevnetException(
          "there is no Payara Micro at " + jar + "; 'mvn process-test-resources' puts it there");
    }
    return new PayaraMicroSetup(jar);
  }

  private Path link() {
    return directory.resolve("payara-micro.jar");
  }

  private PayaraMicro prepared(Path war, Progress progress) {
    PayaraMicro server = new PayaraMicro(directory.resolve("payara-micro"));
    if (!Files.exists(server.archive())) {
      Directories.make(directory);
      Path lock = directory.resolve("lock");
      try (FileChannel channel =
              FileChannel.open(lock, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
          FileLock ours = channel.lock()) {
        if (ours.isValid() && !Files.exists(server.archive())) {
          progress.say("unpacking and warming up the server (Payara Micro): once after each clean");
          Path link = link();
          if (!Files.exists(link)) {
            Files.createSymbolicLink(link, jar);
          }
          run(link, war);
        }
      } catch (IOException e) {
        throw new UncheckedIOException("cannot write in " + directory, e);
      }
    }
    return server;
  }

  private void run(Path link, Path war) {
    Path log = directory.resolve("preparation.log");
    ProcessBuilder builder =
        new ProcessBuilder(SCRIPT.toString(), link.toString(), war.toAbsolutePath().toString())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile());
    builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
    try {
      Process process = builder.start();
      OrphanGuard.ofThisJvm().add(process.toHandle());
      if (!process.waitFor(DEADLINE.toSeconds(), TimeUnit.SECONDS)) {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly().waitFor();
      }
      OrphanGuard.ofThisJvm().drop(process.toHandle());
      if (process.exitValue() != 0) {
        throw new DevnetException("Payara Micro could not be prepared; see " + log);
      }
    } catch (IOException e) {
      throw new DevnetException("this could not be started: " + SCRIPT, e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new DevnetException("interrupted while Payara Micro was prepared", e);
    }
  }
}
