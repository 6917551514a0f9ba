package io.novakms.node;

import static java.util.stream.Collectors.toMap;

import io.novakms.config.KmsConfig;
import io.novakms.model.Wallet;
import io.novakms.peer.Peer;
import io.novakms.peer.PeerException;
import io.novakms.peer.PeerKinds;
import io.novakms.peer.PeerSet;
import io.novakms.peer.Probe;
import io.novakms.sync.push.PeerProgress;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The other members as this node sees them. The membership is of the instant of the snapshot. The
 * probes and the progress of pushes cost a walk over all members: each is read at the first call,
 * and stays the same from then on. Safe for use by many threads.
 */
public final class ClusterSnapshot {
  private final PeerSet members;
  private final PeerKinds kinds;
  private final Function<Wallet, Optional<Probe>> lastProbe;
  private final Supplier<List<PeerProgress>> progress;
  private List<PeerSnapshot> peers;
  private Map<Wallet, PeerProgress> pushes;

  ClusterSnapshot(
      PeerSet members,
      PeerKinds kinds,
      Function<Wallet, Optional<Probe>> lastProbe,
      Supplier<List<PeerProgress>> progress) {
    this.members = members;
    this.kinds = kinds;
    this.lastProbe = lastProbe;
    this.progress = progress;
  }

  /** The membership as the registry last gave it. */
  public PeerSet members() {
    return members;
  }

  /** Returns what each member runs. Unlike the rest, this follows later responses. */
  public PeerKinds kinds() {
    return kinds;
  }

  /** The other members, in the order of their wallets. Takes O(members) the first time. */
  public synchronized List<PeerSnapshot> peers() {
    if (peers == null) {
      peers =
          members.peers().stream()
              .map(peer -> new PeerSnapshot(peer, lastProbe.apply(peer.wallet())))
              .toList();
    }
    return peers;
  }

  /** Returns the other members, without the probes that are too old to be believed. */
  public List<PeerSnapshot> currentPeers(Instant now, KmsConfig config) {
    Instant oldest = now.minus(config.peers().cacheTtl()).minus(config.tick().lease());
    return peers().stream().map(peer -> unlessStale(peer, oldest)).toList();
  }

  /** A node whose ticks stop early probes nobody. What it found before is unknown by now. */
  private static PeerSnapshot unlessStale(PeerSnapshot peer, Instant oldest) {
    return new PeerSnapshot(peer.peer(), peer.probe().filter(p -> p.checkedAt().isAfter(oldest)));
  }

  /** Returns {@link Probe#roundTrip} for each member whose current probe has one. */
  public SortedMap<Wallet, Duration> roundTrips(Instant now, KmsConfig config) {
    SortedMap<Wallet, Duration> times = new TreeMap<>();
    for (PeerSnapshot one : currentPeers(now, config)) {
      one.probe().flatMap(Probe::roundTrip).ifPresent(time -> times.put(one.peer().wallet(), time));
    }
    return times;
  }

  /**
   * How far the pushes to the peer with this wallet have come; empty where none was begun. Takes
   * O(members) the first time.
   */
  public synchronized Optional<PeerProgress> push(Wallet wallet) {
    if (pushes == null) {
      pushes = progress.get().stream().collect(toMap(PeerProgress::peer, push -> push));
    }
    return Optional.ofNullable(pushes.get(wallet));
  }

  /** Returns how {@code peer} takes part in this node's majorities. */
  public Participation participation(PeerSnapshot peer) {
    return Participation.of(peer, push(peer.peer().wallet()));
  }

  /**
   * Returns why this node declines to connect to a member, which may well be running: its
   * certificate, its address or its record. Empty if it does not.
   */
  public Optional<String> rejection(Wallet member) {
    return Optional.ofNullable(members.unknown().get(member))
        .map(why -> "its record can't be read: " + why)
        .or(() -> members.peer(member).flatMap(Peer::fault))
        .or(
            () ->
                peers().stream()
                    .filter(peer -> peer.peer().wallet().equals(member))
                    .flatMap(peer -> peer.probe().stream())
                    .filter(probe -> !probe.reachable())
                    .flatMap(probe -> probe.failure().stream())
                    .filter(failure -> failure.fault() == PeerException.Fault.UNTRUSTED)
                    .map(Probe.Failure::why)
                    .findFirst());
  }
}
