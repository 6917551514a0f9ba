package io.novakms.sync.push;

import io.novakms.model.Majority;
import io.novakms.model.Wallet;
import io.novakms.model.WriteConcern;
import io.novakms.peer.Peer;
import io.novakms.peer.PeerHealthMonitor;
import io.novakms.peer.PeerKind;
import io.novakms.peer.PeerSet;
import io.novakms.quorum.CatchUp;
import io.novakms.quorum.Incarnations;
import io.novakms.store.ChangeFeed;
import io.novakms.sync.Payload;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The replicators of all peers, and up to where in the change feed how many members hold
 * everything. Not thread-safe: {@link DeltaPush} guards it.
 */
final class PeerReplicators {
  /** How often a member that gave no status is asked again while somebody waits for it. */
  private static final Duration PROBE_PAUSE = Duration.ofSeconds(1);

  private final PeerHealthMonitor health;
  private final BatchPush.Tools tools;
  private final Map<Wallet, PeerReplicator> byWallet = new TreeMap<>();

  // As last read from the chain; null before.
  private PeerSet members;

  /** No peer yet; {@code health} has the last status of each. */
  PeerReplicators(PeerHealthMonitor health, BatchPush.Tools tools) {
    this.health = health;
    this.tools = tools;
  }

  /** All of them, by wallet. */
  Collection<PeerReplicator> all() {
    return byWallet.values();
  }

  /** That of {@code peer}; empty where it is none, or none yet. */
  Optional<PeerReplicator> of(Wallet peer) {
    return Optional.ofNullable(byWallet.get(peer));
  }

  /**
   * Drops the replicators of others than {@code latest}, keeps those of members whose record is
   * unknown right now, makes one for each new peer, and looks at each: whether the peer may have
   * lost its memory, and whether a batch took too long.
   */
  void look(PeerSet latest, long head, long now) {
    members = latest;
    all().stream()
        .filter(replicator -> !members.mayBePeer(replicator.wallet()))
        .forEach(PeerReplicator::cancel);
    byWallet.keySet().removeIf(wallet -> !members.mayBePeer(wallet));
    for (Peer peer : members.peers()) {
      PeerReplicator replicator =
          byWallet.computeIfAbsent(
              peer.wallet(), wallet -> new PeerReplicator(peer, tools, head, now));
      look(replicator, peer, head, now);
      replicator.checkTime(now);
    }
  }

  private void look(PeerReplicator replicator, Peer peer, long head, long now) {
    replicator.look(peer, health.confirmed(peer.wallet()), head, now);
  }

  /**
   * Everything up to {@code head} is to be sent to every peer soon: somebody waits for it. What a
   * peer acknowledges counts in full only once it is known what it is, so one that gave no status
   * is asked again meanwhile.
   */
  void hurry(long head, long now) {
    for (PeerReplicator replicator : all()) {
      health.retry(replicator.peer(), PROBE_PAUSE);
      if (replicator.needsLook(health.confirmed(replicator.wallet()))) {
        look(replicator, replicator.peer(), head, now);
      }
      replicator.owe(head);
      replicator.hurry();
    }
  }

  /** Looks at a peer as soon as it has shown its kind, because it gets no records before. */
  void identify(PeerReplicator replicator, long head, long now) {
    if (!replicator.kind().counts()) {
      look(replicator, replicator.peer(), head, now);
    }
  }

  /** Returns how many checks of skipped records are under way. */
  long checking() {
    return all().stream().filter(replicator -> replicator.skipped.isChecking()).count();
  }

  /** Completes those of {@code writes} that enough members hold by now. */
  void settle(Collection<PendingWrite> writes) {
    if (members == null || writes.isEmpty()) {
      return;
    }
    Wallet self = tools.context().self().get();
    long unknown =
        members.unknown().keySet().stream().filter(wallet -> !wallet.equals(self)).count();
    Majority known = new Majority(1 + members.peers().size() + Math.toIntExact(unknown));
    long legacy = all().stream().filter(peer -> peer.kind() == PeerKind.NATIVE).count();
    Majority askable = new Majority(known.members() - Math.toIntExact(legacy));
    Incarnations incarnations = tools.context().catchUp().own().known();
    writes.forEach(write -> write.settle(incarnations, known, askable, this::memory));
  }

  /**
   * How long an envelope may be, at most, that as many members take as {@code concern} demands,
   * this node included.
   */
  long mostBytes(WriteConcern concern) {
    int enough =
        new Majority(1 + byWallet.size() + unreached()).replicas(concern) - 1 - unreached();
    return all().stream()
        .map(peer -> peer.kind() == PeerKind.NATIVE ? Payload.MAX_NATIVE_BYTES : Long.MAX_VALUE)
        .sorted(Comparator.reverseOrder())
        .limit(Math.max(0, enough))
        .reduce(Long.MAX_VALUE, Math::min);
  }

  private int memory(Wallet peer) {
    return of(peer).map(PeerReplicator::memory).orElse(-1);
  }

  /**
   * The position that all peers have acknowledged; the largest where there is no peer, and the
   * start where there is a member that nothing could be pushed to.
   */
  long acknowledgedTo() {
    if (unreached() > 0) {
      return ChangeFeed.START;
    }
    return all().stream().mapToLong(PeerReplicator::acknowledgedTo).min().orElse(Long.MAX_VALUE);
  }

  /**
   * The position that as many members have as {@code concern} demands, this node included unless it
   * is a debtor: the largest where this node is enough by itself.
   */
  long heldTo(WriteConcern concern) {
    CatchUp catchUp = tools.context().catchUp();
    int own = concern == WriteConcern.LOCAL || catchUp.trust().mayVouch() ? 1 : 0;
    if (members == null) {
      // Before the first push there are no replicators, however many members there are.
      Optional<Majority> known =
          catchUp.members().map(others -> new Majority(1 + others.all().size()));
      boolean isEnough = known.filter(majority -> majority.replicas(concern) == own).isPresent();
      return isEnough ? Long.MAX_VALUE : ChangeFeed.START;
    }
    int enough = new Majority(1 + byWallet.size() + unreached()).replicas(concern) - own;
    if (enough == 0) {
      return Long.MAX_VALUE;
    }
    return all().stream()
        .map(PeerReplicator::acknowledgedTo)
        .sorted(Comparator.reverseOrder())
        .skip(enough - 1L)
        .findFirst()
        .orElse(ChangeFeed.START);
  }

  /** Whether every member has acknowledged everything that was to be sent to it. */
  boolean isCaughtUp() {
    return unreached() == 0 && all().stream().noneMatch(PeerReplicator::mayLack);
  }

  /** How many members nothing could be pushed to, as their record, and so their URL, is unknown. */
  private int unreached() {
    return members == null
        ? 0
        : (int) members.unknown().keySet().stream().filter(w -> !byWallet.containsKey(w)).count();
  }
}
