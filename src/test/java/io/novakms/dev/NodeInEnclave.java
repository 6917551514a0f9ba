package io.novakms.dev;

import io.novakms.config.Egress;
import io.novakms.config.KmsConfig;
import io.novakms.dev.capsule.CapsuleEmulator;
import io.novakms.dev.capsule.ListenAddress;
import io.novakms.wiring.TickBean;
import io.novakms.wiring.World;
import io.novakms.wiring.server.ServerWorld;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** A real node in this process, with an enclave's settings and its keys in an emulated Capsule. */
public final class NodeInEnclave implements AutoCloseable {
  private final ExecutorService workers = Executors.newCachedThreadPool();
  private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
  private final Beans beans;
  private final EmbeddedServer server;

  /** Starts listening and ticking. */
  public NodeInEnclave(Map<String, String> settings, CapsuleEmulator capsule, Path scratch)
      throws IOException {
    this(inEnclave(settings, capsule), scratch);
  }

  /** Starts the node with exactly these settings, which may name a keystore instead. */
  public NodeInEnclave(Map<String, String> all, Path scratch) throws IOException {
    this(all, 0, scratch);
  }

  /** As above, on {@code port}. */
  NodeInEnclave(Map<String, String> all, int port, Path scratch) throws IOException {
    KmsConfig config = NodeSettings.load(all).config();
    World world =
        new ServerWorld(
            Egress.DIRECT, Optional.of(Path.of(all.get("KMS_CA_FILE"))), workers, workers);
    this.beans = new Beans(config, world);
    this.server = new EmbeddedServer(beans, ListenAddress.LOOPBACK, port, scratch);
    timer.scheduleWithFixedDelay(beans.get(TickBean.class)::beat, 0, 200, TimeUnit.MILLISECONDS);
  }

  private static Map<String, String> inEnclave(
      Map<String, String> settings, CapsuleEmulator capsule) {
    Map<String, String> all = new HashMap<>(settings);
    all.put("IN_ENCLAVE", "true");
    all.put("CAPSULE_API_URL", capsule.url().toString());
    return all;
  }

  /** Returns its plain HTTP address, which is behind the front. */
  public URI url() {
    return server.url();
  }

  @Override
  public void close() {
    timer.shutdownNow();
    beans.close();
    server.close();
    workers.shutdownNow();
  }
}
