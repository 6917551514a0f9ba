package io.novakms.sync.legacy;

import io.novakms.model.AppId;
import io.novakms.model.Wallet;
import io.novakms.peer.Peer;
import io.novakms.peer.PeerHealthMonitor;
import io.novakms.peer.PeerSet;
import io.novakms.peer.Probe;
import io.novakms.quorum.CatchUp;
import io.novakms.quorum.Members;
import io.novakms.secret.VerifiedSecret;
import io.novakms.store.DataStore;
import io.novakms.sync.NativeMembers;
import io.novakms.sync.RecordIntake;
import io.novakms.sync.SyncContext;
import io.novakms.sync.push.DeltaPush;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * The entry point of this package. Tells {@link CatchUp} which members are native, and takes what
 * they hold. A member that gave no status the last time may have started since, as either kind, and
 * a legacy one may have taken values that no other member has. Safe for use by many threads.
 */
public final class LegacyMembers {
  private final Supplier<PeerSet> peers;
  private final PeerHealthMonitor health;
  private final NativeMembers natives;
  private final CatchUp catchUp;
  private final LegacyPull pull;
  private final Executor scheduler;

  /**
   * Nothing is asked yet.
   *
   * @param peers the other members
   * @param intake where their records go
   * @param openings how often this node's gate has opened
   */
  public LegacyMembers(
      SyncContext context,
      Supplier<PeerSet> peers,
      PeerHealthMonitor health,
      DataStore store,
      RecordIntake intake,
      DeltaPush push,
      LongSupplier openings) {
    this.peers = peers;
    this.health = health;
    this.natives = new NativeMembers(context.transport()::kind);
    this.catchUp = context.catchUp();
    this.scheduler = context.scheduler();
    this.pull =
        new LegacyPull(context, intake, health::confirmed, openings, store::values, push::deliver);
  }

  /** Tells the members of a tick apart, before anything depends on it. */
  public void classify(PeerSet members) {
    classify(() -> members);
  }

  /** Reads {@code members} under a lock, so that no older ones are passed on after them. */
  private synchronized void classify(Supplier<PeerSet> members) {
    PeerSet now = members.get();
    Set<Wallet> legacy = natives.seen(now);
    Set<Wallet> askable = now.wallets();
    askable.removeAll(legacy);
    catchUp.know(new Members(askable, legacy));
  }

  /** Starts the pulls that are due; returns at once. For each tick. */
  public void pull(VerifiedSecret secret, PeerSet members) {
    pull.run(secret, members);
  }

  /** What a read of {@code app} that finds no value has to wait for; starts nothing. */
  public LegacyHoldings holdings(AppId app) {
    List<Peer> silent =
        peers.get().peers().stream()
            .filter(peer -> health.confirmed(peer.wallet()).flatMap(Probe::status).isEmpty())
            .toList();
    return new LegacyHoldings(app, silent, legacyByNow());
  }

  /**
   * Starts the probes and pulls that {@code holdings} waits for; returns at once. Each ends in a
   * bounded time ({@link LegacyPull#cover}, {@link PeerHealthMonitor#renew}).
   *
   * @param reader runs each change of {@code holdings} at once, under its lock
   */
  public void fetch(VerifiedSecret secret, LegacyHoldings holdings, Executor reader) {
    Consumer<Wallet> take =
        member ->
            pull.cover(secret, member)
                .thenAcceptAsync(
                    coverage -> reader.execute(() -> holdings.pulled(member, coverage)), scheduler);
    holdings.toPull().forEach(take);
    for (Peer peer : holdings.toProbe()) {
      health
          .renew(peer)
          .thenRunAsync(
              () -> {
                boolean isLegacy = legacyByNow().contains(peer.wallet());
                reader.execute(() -> holdings.probed(peer.wallet(), isLegacy));
                if (isLegacy) {
                  take.accept(peer.wallet());
                }
              },
              scheduler);
    }
  }

  /** Members may have reported since the last tick what they are. */
  private Set<Wallet> legacyByNow() {
    // Before the first tick has read the members there seem to be none.
    if (catchUp.members().isPresent()) {
      classify(peers);
      pull.know(peers.get());
    }
    return catchUp.members().map(Members::legacy).orElse(Set.of());
  }
}
