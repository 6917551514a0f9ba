package io.novakms.wiring;

import io.novakms.audit.AuditLog;
import io.novakms.auth.CallerAuthentication;
import io.novakms.auth.Channels;
import io.novakms.auth.NonceStore;
import io.novakms.auth.ProofOfPossession;
import io.novakms.auth.RateLimits;
import io.novakms.config.KmsConfig;
import io.novakms.crypto.Eip191;
import io.novakms.journal.DurableLog;
import io.novakms.metrics.NodeMetrics;
import io.novakms.model.Ticker;
import io.novakms.model.Wallet;
import io.novakms.model.WriteConcern;
import io.novakms.peer.PeerHealthMonitor;
import io.novakms.peer.PeerSet;
import io.novakms.registry.AppAuthorizer;
import io.novakms.registry.AppDirectory;
import io.novakms.secret.VerifiedSecret;
import io.novakms.store.DataStore;
import io.novakms.store.StoreLimits;
import io.novakms.sync.SyncContext;
import io.novakms.sync.push.DeltaPush;
import io.novakms.sync.push.ReplicatedWrites;
import io.novakms.tee.Envelopes;
import io.novakms.tee.KeystoreTee;
import io.novakms.tee.ReplayGuard;
import io.novakms.tee.Tee;
import io.novakms.tee.TeeKeys;
import java.time.Clock;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Second copies of the parts of a node in which a request leaves a trace, for requests that are to
 * leave none. They have no disk and no peer, nobody reads them, and they need not be closed.
 */
public record ScratchParts(
    Tee tee,
    NodeMetrics metrics,
    AuditLog audit,
    Envelopes envelopes,
    NonceStore nonces,
    Channels channels,
    CallerAuthentication callers,
    RateLimits limits,
    AppAuthorizer apps,
    DataStore store,
    ReplicatedWrites writes) {
  private static final int REMEMBERED = 1 << 12;

  /**
   * Empty ones, set up as those of {@code node}, but without limits on rates.
   *
   * @param secret what the store is under
   * @param directory takes the place of the registry
   */
  static ScratchParts of(
      LocalGraph node, SyncContext context, VerifiedSecret secret, AppDirectory directory) {
    World world = node.world;
    KmsConfig config = node.config;
    Clock clock = world.clock();
    Ticker ticker = world.ticker();
    Duration window = config.auth().popTimeout();
    // Keys in this process count what is asked of them. The way to an enclave's is to get warm.
    Tee tee =
        node.tee.agreements().isPresent()
            ? new KeystoreTee(TeeKeys.generate(world.crypto()), world.crypto())
            : node.tee;
    Supplier<Wallet> self = tee::wallet;
    NodeMetrics metrics = new NodeMetrics(world.crypto(), ticker);
    NonceStore nonces = new NonceStore(REMEMBERED, window, ticker, world.random());
    DurableLog log = DurableLog.none(world.scheduler());
    DataStore store =
        new DataStore(self, StoreLimits.of(config.store()), clock, clock, world.random(), log);
    store.switchTo(secret.hash());
    return new ScratchParts(
        tee,
        metrics,
        AuditLog.discarding(config.auth().plainAuditNames(), clock, ticker),
        new Envelopes(tee, new ReplayGuard(world.crypto(), REMEMBERED)),
        nonces,
        new Channels(tee, world.crypto(), ticker),
        new CallerAuthentication(
            new ProofOfPossession(self, new Eip191(world.crypto()), nonces, clock, window), false),
        RateLimits.unlimited(ticker),
        new AppAuthorizer(
            directory,
            Duration.ofSeconds(1),
            Duration.ZERO,
            config.chain().timeout(),
            () -> 1,
            ticker,
            world.scheduler()),
        store,
        new ReplicatedWrites(
            pushToNobody(node, context, secret, store),
            log,
            // A stronger concern would wait for a majority of the real members.
            new KmsConfig.Writes(
                WriteConcern.LOCAL, config.writes().timeout(), config.writes().createOnly()),
            metrics.writes(),
            world.scheduler(),
            ticker));
  }

  private static DeltaPush pushToNobody(
      LocalGraph node, SyncContext context, VerifiedSecret secret, DataStore store) {
    World world = node.world;
    PeerHealthMonitor health =
        new PeerHealthMonitor(
            context.transport(),
            world.scheduler(),
            world.ticker(),
            world.clock(),
            node.config.peers().cacheTtl(),
            1);
    DeltaPush push =
        new DeltaPush(
            context, store.feed(), health, world.clock(), world.random(), Optional.empty());
    push.push(secret, PeerSet.NONE);
    return push;
  }
}
