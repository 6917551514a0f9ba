package io.novakms.dev;

import io.novakms.config.Egress;
import io.novakms.config.KmsConfig;
import io.novakms.crypto.CryptoProviders;
import io.novakms.dev.capsule.ListenAddress;
import io.novakms.node.Gate;
import io.novakms.node.GateState;
import io.novakms.tee.KeystoreTee;
import io.novakms.tee.Tee;
import io.novakms.tee.TeeKeys;
import io.novakms.tool.ToolException;
import io.novakms.wiring.TickBean;
import io.novakms.wiring.World;
import io.novakms.wiring.server.ServerWorld;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;

/** The node of a development cluster: the production graph and routes, with given keys. */
final class DevNode implements AutoCloseable {
  private static final int WORKERS = 32;
  private static final Duration OPENING_TIMEOUT = Duration.ofMinutes(2);
  private static final Duration POLL = Duration.ofMillis(20);

  private final ThreadFactory daemons = Thread.ofPlatform().name("nova-kms-dev").daemon().factory();
  private final ExecutorService workers = Executors.newFixedThreadPool(WORKERS, daemons);
  private final ScheduledExecutorService timer =
      Executors.newSingleThreadScheduledExecutor(daemons);
  final Beans beans;
  private final EmbeddedServer server;

  /**
   * Builds the node and starts listening. It does not tick yet.
   *
   * @param isDevelopment false applies the rules of a deployed node
   */
  DevNode(
      KmsConfig settings,
      TeeKeys keys,
      ListenAddress address,
      int port,
      Path scratch,
      boolean isDevelopment)
      throws IOException {
    World world =
        new ServerWorld(
            Egress.DIRECT, Optional.empty(), workers, task -> daemons.newThread(task).start()) {
          @Override
          public Tee tee(KmsConfig config, CryptoProviders crypto) {
            return new KeystoreTee(keys, crypto);
          }

          @Override
          public boolean isDevelopment() {
            return isDevelopment;
          }
        };
    this.beans = new Beans(settings, world);
    try {
      this.server = new EmbeddedServer(beans, address, port, scratch);
    } catch (IOException | RuntimeException e) {
      beans.close();
      throw e;
    }
  }

  URI url() {
    return server.url();
  }

  /**
   * Starts ticking, and waits until the node serves.
   *
   * @throws ToolException if it does not serve in time
   */
  void open() throws InterruptedException {
    timer.scheduleWithFixedDelay(beans.get(TickBean.class)::beat, 0, 1, TimeUnit.SECONDS);
    long start = System.nanoTime();
    while (beans.get(Gate.class).state() instanceof GateState.Unavailable closed) {
      if (System.nanoTime() - start > OPENING_TIMEOUT.toNanos()) {
        throw new ToolException("The node did not open: " + closed.detail());
      }
      beans.get(JournalConsent.class).giveIfNeeded();
      Thread.sleep(POLL.toMillis());
    }
  }

  @Override
  public void close() {
    timer.shutdownNow();
    beans.close();
    server.close();
    workers.shutdown();
  }
}
