package io.novakms.acceptance;

import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;

/**
 * Reads a server's output from a pipe, as a container runtime or journald does. It can stall, so
 * that the pipe fills up, and it can go away, so that writes fail.
 */
final class LogCollector {
  private volatile CompletableFuture<Void> mayRead = CompletableFuture.completedFuture(null);
  private volatile boolean isLeaving;

  /** Starts {@code command}, and appends its output to {@code log}. */
  Process start(Command command, Path log) {
    try {
      OutputStream file = new FileOutputStream(log.toFile(), true);
      Process process = command.start(ProcessBuilder.Redirect.PIPE);
      Thread reader = new Thread(() -> copy(process.getInputStream(), file), "log-collector");
      reader.setDaemon(true);
      reader.start();
      return process;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Stops reading after the read that is in progress. */
  void stall() {
    mayRead = new CompletableFuture<>();
  }

  /** Continues to read. */
  void resume() {
    mayRead.complete(null);
  }

  /** Closes the pipe after the read that is in progress. */
  void leave() {
    isLeaving = true;
    resume();
  }

  private void copy(InputStream pipe, OutputStream file) {
    try (pipe;
        file) {
      byte[] buffer = new byte[8192];
      int count = pipe.read(buffer);
      while (count >= 0 && !isLeaving) {
        file.write(buffer, 0, count);
        mayRead.join();
        count = pipe.read(buffer);
      }
    } catch (IOException e) {
      // Java closes the pipe when it ends the process.
    }
  }
}
