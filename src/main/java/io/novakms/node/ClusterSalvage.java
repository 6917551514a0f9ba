package io.novakms.node;

import io.novakms.debt.StoreTrust;
import io.novakms.model.KmsException;
import io.novakms.model.Reason;
import io.novakms.model.Wallet;
import io.novakms.peer.Peer;
import io.novakms.peer.PeerStatus;
import io.novakms.sync.SyncContext;
import io.novakms.sync.process.LossReports.Loss;
import io.novakms.sync.process.ProcessWatch;
import io.novakms.trust.TrustEvent;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * One operator's consent to salvage damaged journals. Each damaged member reads its intact records,
 * and this node then exchanges records with all of them, so that a value is lost only if all its
 * copies are. The members stay closed and in debt until the caller ends their losses.
 *
 * <p>A step throws a {@link KmsException} UNAVAILABLE if its {@link Patience} ends, and can then be
 * repeated. Not thread-safe: each operation has its own instance.
 */
final class ClusterSalvage {
  private static final Duration REPORT_TIME = Duration.ofSeconds(5);

  /** The reasons of a closed member that does not know yet whether its journal needs a salvage. */
  private static final Set<String> READING =
      Set.of(Reason.STARTING.code(), Reason.JOURNAL_LOADING.code());

  private final LossConsent local;
  private final StoreTrust trust;
  private final OtherMembers members;
  private final SyncContext context;
  private final Patience patience;

  /** The consent covers only these losses, and none that a member reports later. */
  private final Map<Peer, Loss> damaged = new TreeMap<>(Comparator.comparing(Peer::wallet));

  private long ownLoss;

  /** The progress that each member has stated last. */
  private final Map<Wallet, Long> progress = new ConcurrentHashMap<>();

  /** Begins a consent whose steps may take {@code time} together. */
  ClusterSalvage(LossConsent local, Duration time) {
    this.local = local;
    this.trust = local.trust();
    this.members = local.members();
    this.context = members.context();
    this.patience = new Patience(context, time);
  }

  /** Waits until this node knows whether its journal is damaged. */
  void awaitOwnReading() {
    awaitOwn(
        () -> trust.current().isDamaged() || !local.gate().isClosedFor(Reason.JOURNAL_LOADING),
        "this node is still reading its journal");
  }

  /** Salvages this node's journal, if it is damaged. */
  void salvageOwn() {
    boolean isReading = trust.current().isDamaged();
    ownLoss = trust.current().currentLoss();
    trust.apply(new TrustEvent.SalvageAllowed(ownLoss));
    local.journal().ifPresent(JournalReading::salvageIfAllowed);
    // A consent applies to the incarnation, which begins only after the reading.
    awaitOwn(
        () ->
            !trust.current().hasUnreadDamage()
                && (!isReading || context.catchUp().reported().isPresent()),
        "this node has not yet read the intact records of its journal");
  }

  /** Salvages at this node and at all damaged members, and gives each of them all records. */
  void salvageAll() {
    List<Peer> peers = List.copyOf(members.peers().get().peers());
    stillReading(peers).forEach(this::awaitReading);
    for (Peer peer : exchangeReports(peers)) {
      Optional<Loss> damage = members.losses().of(peer.wallet()).filter(Loss::isDamage);
      damage.ifPresent(loss -> damaged.put(peer, loss));
    }
    // Each member passes this report to its JournalReading.salvageIfAllowed.
    damaged.forEach((peer, loss) -> members.losses().allowSalvage(peer.wallet(), loss));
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
    if (trust.current().currentLoss() == ownLoss) {
      trust.apply(TrustEvent.Simple.LOSS_ACCEPTED);
    }
    damaged.forEach((peer, loss) -> members.losses().acceptDamage(peer.wallet(), loss));
    // Data that was merged during a member's debt does not count towards catching up.
    members.ask(
        exchangeReports(damaged.keySet()),
        (secret, peer) -> members.repair().copyFrom(secret, peer),
        REPORT_TIME);
    Patience opening = new Patience(context, REPORT_TIME);
    while (wasClosed
        && !(local.gate().isReady() && context.catchUp().status().isCaughtUp())
        && opening.hasTime()) {
      local.maintenance().tickNow();
      opening.pause(Patience.POLL);
    }
  }

  /** Runs ticks meanwhile, which renew the gate's reason and repeat an attempt that has failed. */
  private void awaitOwn(BooleanSupplier isDone, String otherwise) {
    BooleanSupplier step =
        () -> {
          if (isDone.getAsBoolean()) {
            return true;
          }
          local.maintenance().tickNow();
          return false;
        };
    await(step, members.process()::progress, otherwise);
  }

  /** The status is not signed, but a forged one can only delay the consent or hide a member. */
  private List<Peer> stillReading(List<Peer> peers) {
    Set<Peer> reading = ConcurrentHashMap.newKeySet();
    members.ask(
        peers,
        (secret, peer) ->
            context.transport().status(peer).thenApply(s -> isReading(s) && reading.add(peer)),
        REPORT_TIME);
    return peers.stream().filter(reading::contains).toList();
  }

  private static boolean isReading(PeerStatus status) {
    return status.details().reason().filter(READING::contains).isPresent();
  }

  private void awaitReading(Peer peer) {
    await(
        () -> stillReading(List.of(peer)).isEmpty(),
        () -> progressAfterAsking(peer),
        "the member %s is still reading its journal, which may be damaged".formatted(peer.url())
            + " (stop it to go on without it)");
  }

  private void compareWith(Peer peer) {
    await(
        () -> isCompared(peer),
        () -> progressAfterAsking(peer) + members.process().progress(),
        "the damaged member %s has not yet exchanged its intact records".formatted(peer.url())
            + " (stop it to go on without them)");
  }

  /** A record that one side refuses, as over a quota, must not block the consent for ever. */
  private boolean isCompared(Peer peer) {
    return !exchangeReports(List.of(peer)).isEmpty()
        && !members.losses().hasUnreadDamage(peer.wallet())
        && !members
            .ask(
                List.of(peer),
                (secret, same) -> members.repair().copyTo(secret, same, patience::hasTime),
                patience.left())
            .isEmpty()
        && patience.hasTime();
  }

  private long progressAfterAsking(Peer peer) {
    exchangeReports(List.of(peer));
    return progress.getOrDefault(peer.wallet(), 0L);
  }

  private List<Peer> exchangeReports(Collection<Peer> peers) {
    return members.ask(
        peers,
        (secret, peer) ->
            members
                .process()
                .exchangeReports(peer, secret)
                .thenAccept(report -> progress.put(peer.wallet(), ProcessWatch.progressIn(report))),
        REPORT_TIME);
  }

  private void await(BooleanSupplier step, LongSupplier advance, String otherwise) {
    if (!patience.repeat(step, advance)) {
      String next = ". 'nova-kms node status' shows the progress there. Repeat this command";
      throw KmsException.unavailable(otherwise + next);
    }
  }
}
