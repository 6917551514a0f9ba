package io.novakms.tool;

import io.novakms.config.ConfigException;
import io.novakms.config.KmsConfig;
import io.novakms.crypto.CryptoProviders;
import io.novakms.model.AppId;
import io.novakms.model.Wallet;
import io.novakms.peer.UrlPolicy;
import io.novakms.registry.Web3Chain;
import io.novakms.registry.rpc.ChainException;
import io.novakms.registry.rpc.ChainListener;
import io.novakms.registry.rpc.JsonRpc;
import io.novakms.registry.rpc.RpcCall;
import io.novakms.tee.KeystoreTee;
import io.novakms.tee.TeeKeys;
import io.novakms.wiring.World;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;

/** The machine of who runs a tool. */
public final class Machine {
  /** Accepts the URL of any node, because a tool may reach private addresses. */
  public static final UrlPolicy ANY_URL = new UrlPolicy(false, true);

  private static final Duration TIMEOUT = Duration.ofSeconds(20);
  private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(5);
  private static final int BATCH = 10;

  private Machine() {}

  /**
   * Returns the first of {@code urls} that returns a block's number. If none does, it returns the
   * first, so that the command reports that provider's failure. A single provider is not asked.
   */
  public static URI firstWorking(World world, List<URI> urls) {
    return urls.stream()
        .filter(url -> urls.size() == 1 || isWorking(world, url))
        .findFirst()
        .orElse(urls.get(0));
  }

  private static boolean isWorking(World world, URI url) {
    try (JsonRpc rpc = provider(world, url, PROBE_TIMEOUT)) {
      rpc.quantity(RpcCall.of("eth_blockNumber"));
      return true;
    } catch (ChainException e) {
      return false;
    }
  }

  /** Opens the chain's provider at {@code url}. The caller closes it. */
  public static JsonRpc provider(World world, URI url) {
    return provider(world, url, TIMEOUT);
  }

  private static JsonRpc provider(World world, URI url, Duration timeout) {
    // Only nodes use the addresses and the app of this record.
    KmsConfig.Chain config = settings(url, Wallet.NOBODY, Wallet.NOBODY, AppId.of(1), timeout);
    return JsonRpc.toAll(
            config, world.chain(), world.scheduler(), world.ticker(), ChainListener.NONE)
        .get(0);
  }

  /**
   * Opens a reader of a cluster's members, which sees them as a node does. The caller closes it.
   */
  public static Web3Chain chain(
      World world, URI url, Wallet appRegistry, Wallet kmsRegistry, AppId kmsApp) {
    CryptoProviders crypto = CryptoProviders.quickToLoad();
    // This reader never sends a transaction, so any keys will do.
    KeystoreTee unused = new KeystoreTee(TeeKeys.generate(crypto), crypto);
    return new Web3Chain(
        settings(url, appRegistry, kmsRegistry, kmsApp, TIMEOUT),
        unused,
        world.clock(),
        world.ticker(),
        world.chain(),
        world.scheduler(),
        ChainListener.NONE);
  }

  private static KmsConfig.Chain settings(
      URI url, Wallet appRegistry, Wallet kmsRegistry, AppId kmsApp, Duration timeout) {
    return new KmsConfig.Chain(
        List.of(url),
        appRegistry,
        kmsRegistry,
        kmsApp,
        0,
        Duration.ZERO,
        Duration.ZERO,
        timeout,
        BATCH,
        TIMEOUT,
        TIMEOUT);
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
      return new ToolWorld(System.getenv(), authorities, threads);
    } catch (ConfigException | IllegalArgumentException e) {
      throw new ToolException(e.getMessage());
    }
  }
}
