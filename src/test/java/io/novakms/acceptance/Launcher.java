package io.novakms.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.devnet.OrphanGuard;
import io.novakms.testing.BuiltWar;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Runs shell scripts that call the packaged {@code nova-kms}, as a user types them. A script is
 * passed in a UTF-8 file, so its bytes do not depend on the locale of the test.
 */
final class Launcher {
  private final Path directory;
  private final Map<String, String> environment = new HashMap<>();

  /** The exit status and the output of a script. */
  record Result(int status, String out, String err) {
    /** Checks that the script succeeded, and returns its standard output without outer blanks. */
    String ok() {
      assertThat(status).as("exit status; standard error: %s", err).isZero();
      return out.strip();
    }
  }

  /** A script that was started. */
  record Running(Process process, Path outFile, Path errFile) implements AutoCloseable {
    String out() {
      return read(outFile);
    }

    Result await() {
      process.onExit().orTimeout(5, TimeUnit.MINUTES).join();
      return new Result(process.exitValue(), out(), read(errFile));
    }

    @Override
    public void close() {
      List<ProcessHandle> descendants = process.descendants().toList();
      process.destroyForcibly().onExit().join();
      descendants.forEach(ProcessHandle::destroyForcibly);
    }
  }

  /** Creates a launcher whose scripts run in {@code directory}, with no locale set. */
  Launcher(Path directory) {
    this.directory = directory;
    Path java = Jdks.ofThisTest();
    String programs =
        String.join(
            File.pathSeparator,
            BuiltWar.path().resolveSibling("bin").toString(),
            java.resolve("bin").toString(),
            System.getenv("PATH"));
    environment.putAll(Map.of("PATH", programs, "JAVA_HOME", java.toString()));
  }

  /** Sets a variable for all later scripts. */
  Launcher with(String name, Object value) {
    environment.put(name, value.toString());
    return this;
  }

  /** Runs {@code script} to its end. */
  Result run(String script) {
    try (Running running = start(script)) {
      return running.await();
    }
  }

  /** Starts {@code script}, with an empty standard input. */
  Running start(String script) {
    try {
      Path files = Files.createTempDirectory(directory, ".script");
      Path file = Files.writeString(files.resolve("sh"), script);
      Path out = files.resolve("out");
      Path err = files.resolve("err");
      ProcessBuilder builder = new ProcessBuilder("sh", "-e", file.toString());
      builder.environment().clear();
      builder.environment().putAll(environment);
      Process process =
          builder
              .directory(directory.toFile())
              .redirectOutput(out.toFile())
              .redirectError(err.toFile())
              .start();
      process.getOutputStream().close();
      OrphanGuard.ofThisJvm().add(process.toHandle());
      return new Running(process, out, err);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static String read(Path file) {
    try {
      return new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
