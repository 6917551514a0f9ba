package io.novakms.testing;

import io.novakms.devnet.OrphanGuard;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * A program in another language that speaks to a node.
 *
 * @param line the program and its arguments
 * @param directory where it runs
 * @param environment beside this JVM's own
 */
public record Program(List<String> line, Path directory, Map<String, String> environment) {
  /** Copies what it is given. */
  public Program {
    line = List.copyOf(line);
    environment = Map.copyOf(environment);
  }

  /** Returns whether the program {@code name} is on the PATH. */
  public static boolean isInstalled(String name) {
    return Stream.of(System.getenv("PATH").split(File.pathSeparator))
        .anyMatch(directory -> Files.isExecutable(Path.of(directory, name)));
  }

  /**
   * Runs it to its end.
   *
   * @return what it printed
   * @throws AssertionError where it failed, or did not end within {@code deadline}, with what it
   *     printed
   */
  public String run(Duration deadline) throws IOException, InterruptedException {
    Path output = Files.createTempFile("output", ".txt");
    try {
      ProcessBuilder builder =
          new ProcessBuilder(line).directory(directory.toAbsolutePath().toFile());
      builder.environment().putAll(environment);
      Process process = builder.redirectErrorStream(true).redirectOutput(output.toFile()).start();
      OrphanGuard.ofThisJvm().add(process.toHandle());
      boolean ended = process.waitFor(deadline.toMillis(), TimeUnit.MILLISECONDS);
      if (!ended) {
        process.destroyForcibly().waitFor();
      }
      String printed = Files.readString(output, StandardCharsets.UTF_8).strip();
      if (!ended || process.exitValue() != 0) {
        throw new AssertionError((ended ? "it failed: " : "it did not end: ") + printed);
      }
      return printed;
    } finally {
      Files.delete(output);
    }
  }
}
