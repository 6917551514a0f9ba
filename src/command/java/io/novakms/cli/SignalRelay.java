package io.novakms.cli;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Runs a program that gets this process's signals, and decides for itself how to react. */
final class SignalRelay {
  /** Java keeps QUIT for its thread dump. */
  private static final List<String> PASSED = List.of("TERM", "INT", "HUP", "USR1", "USR2");

  private static final Set<String> STOPPING = Set.of("TERM", "INT", "HUP");
  private static final Duration EXIT_TIMEOUT = Duration.ofSeconds(30);

  /** Positions in {@code /proc/self/stat}, counted from the field after the program's name. */
  private static final int OWN_GROUP = 2;

  private static final int FOREGROUND_GROUP = 5;

  private final Shell shell;
  private final Optional<Duration> killAfter;
  private volatile List<ProcessHandle> descendants = List.of();

  /**
   * Creates a relay for one program.
   *
   * @param killAfter how long the program may outlive a request to stop; empty to leave that to the
   *     signal's sender
   */
  SignalRelay(Shell shell, Optional<Duration> killAfter) {
    this.shell = shell;
    this.killAfter = killAfter;
  }

  /**
   * Runs {@code program} on the standard streams of this process, and returns its exit status.
   *
   * @param afterStop runs after the program has stopped, if this process exits meanwhile
   */
  int run(ProcessBuilder program, Runnable afterStop) throws IOException {
    // The handlers come first, so that a signal during the start still reaches the program.
    CompletableFuture<ProcessHandle> started = new CompletableFuture<>();
    SignalHandlers handlers =
        new SignalHandlers(PASSED, name -> started.thenAccept(child -> pass(name, child)));
    try {
      ChildProcess child = ChildProcess.start(program, EXIT_TIMEOUT, afterStop);
      started.complete(child.process().toHandle());
      return child.await();
    } finally {
      // A wrapper such as sh or npm may end without stopping the programs that it started.
      descendants.forEach(ProcessHandle::destroy);
      handlers.restore();
    }
  }

  private void pass(String signal, ProcessHandle child) {
    // The terminal sends Ctrl-C to the program too. Many programs abort at a second one.
    if (!child.isAlive() || signal.equals("INT") && isInForeground()) {
      return;
    }
    if (STOPPING.contains(signal)) {
      descendants = child.descendants().toList();
      killAfter.ifPresent(
          time ->
              CompletableFuture.delayedExecutor(time.toMillis(), TimeUnit.MILLISECONDS)
                  .execute(child::destroyForcibly));
    }
    if (signal.equals("TERM") || !send(signal, child) && STOPPING.contains(signal)) {
      child.destroy();
    }
  }

  /** Java itself can send only TERM and KILL. Returns false if the machine has no shell. */
  private static boolean send(String signal, ProcessHandle child) {
    try {
      new ProcessBuilder("/bin/sh", "-c", "kill -s " + signal + " " + child.pid()).start();
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  /** A process in a pipeline has no console for Java, but the terminal still sends it Ctrl-C. */
  private boolean isInForeground() {
    try {
      String stat = Files.readString(Path.of("/proc/self/stat"), StandardCharsets.ISO_8859_1);
      String[] fields = stat.substring(stat.lastIndexOf(')') + 1).strip().split(" ");
      return fields[OWN_GROUP].equals(fields[FOREGROUND_GROUP]);
    } catch (IOException e) {
      return shell.prompt().isPresent();
    }
  }
}
