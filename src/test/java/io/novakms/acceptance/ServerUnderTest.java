package io.novakms.acceptance;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * One of the servers that the WAR is for, from its distribution to its end. It is installed into a
 * directory of its own when the driver is made, and configured by what lies in {@code
 * server-config}, as an operator would do it. All its sockets are on 127.0.0.1, on ports that were
 * free; it ends with {@link #close}, or with this JVM.
 *
 * <p>What can't be done throws {@link IllegalStateException} with what the server said.
 */
public interface ServerUnderTest extends AutoCloseable {
  /**
   * Starts it with the WAR at {@code /}. Returns once the application is deployed, or has failed to
   * be.
   */
  void start();

  /**
   * Puts the WAR in the place of the one that runs: the application ends, and starts anew. The
   * server itself goes on where it can.
   */
  void redeploy();

  /**
   * Replaces the running WAR while a setting has a value that must make the deployment fail. The
   * next deployment has the usual settings again.
   *
   * @return what the operator is told
   */
  default String failToDeployWith(String setting, String value) {
    throw new UnsupportedOperationException("this driver can't change a setting");
  }

  /**
   * Lets it end in good order, and waits for that; where it doesn't, it is killed, and it throws.
   */
  void stop();

  /** Whether it stops listening before it takes the application away, when it ends. */
  default boolean stopsListeningFirst() {
    return true;
  }

  /** Its process, which may have ended; empty where it was not started, or was stopped. */
  Optional<ProcessHandle> process();

  /** Whether its process runs. */
  default boolean isRunning() {
    return process().map(ProcessHandle::isAlive).orElse(false);
  }

  /** Where the application is, over HTTPS, without a slash at the end. */
  URI url();

  /** Where a front on this machine finds the application, in plain HTTP; empty: nowhere. */
  default Optional<URI> frontUrl() {
    return Optional.empty();
  }

  /**
   * Where it answers MicroProfile Health.
   *
   * @param check {@code live}, {@code ready} or {@code started}
   */
  URI healthUrl(String check);

  /** Where JMX clients connect; empty where the server has no such place. */
  Optional<JmxAddress> jmx();

  /** What it logged since it was first started. */
  Path log();

  /** The lines of its log in which a category of the product warns, or reports an error. */
  List<String> complaints();

  /** Gives what has been logged since this call, and reads no more than that. */
  default Supplier<String> logFromNow() {
    long from = log().toFile().length();
    return () -> {
      try (InputStream in = Files.newInputStream(log())) {
        in.skipNBytes(from);
        return new String(in.readAllBytes(), StandardCharsets.ISO_8859_1);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    };
  }

  /** The lines of JSON of the audit log, as the server's logging wrote them, in their order. */
  default List<String> auditLines() {
    try (Stream<String> lines = Files.lines(log(), StandardCharsets.ISO_8859_1)) {
      return lines
          .filter(line -> line.contains("{\"time\":"))
          .map(line -> line.substring(line.indexOf("{\"time\":")))
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Ends it, in whatever way; does nothing where it has ended. */
  @Override
  void close();
}
