package io.novakms.sync.membership;

import io.novakms.message.MembershipJson;
import io.novakms.message.MembershipReport;
import io.novakms.model.Reason;
import io.novakms.model.Ticker;
import io.novakms.model.Wallet;
import io.novakms.peer.Failures;
import io.novakms.peer.Peer;
import io.novakms.peer.PeerKind;
import io.novakms.peer.PeerSet;
import io.novakms.peer.PeerStatus;
import io.novakms.peer.PeerTransport;
import io.novakms.quorum.Memberships;
import io.novakms.secret.VerifiedSecret;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Finds out when removed members can no longer serve in a former membership: when they have been
 * told of their removal, when they report it themselves, or when their lease must have ended.
 * Nothing else is taken from a removed member, which may have been removed for a reason. Safe for
 * use by many threads.
 */
public final class Departures {
  private final PeerTransport transport;
  private final Memberships memberships;

  private final Ticker ticker;
  private final Duration requestTime;
  private final Duration lease;

  // All guarded by the lock of this object.
  private final Map<Wallet, Peer> records = new HashMap<>();
  private final Set<Wallet> wereNative = new HashSet<>();
  private final Map<Wallet, Departure> departures = new HashMap<>();

  /** One removal of one member. */
  private final class Departure {
    private final long noticedNanos = ticker.nanos();
    private boolean isAsked;
    private boolean isConfirmed;
  }

  /**
   * Creates the tracker of a node.
   *
   * @param transport must not learn from responses
   * @param lease how long a node can serve after its removal from the registry
   */
  public Departures(
      PeerTransport transport,
      Memberships memberships,
      Ticker ticker,
      Duration requestTime,
      Duration lease) {
    this.transport = transport;
    this.memberships = memberships;

    this.ticker = ticker;
    this.requestTime = requestTime;
    this.lease = lease;
  }

  /** Updates {@link Memberships#departed()} after a reading of the registry. */
  synchronized void update(PeerSet peers) {
    Set<Wallet> removed = memberships.log().removed();
    removed.removeIf(peers::mayBePeer);
    records.keySet().removeIf(wallet -> !removed.contains(wallet) && !peers.mayBePeer(wallet));
    wereNative.retainAll(removed);
    for (Peer peer : peers.peers()) {
      records.put(peer.wallet(), peer);
      if (transport.kind(peer) == PeerKind.NATIVE) {
        wereNative.add(peer.wallet());
      }
    }
    departures.keySet().retainAll(removed);
    removed.forEach(wallet -> departures.putIfAbsent(wallet, new Departure()));
    publish();
  }

  /**
   * Sends {@code report} to the removed members that may still serve. Their providers may have
   * stalled, and no member answers their requests any more.
   *
   * @param confirmed runs after each departure that a response confirms
   */
  void announce(VerifiedSecret secret, MembershipReport report, Runnable confirmed) {
    for (Map.Entry<Peer, Departure> removed : unasked().entrySet()) {
      Failures.caught(() -> ask(secret, report, removed.getKey()))
          .whenComplete(
              (hasLeft, failure) -> {
                if (ended(removed.getValue(), failure == null && hasLeft)) {
                  confirmed.run();
                }
              });
    }
  }

  private CompletableFuture<Boolean> ask(
      VerifiedSecret secret, MembershipReport report, Peer peer) {
    return transport
        .sync(peer, report.toRequest(), Optional.of(secret.syncMac()), requestTime)
        .thenApply(response -> MembershipJson.log(response).isPresent())
        .exceptionallyCompose(refused -> confirmsRemoval(peer, report));
  }

  /** Nobody signs a status, so the member's wallet must confirm it. */
  private CompletableFuture<Boolean> confirmsRemoval(Peer peer, MembershipReport report) {
    long lastListed =
        report.log().former().stream().mapToLong(old -> old.seenAt().block()).max().orElse(0);
    return transport
        .status(peer)
        .thenCompose(
            status ->
                hasLeft(status, lastListed)
                    ? transport.confirmsRemoval(peer, lastListed)
                    : CompletableFuture.completedFuture(false));
  }

  /** A node whose provider has not reached its registration yet is not registered either. */
  private static boolean hasLeft(PeerStatus status, long lastListed) {
    return status.details().reason().equals(Optional.of(Reason.NOT_REGISTERED.code()))
        && status.details().block().orElse(0) > lastListed;
  }

  private synchronized Map<Peer, Departure> unasked() {
    Map<Peer, Departure> unasked = new LinkedHashMap<>();
    departures.forEach(
        (wallet, departure) -> {
          if (records.containsKey(wallet) && !departure.isAsked && !hasDeparted(wallet)) {
            departure.isAsked = true;
            unasked.put(records.get(wallet), departure);
          }
        });
    return unasked;
  }

  private synchronized boolean ended(Departure departure, boolean hasLeft) {
    departure.isAsked = false;
    departure.isConfirmed = hasLeft;
    publish();
    return hasLeft;
  }

  private void publish() {
    Set<Wallet> departed = new HashSet<>(departures.keySet());
    departed.removeIf(wallet -> !hasDeparted(wallet));
    memberships.departed(departed);
  }

  /** A native member never counted in more than its own reading. */
  private boolean hasDeparted(Wallet wallet) {
    Departure departure = departures.get(wallet);
    return departure.isConfirmed
        || wereNative.contains(wallet)
        || ticker.nanos() - departure.noticedNanos >= lease.toNanos();
  }
}
