package io.novakms.devnet;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Runs the scripts and tools that set a server up. */
final class Programs {
  /** The maximum time for one program, on a machine that is busy with other servers. */
  static final Duration DEADLINE = Duration.ofMinutes(10);

  /** The variables of this JVM that a program inherits. */
  static final List<String> PASSED_ON = List.of("PATH", "HOME", "LANG", "LC_ALL", "TMPDIR");

  /** Shortens the start of a program in Java, at the price of its peak speed. */
  private static final String QUICK_START = "-XX:TieredStopAtLevel=1";

  private Programs() {}

  /**
   * Returns a command that uses this JVM's Java, and appends its output to {@code log}. It inherits
   * only the variables that locate programs and files.
   */
  static ProcessBuilder of(Path log, Object... words) {
    ProcessBuilder program = new ProcessBuilder(Stream.of(words).map(Object::toString).toList());
    program.environment().keySet().retainAll(PASSED_ON);
    program.environment().put("JAVA_HOME", System.getProperty("java.home"));
    program.environment().put("JAVA_TOOL_OPTIONS", QUICK_START);
    return program
        .redirectErrorStream(true)
        .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
  }

  /**
   * Runs {@code program}, which must write to a file, to its end.
   *
   * @throws DevnetException if it fails, or does not end within {@link #DEADLINE}
   */
  static void run(ProcessBuilder program) {
    String name = Path.of(program.command().get(0)).getFileName().toString();
    try {
      Process process = program.start();
      OrphanGuard.ofThisJvm().add(process.toHandle());
      if (!process.waitFor(DEADLINE.toSeconds(), TimeUnit.SECONDS)) {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly().waitFor();
      }
      if (process.exitValue() != 0) {
        throw new DevnetException(name + " failed; see " + program.redirectOutput().file());
      }
    } catch (IOException e) {
      throw new DevnetException("this could not be started: " + program.command().get(0), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new DevnetException("interrupted while " + name + " ran", e);
    }
  }
}
