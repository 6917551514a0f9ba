package io.novakms.conformance;

import io.novakms.crypto.StrictJson;
import io.novakms.devnet.OrphanGuard;
import io.novakms.model.KmsException;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import tools.jackson.databind.node.ObjectNode;

/** A client that a command runs: it is spoken to over the command's standard input and output. */
public final class ClientProcess implements Client {
  private static final int LONGEST_SHOWN = 200;

  private final String command;
  private Running running;

  /** {@code command} is run by the shell, when it is asked something. */
  public ClientProcess(String command) {
    this.command = command;
  }

  /** Returns the command that runs {@code words}, which must not contain single quotes. */
  public static String line(List<?> words) {
    return words.stream().map(Object::toString).collect(Collectors.joining("' '", "exec '", "'"));
  }

  private record Running(Process process, Writer input, BufferedReader output) {
    void end() {
      // The shell first: it would tell that its child was killed.
      List<ProcessHandle> children = process.descendants().toList();
      process.destroyForcibly();
      children.forEach(ProcessHandle::destroyForcibly);
      OrphanGuard.ofThisJvm().drop(process.toHandle());
    }
  }

  @Override
  public ObjectNode ask(ObjectNode request, Duration time) {
    if (running == null) {
      running = start();
    }
    BufferedReader output = running.output();
    String line;
    try {
      running.input().write(request + "\n");
      running.input().flush();
      line =
          CompletableFuture.supplyAsync(() -> read(output), ClientProcess::onThreadOfItsOwn)
              .get(time.toMillis(), TimeUnit.MILLISECONDS);
    } catch (TimeoutException e) {
      close();
      throw new Complaint("it gave no answer in " + time.toMillis() + " ms");
    } catch (IOException | ExecutionException e) {
      line = null;
    } catch (InterruptedException e) {
      close();
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted", e);
    }
    if (line == null) {
      close();
      throw new Complaint("the command ended, or closed its standard output");
    }
    try {
      return StrictJson.object(line);
    } catch (KmsException e) {
      close();
      String shown = line.substring(0, Math.min(LONGEST_SHOWN, line.length()));
      throw new Complaint("its answer is no JSON object in one line: " + shown);
    }
  }

  @Override
  public void close() {
    if (running != null) {
      running.end();
      running = null;
    }
  }

  private Running start() {
    try {
      Process process =
          new ProcessBuilder("sh", "-c", command)
              .redirectError(ProcessBuilder.Redirect.INHERIT)
              .start();
      OrphanGuard.ofThisJvm().add(process.toHandle());
      return new Running(
          process,
          process.outputWriter(StandardCharsets.UTF_8),
          process.inputReader(StandardCharsets.UTF_8));
    } catch (IOException e) {
      throw new UncheckedIOException("the command can't be started", e);
    }
  }

  private static String read(BufferedReader output) {
    try {
      return output.readLine();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void onThreadOfItsOwn(Runnable task) {
    Thread thread = new Thread(task, "client-output");
    thread.setDaemon(true);
    thread.start();
  }
}
