package io.novakms.node;

import io.novakms.debt.StoreTrust;
import io.novakms.model.KmsException;
import io.novakms.model.KmsException.Kind;
import io.novakms.peer.Peer;
import io.novakms.secret.VerifiedSecret;
import io.novakms.sync.SyncContext;
import io.novakms.sync.process.LossReports.Loss;
import io.novakms.sync.process.Waits;
import io.novakms.trust.TrustEvent;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;

/**
 * One operator's consent to salvage damaged journals. Each damaged member reads its intact records,
 * and this node then exchanges records with all of them, so that a value is lost only if all its
 * copies are. The members stay closed and in debt until the caller ends their losses. Every step
 * can be repeated. Not thread-safe: each operation has its own instance.
 */
final class ClusterSalvage {
  private static final Duration POLL = Duration.ofMillis(250);
  private static final Duration REPORT_TIME = Duration.ofSeconds(5);

  private final StoreTrust trust;
  private final Gate gate;
  private final Maintenance maintenance;
  private final ClusterRestore.Cluster cluster;
  private final SyncContext context;
  private final long end;

  /** The consent covers only these losses, and none that a member reports later. */
  private final Map<Peer, Loss> damaged =
      new ConcurrentSkipListMap<>(Comparator.comparing(Peer::wallet));

  /** Begins a consent whose steps may take {@code time} together. */
  ClusterSalvage(
      StoreTrust trust,
      Gate gate,
      Maintenance maintenance,
      ClusterRestore.Cluster cluster,
      Duration time) {
    this.trust = trust;
    this.gate = gate;
    this.maintenance = maintenance;
    this.cluster = cluster;
    this.context = cluster.context();
    this.end = context.ticker().nanos() + time.toNanos();
  }

  /**
   * Salvages this node's journal, if it is damaged.
   *
   * @throws KmsException UNAVAILABLE if that has not finished in time. It continues
   */
  void salvageOwn() {
    trust.apply(new TrustEvent.SalvageAllowed(trust.current().currentLoss()));
    if (!tickUntil(() -> !trust.current().hasUnreadDamage())) {
      throw unfinished("this node has not yet read the intact records of its journal");
    }
  }

  /**
   * Salvages at this node and at the members that report damage now, and gives each of them the
   * records of all.
   *
   * @throws KmsException UNAVAILABLE if that has not finished in time
   */
  void salvageAll() {
    for (Peer peer : exchangeReports(cluster.peers().get().peers())) {
      cluster
          .losses()
          .of(peer.wallet())
          .filter(Loss::isDamage)
          .ifPresent(loss -> damaged.put(peer, loss));
    }
    damaged.forEach((peer, loss) -> cluster.losses().allowSalvage(peer.wallet(), loss));
    exchangeReports(damaged.keySet());
    salvageOwn();
    // A comparison works in both directions: the first round gathers, and the second distributes.
    for (int round = 0; round < 2; round++) {
      damaged.keySet().forEach(this::compareWith);
    }
  }

  /** Ends the losses that {@link #salvageAll} has covered, and waits until this node catches up. */
  void acceptLosses() {
    boolean wasClosed = trust.current().holdsSalvage();
    trust.apply(TrustEvent.Simple.LOSS_ACCEPTED);
    damaged.forEach((peer, loss) -> cluster.losses().acceptDamage(peer.wallet(), loss));
    // Data that was merged during a member's debt does not count towards catching up.
    askAll(
        exchangeReports(damaged.keySet()),
        (secret, peer) -> cluster.repair().copyFrom(secret, peer));
    long patience = context.ticker().nanos() + REPORT_TIME.toNanos();
    tickUntil(
        () ->
            !wasClosed
                || gate.isReady() && context.catchUp().status().isCaughtUp()
                || context.ticker().nanos() - patience >= 0);
  }

  private void compareWith(Peer peer) {
    while (!isCompared(peer)) {
      if (!pause()) {
        throw unfinished(
            "the damaged member "
                + peer.url()
                + " has not yet exchanged its intact records (stop it to go on without them)");
      }
    }
  }

  /** A record that one side refuses, as over a quota, must not block the consent for ever. */
  private boolean isCompared(Peer peer) {
    return !exchangeReports(List.of(peer)).isEmpty()
        && !cluster.losses().hasUnreadDamage(peer.wallet())
        && !ask(
                List.of(peer),
                (secret, same) -> cluster.repair().copyTo(secret, same, this::hasTime),
                left())
            .isEmpty()
        && hasTime();
  }

  private List<Peer> exchangeReports(Collection<Peer> peers) {
    return askAll(peers, (secret, peer) -> cluster.process().exchangeReports(peer, secret));
  }

  private List<Peer> askAll(
      Collection<Peer> peers, BiFunction<VerifiedSecret, Peer, CompletableFuture<?>> call) {
    return ask(peers, call, REPORT_TIME);
  }

  /** Returns the peers with which {@code call} has succeeded within {@code time}. */
  private List<Peer> ask(
      Collection<Peer> peers,
      BiFunction<VerifiedSecret, Peer, CompletableFuture<?>> call,
      Duration time) {
    Set<Peer> answered = ConcurrentHashMap.newKeySet();
    CompletableFuture<?>[] calls =
        gate.lastVerifiedSecret().stream()
            .flatMap(
                secret ->
                    peers.stream()
                        .map(peer -> call.apply(secret, peer).thenRun(() -> answered.add(peer))))
            .toArray(CompletableFuture<?>[]::new);
    Waits.atMost(time, CompletableFuture.allOf(calls), context.scheduler());
    return peers.stream().filter(answered::contains).toList();
  }

  private boolean tickUntil(BooleanSupplier isDone) {
    while (!isDone.getAsBoolean()) {
      maintenance.tickNow();
      if (!pause()) {
        return false;
      }
    }
    return true;
  }

  private boolean pause() {
    if (!hasTime()) {
      return false;
    }
    Waits.atMost(POLL, new CompletableFuture<>(), context.scheduler());
    return true;
  }

  private boolean hasTime() {
    return !left().isZero() && !Thread.currentThread().isInterrupted();
  }

  private Duration left() {
    return Duration.ofNanos(Math.max(0, end - context.ticker().nanos()));
  }

  private static KmsException unfinished(String what) {
    return new KmsException(
        Kind.UNAVAILABLE,
        what + ". 'nova-kms node status' shows the progress there. Repeat this command");
  }
}
