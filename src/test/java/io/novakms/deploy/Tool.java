package io.novakms.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/** A program of the machine that checks files. */
final class Tool {
  private static final long SECONDS = 60;

  private Tool() {}

  /** Whether the machine has it. */
  static boolean isThere(String name) {
    try {
      return new ProcessBuilder(name, "--version").start().waitFor() == 0;
    } catch (IOException e) {
      return false;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /** How it ended, and what it printed. */
  static Outcome run(String... line) throws IOException, InterruptedException {
    return run(new ProcessBuilder(line));
  }

  /** The same for a program that needs more than a command line. */
  static Outcome run(ProcessBuilder program) throws IOException, InterruptedException {
    Process process = program.redirectErrorStream(true).start();
    try {
      String printed = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      if (!process.waitFor(SECONDS, TimeUnit.SECONDS)) {
        throw new IOException(program.command().get(0) + " does not end");
      }
      return new Outcome(process.exitValue(), printed);
    } finally {
      process.destroyForcibly();
    }
  }

  /** What it printed; it has to succeed. */
  static String output(String... line) throws IOException, InterruptedException {
    Outcome outcome = run(line);
    assertThat(outcome.status()).as(outcome.printed()).isZero();
    return outcome.printed();
  }

  /** Puts a script with {@code body} in the place of {@code program}. */
  static void install(Path program, String body) throws IOException {
    Files.createDirectories(program.getParent());
    Files.writeString(program, "#!/bin/sh\n" + body);
    assertThat(program.toFile().setExecutable(true)).isTrue();
  }

  /** The exit status, and the output. */
  record Outcome(int status, String printed) {}
}
