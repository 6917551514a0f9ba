package io.novakms.devnet;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;

/**
 * An app that keeps writing new values and reading earlier ones, at all nodes in turn. A request
 * may fail, as it does while a node is closed, but a response must never be wrong.
 */
final class AppLoad implements AutoCloseable {
  private static final Duration PAUSE = Duration.ofMillis(50);
  private static final Duration ENDING = Duration.ofMinutes(2);

  private final List<AppClient> nodes;
  private final List<String> acknowledged = new CopyOnWriteArrayList<>();
  private final List<String> faults = new CopyOnWriteArrayList<>();
  private final Thread thread = new Thread(this::run, "devnet-load");
  private volatile boolean isClosed;

  private AppLoad(List<AppClient> nodes) {
    this.nodes = List.copyOf(nodes);
  }

  /** Starts the load on {@code nodes}. */
  static AppLoad start(List<AppClient> nodes) {
    AppLoad load = new AppLoad(nodes);
    load.thread.setDaemon(true);
    load.thread.start();
    return load;
  }

  /** Returns the keys whose writes were acknowledged. */
  List<String> acknowledged() {
    return List.copyOf(acknowledged);
  }

  /** Returns a description of each wrong response. */
  List<String> faults() {
    return List.copyOf(faults);
  }

  /** Returns whether {@code node} has the value that this load wrote for {@code key}. */
  static boolean isIntact(AppClient node, String key) {
    Optional<AppClient.Value> read = node.get(key);
    return read.isPresent() && Arrays.equals(read.get().bytes(), valueOf(key));
  }

  /** Ends the load, and waits for its last request. */
  @Override
  public void close() {
    isClosed = true;
    SceneChecks.await(() -> !thread.isAlive(), ENDING, "the app's last request has not ended");
  }

  private void run() {
    for (int turn = 0; !isClosed; turn++) {
      try {
        String key = "load/" + turn;
        nodes.get(turn % nodes.size()).put(key, valueOf(key), 0);
        acknowledged.add(key);
        // The step is a prime, so that the reads cover values of all generations.
        String earlier = acknowledged.get((int) (turn * 7919L % acknowledged.size()));
        if (!isClosed && !isIntact(nodes.get((turn + 1) % nodes.size()), earlier)) {
          faults.add("a node denied or changed the acknowledged value " + earlier);
        }
      } catch (AppCallException e) {
        if (e.status() == 500) {
          faults.add(e.getMessage());
        }
      }
      LockSupport.parkNanos(PAUSE.toNanos());
    }
  }

  private static byte[] valueOf(String key) {
    return ("the value of " + key).getBytes(StandardCharsets.UTF_8);
  }
}
