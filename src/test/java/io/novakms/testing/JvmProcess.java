package io.novakms.testing;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A server's process on this machine, as the system and the tools of the JDK see it. */
public final class JvmProcess {
  /** The last line of {@code jcmd PID GC.class_histogram}: objects, and their bytes. */
  private static final Pattern TOTAL = Pattern.compile("(?m)^Total +\\d+ +(\\d+)");

  /** Begins of the names that Linux has for the threads of the servers' pools. */
  private static final List<String> POOLS =
      List.of("http-thread-poo", "concurrent/", "default task-", "EE-Managed");

  private final long pid;

  /** The process with the number {@code pid}, of a JDK like this one. */
  public JvmProcess(long pid) {
    this.pid = pid;
  }

  /**
   * How many threads it has beside those of the server's pools for requests and for tasks, which
   * grow when they are needed, up to their limits, and stay.
   */
  public int threads() {
    return count("task", thread -> POOLS.stream().noneMatch(name(thread)::startsWith));
  }

  /** How many connections and listeners it has. */
  public int sockets() {
    return count("fd", file -> target(file).startsWith("socket:"));
  }

  /** Collects its garbage; returns how many bytes its heap still has then. */
  public long collectGarbage() {
    String histogram = ask("GC.class_histogram");
    Matcher total = TOTAL.matcher(histogram);
    if (!total.find()) {
      throw new IllegalStateException("jcmd says no total: " + histogram);
    }
    return Long.parseLong(total.group(1));
  }

  /** Collects its garbage, and returns how many class loaders have then defined {@code type}. */
  public long copiesOf(Class<?> type) {
    ask("GC.run");
    return ask("VM.class_hierarchy " + type.getName())
        .lines()
        .filter(line -> line.contains(type.getName() + "/"))
        .count();
  }

  /** Collects its garbage, and returns whether it still has an object of the named class. */
  public boolean holdsInstanceOf(String className) {
    return ask("GC.class_histogram").lines().anyMatch(line -> line.endsWith(" " + className));
  }

  /** Returns the stacks and locks of its threads, or the reason why the JVM gave none. */
  public String threadDump() {
    try {
      return ask("Thread.print");
    } catch (IllegalStateException | UncheckedIOException e) {
      return "no thread dump of process " + pid + ": " + e.getMessage();
    }
  }

  private int count(String what, Predicate<Path> which) {
    try (Stream<Path> entries = Files.list(Path.of("/proc", Long.toString(pid), what))) {
      return Math.toIntExact(entries.filter(which).count());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static String name(Path thread) {
    try {
      return Files.readString(thread.resolve("comm"), StandardCharsets.ISO_8859_1);
    } catch (IOException e) {
      // It has ended meanwhile.
      return POOLS.get(0);
    }
  }

  private static String target(Path link) {
    try {
      return Files.readSymbolicLink(link).toString();
    } catch (IOException e) {
      return "closed meanwhile";
    }
  }

  private String ask(String command) {
    Path jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd");
    try {
      Process tool =
          new ProcessBuilder(jcmd.toString(), Long.toString(pid), command)
              .redirectErrorStream(true)
              .start();
      // A process that does not answer, or is no JVM, holds up no test.
      tool.onExit()
          .orTimeout(1, TimeUnit.MINUTES)
          .whenComplete((ended, late) -> tool.destroyForcibly());
      String answer = new String(tool.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      if (tool.waitFor() != 0) {
        throw new IllegalStateException("jcmd failed: " + answer);
      }
      return answer;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }
}
