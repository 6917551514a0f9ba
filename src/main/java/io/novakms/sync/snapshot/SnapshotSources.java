package io.novakms.sync.snapshot;

import io.novakms.model.NotReady;
import io.novakms.model.Reason;
import io.novakms.model.Wallet;
import io.novakms.peer.Peer;
import io.novakms.peer.PeerSet;
import java.time.Duration;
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

/**
 * The peers that may give a node its snapshot. They have their turns in rounds: each is tried once
 * before any is tried again, and one whose download is incomplete goes on first. Not thread-safe.
 */
final class SnapshotSources {
  /**
   * So often in a row a download may be cut short before other peers have their turn: a peer that
   * lies could give pages without end.
   */
  private static final int MOST_CUTS = 10;

  // Where incomplete downloads ended, and how often they were cut short.
  private final Map<Wallet, String> cursors = new HashMap<>();
  private final Map<Wallet, Integer> cuts = new HashMap<>();

  private final Set<Wallet> tried = new HashSet<>();
  private final Set<Wallet> waiting = new HashSet<>();
  private boolean someServe;
  private boolean someLostData;
  private final Map<Wallet, String> tooLarge = new TreeMap<>();
  private boolean reportedTooLarge;
  private String lastFailure = "";

  /** Forgets what former members gave. */
  void retain(PeerSet peers) {
    cursors.keySet().removeIf(wallet -> !peers.mayBePeer(wallet));
    cuts.keySet().removeIf(wallet -> !peers.mayBePeer(wallet));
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
    order.sort(Comparator.comparing(peer -> !cursors.containsKey(peer.wallet())));
    return order;
  }

  /** Returns whether only the end of an attempt has interrupted the download from {@code peer}. */
  boolean wasCutShort(Peer peer) {
    return cuts.containsKey(peer.wallet()) && cursors.containsKey(peer.wallet());
  }

  /** Where the download from {@code peer} goes on. */
  Optional<String> cursor(Peer peer) {
    return Optional.ofNullable(cursors.get(peer.wallet()));
  }

  void goOnAt(Peer peer, String cursor) {
    cursors.put(peer.wallet(), cursor);
  }

  /** That some peer claims to serve other nodes. */
  void oneServes() {
    someServe = true;
  }

  /** That {@code peer} says that it waits for a snapshot itself. */
  void waits(Peer peer) {
    waiting.add(peer.wallet());
  }

  /** Records that {@code peer} waits for a snapshot because its data was lost. */
  void lostData(Peer peer) {
    waits(peer);
    someLostData = true;
  }

  /** Returns whether a peer has said in this round that its data was lost. */
  boolean someLostData() {
    return someLostData;
  }

  /** That {@code peer} did not give its snapshot in this round. */
  void failed(Peer peer, String why) {
    tried.add(peer.wallet());
    cuts.remove(peer.wallet());
    lastFailure = "; last: peer " + peer.wallet() + ": " + why;
  }

  /**
   * Takes note of a download that is not complete.
   *
   * @param inTime whether it began before the time of the attempt was over
   * @param enough a request that waited for so long without an answer counts against the peer
   */
  void ended(Peer peer, SnapshotDownload.End end, boolean inTime, Duration enough) {
    Wallet wallet = peer.wallet();
    tooLarge.remove(wallet);
    boolean mayGoOn =
        switch (end.outcome()) {
          case OUT_OF_TIME -> !inTime || isCutShortOnly(wallet);
          case LATE -> end.lastWait().compareTo(enough) < 0 && isCutShortOnly(wallet);
          default -> false;
        };
    switch (end.outcome()) {
      case TOO_LARGE -> {
        cursors.remove(wallet);
        tooLarge.put(wallet, peer.url() + " (" + wallet + ": " + end.detail() + ")");
      }
      case FAILED_FOR_GOOD -> cursors.remove(wallet);
      default -> {}
    }
    if (!mayGoOn) {
      failed(peer, end.detail());
    }
  }

  private boolean isCutShortOnly(Wallet wallet) {
    return cuts.merge(wallet, 1, Integer::sum) < MOST_CUTS;
  }

  /** Whether every member was asked in this round, and none claims to serve other nodes. */
  boolean noneServes(PeerSet peers) {
    return !someServe && peers.unknown().isEmpty() && allTried(peers);
  }

  /** Whether every member was asked in this round, and waits for a snapshot itself. */
  boolean allWait(PeerSet peers) {
    return noneServes(peers)
        && peers.peers().stream().map(Peer::wallet).allMatch(waiting::contains);
  }

  /** What is missing after an attempt; where each peer was tried, the next one begins a round. */
  NotReady endOfAttempt(PeerSet peers) {
    boolean allTried = allTried(peers);
    int unknown = peers.unknown().size();
    String asked =
        tried.size()
            + " of "
            + peers.peers().size()
            + " peers tried"
            + lastFailure
            + (unknown == 0
                ? ""
                : "; " + unknown + " more members whose record on the chain is unknown");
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
