package io.novakms.sync.snapshot;

import io.novakms.model.NotReady;
import io.novakms.model.Plural;
import io.novakms.model.Reason;
import io.novakms.model.Wallet;
import io.novakms.peer.Peer;
import io.novakms.peer.PeerSet;
import io.novakms.peer.PeerStatus;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * The peers that may give a node its snapshot. They have their turns in rounds: each is tried once
 * before any is tried again, and one whose download is incomplete goes on first. Not thread-safe.
 */
final class SnapshotSources {
  private final Map<Wallet, SnapshotTransfer> transfers = new HashMap<>();
  private final Set<Wallet> tried = new HashSet<>();
  private final Set<Wallet> waiting = new HashSet<>();
  private boolean someServe;
  private boolean someLostData;
  private final Map<Wallet, String> tooLarge = new TreeMap<>();
  private boolean reportedTooLarge;
  private String lastFailure = "";

  /** Forgets what former members gave. */
  void retain(PeerSet peers) {
    for (Wallet wallet : List.copyOf(transfers.keySet())) {
      boolean isUsable =
          transfers.get(wallet).isRunning()
              ? peers.peer(wallet).isPresent()
              : peers.mayBePeer(wallet);
      if (!isUsable) {
        transfers.remove(wallet).cancel();
      }
    }
    tooLarge.keySet().removeIf(wallet -> !peers.mayBePeer(wallet));
  }

  /**
   * The peers still to be tried in this round: first those with an incomplete download. Each node
   * begins with another peer, so that not all nodes ask the same one at once.
   */
  List<Peer> untried(PeerSet peers, Wallet self) {
    List<Peer> order = new ArrayList<>(peers.peers());
    Collections.rotate(order, order.isEmpty() ? 0 : self.hashCode() % order.size());
    order.removeIf(peer -> tried.contains(peer.wallet()));
    order.sort(
        Comparator.comparing(
            peer -> transfer(peer).filter(begun -> begun.records() > 0).isEmpty()));
    return order;
  }

  /** Returns the peer whose transfer only the end of an attempt has interrupted, if any. */
  Optional<Peer> current(PeerSet peers) {
    return peers.peers().stream()
        .filter(peer -> transfer(peer).filter(SnapshotTransfer::isRunning).isPresent())
        .findFirst();
  }

  Optional<SnapshotTransfer> transfer(Peer peer) {
    return Optional.ofNullable(transfers.get(peer.wallet()));
  }

  /** Makes sure that there is a transfer from {@code peer} that fits its kind. */
  void prepare(Peer peer, Supplier<SnapshotTransfer> fresh) {
    if (transfer(peer).filter(begun -> begun.fits(peer)).isEmpty()) {
      transfers.put(peer.wallet(), fresh.get());
    }
  }

  /** Tells the other transfers that this one has brought records. */
  void delivered(SnapshotTransfer transfer) {
    transfers.values().stream()
        .filter(other -> other != transfer)
        .forEach(SnapshotTransfer::overtaken);
  }

  /** Aborts the request in flight. */
  void cancel() {
    transfers.values().forEach(SnapshotTransfer::cancel);
  }

  /** Notes whether {@code peer} claims to serve, or waits for a snapshot or for lost data. */
  void reported(Peer peer, PeerStatus status) {
    someServe |= status.servesPeers();
    someLostData |= status.awaitsLostData();
    if (status.awaitsLostData()
        || status.details().reason().equals(Optional.of(Reason.AWAITING_SNAPSHOT.code()))) {
      waiting.add(peer.wallet());
    }
  }

  /** Returns whether {@code member} has said in this round that it waits for a snapshot. */
  boolean isWaiting(Wallet member) {
    return waiting.contains(member);
  }

  /** Returns whether a peer has said in this round that its data was lost. */
  boolean someLostData() {
    return someLostData;
  }

  /** That {@code peer} did not give its snapshot in this round. */
  void failed(Peer peer, String why) {
    tried.add(peer.wallet());
    lastFailure = "; last: peer " + peer.wallet() + ": " + why;
  }

  /** Takes note of a transfer whose turn has ended without success. */
  void ended(Peer peer, SnapshotTransfer.End end) {
    Wallet wallet = peer.wallet();
    tooLarge.remove(wallet);
    if (end.outcome() == SnapshotTransfer.Outcome.TOO_LARGE) {
      tooLarge.put(wallet, peer.url() + " (" + wallet + ": " + end.detail() + ")");
    }
    failed(peer, end.detail());
  }

  /** Whether every member was asked in this round, and none claims to serve other nodes. */
  boolean noneServes(PeerSet peers) {
    return !someServe && peers.unknown().isEmpty() && allTried(peers);
  }

  /** Whether every member was asked in this round, and waits for a snapshot itself. */
  boolean allWait(PeerSet peers) {
    return noneServes(peers) && waiting.containsAll(peers.wallets());
  }

  /** What is missing after an attempt; where each peer was tried, the next one begins a round. */
  NotReady endOfAttempt(PeerSet peers) {
    Optional<String> progress =
        current(peers).flatMap(this::transfer).flatMap(SnapshotTransfer::progress);
    if (progress.isPresent()) {
      return new NotReady(Reason.AWAITING_SNAPSHOT, progress.get());
    }
    boolean allTried = allTried(peers);
    int unknown = peers.unknown().size();
    String tries = tried.size() + " of " + Plural.of(peers.peers().size(), "peer") + " tried";
    String unread = "; " + unknown + " more members whose record on the chain is unknown";
    String asked = tries + lastFailure + (unknown == 0 ? "" : unread);
    if (allTried) {
      tried.clear();
      waiting.clear();
      someServe = false;
      someLostData = false;
    }
    reportedTooLarge = !tooLarge.isEmpty() && (reportedTooLarge || allTried && unknown == 0);
    return reportedTooLarge
        ? new NotReady(Reason.SNAPSHOT_TOO_LARGE, tooLarge() + "; " + asked)
        : awaiting(asked);
  }

  /** A snapshot is missing, for the time being. */
  static NotReady awaiting(String why) {
    return new NotReady(Reason.AWAITING_SNAPSHOT, "no snapshot of the data yet: " + why);
  }

  private boolean allTried(PeerSet peers) {
    return peers.peers().stream().map(Peer::wallet).allMatch(tried::contains);
  }

  private String tooLarge() {
    return "the snapshot of peer "
        + String.join(", of peer ", tooLarge.values())
        + " can't be taken: see 'A snapshot is too large' in docs/guide/recover.md, or set"
        + " KMS_OPEN_WITHOUT_SNAPSHOT=true to open without it";
  }
}
