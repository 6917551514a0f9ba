package io.novakms.wiring;

import io.novakms.config.KmsConfig;
import io.novakms.config.LiveSettings;
import io.novakms.crypto.CryptoProviders;
import io.novakms.disk.Disk;
import io.novakms.disk.FileLane;
import io.novakms.disk.NodeFiles;
import io.novakms.metrics.NodeMetrics;
import io.novakms.model.Scheduler;
import io.novakms.model.Ticker;
import io.novakms.node.Gate;
import io.novakms.peer.PeerCache;
import io.novakms.peer.UrlPolicy;
import io.novakms.tee.Envelopes;
import io.novakms.tee.PackedBodies;
import io.novakms.tee.ReplayGuard;
import io.novakms.tee.SealedSecrets;
import io.novakms.tee.SecretsOnLane;
import io.novakms.tee.SecretsScrub;
import io.novakms.tee.Tee;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.time.Clock;
import java.time.Duration;
import java.util.Optional;

/**
 * The parts that all other beans of a node build on: its settings, its world, its TEE, its disk,
 * its gate and its list of members.
 */
@NodeScoped
public final class LocalGraph {
  final KmsConfig config;
  final World world;
  final NodeShutdown shutdown;
  final TickRequests ticks = new TickRequests();
  final Scheduler scheduler;
  final CryptoProviders crypto;
  final Tee tee;
  @Produces @Singleton final NodeFiles files;

  /** Lists the data directory and reads its free space; empty if there is none. */
  final Optional<FileLane> listings;

  final UrlPolicy urls;
  @Produces @Singleton final LiveSettings settings;
  @Produces @Singleton final Clock clock;
  @Produces @Singleton final Ticker ticker;
  @Produces @Singleton final NodeMetrics metrics;
  @Produces @Singleton final Envelopes envelopes;
  @Produces @Singleton final Gate gate;
  @Produces @Singleton final PeerCache members;

  /** Throws a {@code KmsException} if the keystore or the data directory can't be used. */
  @Inject
  LocalGraph(KmsConfig config, World world, NodeShutdown shutdown) {
    this.config = config;
    this.world = world;
    this.settings = world.settings(config);
    this.shutdown = shutdown;
    this.clock = world.clock();
    this.ticker = world.ticker();
    this.scheduler = world.scheduler();
    this.crypto = world.crypto().withRandom(world.random());
    this.tee = world.tee(config, crypto);
    Optional<Disk> directory = world.disk(config);
    this.urls = new UrlPolicy(config.inEnclave(), config.peers().allowPrivateAddresses());
    this.metrics = new NodeMetrics(crypto, ticker);
    this.files = new NodeFiles(directory, world.diskExecutor(), scheduler, ticker, metrics.disk());
    this.listings = files.newDirectoryLane("KMS_DATA_DIR");
    this.envelopes =
        new Envelopes(
            tee,
            new ReplayGuard(crypto, ReplayGuard.DEFAULT_CAPACITY),
            Optional.of(new PackedBodies(crypto)));
    this.gate = new Gate(clock, ticker, config.store().maxClockSkew());
    this.members =
        new PeerCache(
            tee::wallet, config.chain().kmsAppId(), urls, ticker, clock, config.tick().lease());
    shutdown.register(NodeShutdown.Part.FILES, () -> files.close(NodeShutdown.FLUSH));
    shutdown.register(NodeShutdown.Part.METRICS, metrics::close);
  }

  /** Returns the files beside the keystore, on a new lane; empty if the TEE keeps no secrets. */
  Optional<SealedSecrets> secretFiles(String name) {
    return tee.sealedSecrets().map(found -> new SecretsOnLane(found, files.newLane(name)));
  }

  /** Returns a periodic check of those files, on a new lane. */
  Optional<SecretsScrub> secretsScrub() {
    return tee.sealedSecrets()
        .map(found -> new SecretsScrub(found, files.newLane("its master secrets"), ticker));
  }

  /** Returns the time limit for one request to a peer. */
  Duration requestTime() {
    return config.peers().requestTimeout();
  }
}
