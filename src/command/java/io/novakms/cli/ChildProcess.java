package io.novakms.cli;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A program that runs in the foreground on behalf of a command, and is stopped with it. */
public record ChildProcess(Process process, Duration patience) {

  /**
   * Starts {@code program} on the standard streams of this process.
   *
   * @param patience how long it may take to stop before it is killed
   * @param afterStop runs after the program has stopped, if a signal ends this process
   */
  public static ChildProcess start(ProcessBuilder program, Duration patience, Runnable afterStop)
      throws IOException {
    ChildProcess child = new ChildProcess(program.inheritIO().start(), patience);
    Runnable stop =
        () -> {
          child.stop();
          afterStop.run();
        };
    Runtime.getRuntime().addShutdownHook(new Thread(stop));
    return child;
  }

  /** Returns the exit status, which is 128 + N after signal N. An interrupt stops the program. */
  public int await() {
    try {
      return process.waitFor();
    } catch (InterruptedException e) {
      stop();
      Thread.currentThread().interrupt();
      return process.onExit().join().exitValue();
    }
  }

  private void stop() {
    // A wrapper such as sh or npm may end without stopping the programs that it started.
    List<ProcessHandle> descendants = process.descendants().toList();
    process.destroy();
    try {
      process.waitFor(patience.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      process.destroyForcibly();
      descendants.forEach(ProcessHandle::destroy);
    }
  }
}
