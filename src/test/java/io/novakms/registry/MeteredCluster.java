package io.novakms.registry;

import io.novakms.crypto.CryptoProviders;
import io.novakms.registry.ScriptedProvider.Script;
import io.novakms.registry.rpc.ChainException;
import io.novakms.registry.rpc.ChainListener;
import io.novakms.tee.KeystoreTee;
import io.novakms.tee.TeeKeys;
import io.novakms.testing.ManualTime;
import io.novakms.testing.TestParts;
import java.io.InterruptedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;

/**
 * The registry of a cluster, as a node reads it through a provider with limits. Time passes only
 * where the provider takes it, or the node waits for it.
 */
public final class MeteredCluster implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private final ManualTime time = new ManualTime();
  private final MemoryRegistry registry = new MemoryRegistry();
  private final ScriptedProvider provider = ScriptedProvider.answering(registry);
  private final int members;
  private final Web3Chain chain;

  /** A cluster of {@code members}, of which nothing was read yet. */
  public MeteredCluster(ProviderLimits limits, int members) {
    this.members = members;
    registry.withPeers(members);
    Script limited = limits.script(time::nanos, () -> registry.head, registry);
    provider.follow(
        batch -> {
          Duration needed = limits.needed(batch);
          if (needed.compareTo(TIMEOUT) > 0) {
            time.advance(TIMEOUT);
            throw new InterruptedIOException("timeout");
          }
          time.advance(needed);
          return limited.reply(batch);
        });
    chain =
        new Web3Chain(
            ChainSettings.at(URI.create("http://provider.example")).with(TIMEOUT).build(),
            new KeystoreTee(
                TeeKeys.generate(CryptoProviders.available()), CryptoProviders.available()),
            time,
            time,
            (url, timeout, most) -> provider.transport(),
            new SkippedPauses(TestParts.scheduler(Runnable::run), time::advance),
            ChainListener.NONE);
  }

  /** Reads all that a tick does; returns whether the record of each member is there. */
  public boolean read() {
    try {
      ChainSnapshot snapshot = chain.read();
      return snapshot.members().size() == members && snapshot.unknown().isEmpty();
    } catch (ChainException e) {
      return false;
    }
  }

  /** Looks up an app, as a request does. */
  void findApp() {
    chain.find(Structs.wallet(2));
  }

  /** Makes a block in which nothing of the registry changes. */
  public void mine() {
    registry.head++;
  }

  /** Gives one member another URL. */
  void renameOne() {
    Structs.InstanceFields fields = Structs.instance(1, Structs.wallet(1));
    fields.url = ("https://node-" + registry.head + ".example").getBytes(StandardCharsets.UTF_8);
    registry.answer(registry.apps.getInstanceByWallet(Structs.wallet(1)), fields.encoded());
  }

  /** How much time has passed since the beginning. */
  public Duration elapsed() {
    return Duration.ofNanos(time.nanos());
  }

  /** Lets time pass until {@code then}, counted from the beginning. */
  void waitUntil(Duration then) {
    time.advance(then.minus(elapsed()));
  }

  @Override
  public void close() {
    chain.close();
  }
}
