package io.novakms.testing;

import io.novakms.config.KmsConfig;
import io.novakms.disk.Disk;
import io.novakms.disk.FileDisk;
import io.novakms.model.Scheduler;
import io.novakms.model.Ticker;
import io.novakms.peer.PeerException;
import io.novakms.peer.PeerException.Fault;
import io.novakms.peer.PeerHttp;
import io.novakms.registry.MemoryRegistry;
import io.novakms.registry.RegisteredApps;
import io.novakms.registry.ScriptedProvider;
import io.novakms.registry.rpc.RpcTransport;
import io.novakms.wiring.Substitutes;
import io.novakms.wiring.World;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;

/** A world without network, but for the id of its chain; it substitutes the parts that need one. */
public abstract class OfflineWorld implements World, Substitutes {
  private final Clock clock;
  private final Ticker ticker;
  private final Scheduler scheduler;
  private final SecureRandom random = new SecureRandom();

  protected OfflineWorld(Clock clock, Ticker ticker, Executor executor) {
    this.clock = clock;
    this.ticker = ticker;
    this.scheduler = TestParts.scheduler(executor);
  }

  @Override
  public Clock clock() {
    return clock;
  }

  @Override
  public Ticker ticker() {
    return ticker;
  }

  @Override
  public Scheduler scheduler() {
    return scheduler;
  }

  @Override
  public SecureRandom random() {
    return random;
  }

  @Override
  public Optional<Disk> disk(KmsConfig config) {
    return config.dataDir().map(OfflineWorld::directory);
  }

  private static Disk directory(Path path) {
    try {
      return new FileDisk(path);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public RpcTransport.Factory chain() {
    return (url, timeout, maxAnswerBytes) -> noChain();
  }

  @Override
  public PeerHttp.Factory peers() {
    return (settings, policy) -> new NoNetwork();
  }

  @Override
  public Substitutes substitutes() {
    return this;
  }

  /** A registry that has every app. */
  @Override
  public RegisteredApps.Register register(RegisteredApps.Register real) {
    return apps -> apps.stream().collect(Collectors.toMap(app -> app, app -> true));
  }

  /** Tells its id, 31337, and nothing else. */
  private static RpcTransport noChain() {
    ScriptedProvider provider = ScriptedProvider.answering(new MemoryRegistry());
    provider.follow(
        batch -> {
          if (!batch.findValuesAsString("method").stream().allMatch("eth_chainId"::equals)) {
            throw new IOException("there is no chain in this test");
          }
          return provider.proper(batch);
        });
    return provider.transport();
  }

  private static final class NoNetwork implements PeerHttp {
    @Override
    public CompletableFuture<Answer> send(
        Request request, Duration time, ToIntFunction<Head> limit) {
      return CompletableFuture.failedFuture(
          new PeerException(Fault.UNREACHABLE, "there is no network in this test"));
    }

    @Override
    public void close() {
      // Nothing is open.
    }
  }
}
