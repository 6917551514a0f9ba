package io.novakms.devnet;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * Unpacks the server that the build fetched, and warms it up, once after each clean build. Of
 * several JVMs that ask for it at the same time one does the work, and the others wait.
 */
public final class PayaraMicroSetup {
  private static final Path SCRIPT =
      Path.of("server-config", "payara", "prepare-micro.sh").toAbsolutePath();

  private final Path jar;
  private final Path directory;

  private PayaraMicroSetup(Path jar, Path directory) {
    this.jar = jar;
    this.directory = directory;
  }

  /** The jar beside which {@code prepare-micro.sh} has prepared the server for this JVM's Java. */
  public static Path preparedJar(Path war) {
    prepare(war);
    return unprepared().link();
  }

  /**
   * The server from the jar that the build put under {@code target/server}, or that the system
   * property {@code payara.micro.jar} names. The first call takes some seconds.
   *
   * @param war the application that it is to serve
   * @throws DevnetException where the jar isn't there, or doesn't run
   */
  static synchronized PayaraMicro prepare(Path war) {
    return unprepared().prepared(war);
  }

  /**
   * Returns the prepared server if there is one, and otherwise one that is only unpacked below
   * {@code directory}. Creating the archive of classes takes longer than it saves in three starts.
   */
  static PayaraMicro forFewStarts(Path directory) {
    PayaraMicroSetup setup = unprepared();
    if (Files.exists(setup.server().archive())) {
      return setup.server();
    }
    PayaraMicroSetup own = new PayaraMicroSetup(setup.jar, Directories.make(directory));
    own.run("--unpack-only", own.linked());
    return own.server();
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
    // An archive of classes is for one build of Java only, and for one server.
    String java = Runtime.version().toString().replaceAll("[^0-9.]", "-");
    return new PayaraMicroSetup(
        jar, jar.resolveSibling("java-" + java + "-" + jar.toFile().length()));
  }

  private Path link() {
    return directory.resolve("payara-micro.jar");
  }

  private Path linked() {
    try {
      return Files.exists(link()) ? link() : Files.createSymbolicLink(link(), jar);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot write in " + directory, e);
    }
  }

  private PayaraMicro server() {
    return new PayaraMicro(directory.resolve("payara-micro"));
  }

  private PayaraMicro prepared(Path war) {
    PayaraMicro server = server();
    if (!Files.exists(server.archive())) {
      Directories.make(directory);
      Path lock = directory.resolve("lock");
      try (FileChannel channel =
              FileChannel.open(lock, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
          FileLock ours = channel.lock()) {
        if (ours.isValid() && !Files.exists(server.archive())) {
          run(linked(), war.toAbsolutePath());
        }
      } catch (IOException e) {
        throw new UncheckedIOException("cannot write in " + directory, e);
      }
    }
    return server;
  }

  private void run(Object first, Object second) {
    ProcessBuilder script =
        Programs.of(directory.resolve("preparation.log"), SCRIPT, first, second);
    script.environment().remove("JAVA_TOOL_OPTIONS");
    Programs.run(script);
  }
}
