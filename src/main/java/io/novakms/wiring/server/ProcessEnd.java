package io.novakms.wiring.server;

import io.novakms.wiring.NodeShutdown;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.Optional;

/** Ends this process, so that whatever started it starts it again. */
record ProcessEnd(NodeShutdown node) implements Runnable {
  /**
   * By this, an operator has Java end the process where there is no memory left: something starts
   * it again, and no other application of the server is worth more than that. All of {@code
   * server-config} sets it.
   */
  private static final String ALLOWED = "-XX:+ExitOnOutOfMemoryError";

  /** What Java ends with then: a failure, after which systemd starts the process again. */
  private static final int STATUS = 3;

  /** For the node and its server to end in good order. The server may wait for the lock, too. */
  private static final Duration IN_GOOD_ORDER = Duration.ofSeconds(40);

  /**
   * Ends the process of {@code node}, which first pushes to other members what they lack. Empty on
   * a server that was not set up for it.
   */
  static Optional<Runnable> of(NodeShutdown node) {
    boolean isAllowed = ManagementFactory.getRuntimeMXBean().getInputArguments().contains(ALLOWED);
    return isAllowed ? Optional.of(new ProcessEnd(node)) : Optional.empty();
  }

  @Override
  public void run() {
    Thread.ofPlatform().name("ends the process").daemon().start(ProcessEnd::halt);
    node.close();
    Runtime.getRuntime().exit(STATUS);
  }

  private static void halt() {
    try {
      Thread.sleep(IN_GOOD_ORDER.toMillis());
    } catch (InterruptedException e) {
      // Then at once: nothing else is left to do.
      Thread.currentThread().interrupt();
    }
    Runtime.getRuntime().halt(STATUS);
  }
}
