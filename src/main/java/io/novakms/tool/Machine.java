package io.novakms.tool;

import io.novakms.config.ConfigException;
import io.novakms.config.Egress;
import io.novakms.config.KmsConfig;
import io.novakms.model.AppId;
import io.novakms.model.Wallet;
import io.novakms.registry.rpc.ChainListener;
import io.novakms.registry.rpc.JsonRpc;
import io.novakms.wiring.World;
import io.novakms.wiring.server.ServerWorld;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;

/** The machine of who runs a tool. */
public final class Machine {
  private static final Duration TIMEOUT = Duration.ofSeconds(20);
  private static final int BATCH = 10;

  private Machine() {}

  /** Opens the chain's provider at {@code url}. The caller closes it. */
  public static JsonRpc provider(World world, URI url) {
    // Only nodes use the addresses and the app of this record.
    KmsConfig.Chain config =
        new KmsConfig.Chain(
            List.of(url),
            Wallet.NOBODY,
            Wallet.NOBODY,
            AppId.of(1),
            0,
            Duration.ZERO,
            TIMEOUT,
            BATCH,
            TIMEOUT,
            TIMEOUT);
    return JsonRpc.toAll(
            config, world.chain(), world.scheduler(), world.ticker(), ChainListener.NONE)
        .get(0);
  }

  /**
   * Its clocks, threads and connections, which go through the proxy that its environment names.
   *
   * @param authorities a file of certificates in PEM to trust beside Java's
   * @throws ToolException where the one is malformed, or the other of no use
   */
  public static World world(Optional<Path> authorities) {
    Executor threads = task -> new Thread(task).start();
    try {
      return new ServerWorld(Egress.ofProgram(System.getenv()), authorities, threads, threads);
    } catch (ConfigException | IllegalArgumentException e) {
      throw new ToolException(e.getMessage());
    }
  }
}
