package io.novakms.tool;

import io.novakms.peer.PeerException;
import io.novakms.peer.PeerException.Fault;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A running {@code kubectl port-forward}. It ends at the latest when Java shuts down. */
final class PortForward implements AutoCloseable {
  private static final Pattern LISTENING =
      Pattern.compile("Forwarding from 127\\.0\\.0\\.1:([0-9]{1,5}) .*");

  private final CompletableFuture<Integer> port = new CompletableFuture<>();
  private final Process process;
  private final Thread hook;

  /**
   * Starts {@code command}.
   *
   * @throws PeerException if the program can't be started
   */
  PortForward(List<String> command) {
    try {
      process = new ProcessBuilder(command).redirectErrorStream(true).start();
    } catch (IOException e) {
      throw new PeerException(
          Fault.UNREACHABLE, command.get(0) + " can't be started; check NOVA_KMS_KUBECTL", e);
    }
    hook = new Thread(this::stop);
    Runtime.getRuntime().addShutdownHook(hook);
    Thread.ofPlatform().daemon().name("nova-kms-port-forward").start(this::readOutput);
  }

  /** Returns the port on 127.0.0.1, or fails with kubectl's last line. */
  CompletableFuture<Integer> port() {
    return port;
  }

  /** Returns false once kubectl has ended, as it does when the pod is replaced. */
  boolean isRunning() {
    return process.isAlive() && !port.isCompletedExceptionally();
  }

  /** Reads to the end, because kubectl prints a line for each connection. */
  private void readOutput() {
    String last = "it printed nothing";
    try (BufferedReader output = process.inputReader(StandardCharsets.UTF_8)) {
      for (String line = output.readLine(); line != null; line = output.readLine()) {
        Matcher listening = LISTENING.matcher(line);
        if (listening.matches()) {
          port.complete(Integer.valueOf(listening.group(1)));
        } else if (!line.isBlank()) {
          last = line.strip();
        }
      }
    } catch (IOException e) {
      // The process was stopped.
    }
    port.completeExceptionally(
        new PeerException(Fault.UNREACHABLE, "kubectl port-forward failed: " + last));
  }

  /** Some distributions install kubectl as a wrapper that starts the real one. */
  private void stop() {
    process.descendants().forEach(ProcessHandle::destroy);
    process.destroy();
  }

  @Override
  public void close() {
    stop();
    try {
      Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException e) {
      // Java is already shutting down.
    }
  }
}
