package io.novakms.peer;

import com.github.benmanes.caffeine.cache.Cache;
import io.novakms.auth.Binding;
import io.novakms.cache.Caches;
import io.novakms.model.Wallet;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import tools.jackson.databind.JsonNode;

/**
 * The kind and protocol number of each {@link Registration}. Nobody signs a {@code /status}, so
 * both are learned only from sealed responses. They follow the latest response, because a node can
 * go back to the previous release, and are forgotten at a restart. Safe for use by many threads.
 */
public final class PeerKinds {
  private static final int MAX_PEERS = 10_000;
  private static final Stated UNKNOWN = new Stated(PeerKind.UNKNOWN, ProtocolNumber.NONE);

  private record Stated(PeerKind kind, int number) {}

  private final Cache<Registration, Stated> stated = Caches.bounded(MAX_PEERS);

  /** The members that have fallen silent or restarted since their latest statement. */
  private final Cache<Registration, Boolean> doubted = Caches.bounded(MAX_PEERS);

  private final AtomicInteger agreed = new AtomicInteger(ProtocolNumber.NONE);

  /**
   * Records what a sealed {@code response} to a request with an HMAC shows.
   *
   * @param peer must have proved that it holds the master secret, unless it is outdated
   */
  public void learn(Peer peer, JsonNode response) {
    Stated shown =
        new Stated(
            shownBy(response),
            response.has(Binding.FIELD) ? HolderStatement.number(response) : ProtocolNumber.NONE);
    if (!shown.equals(stated(peer))) {
      stated.put(Registration.of(peer), shown);
    }
    setCurrent(peer, true);
    assumeAllStated(Math.min(shown.number(), HolderStatement.agreedNumber(response)));
  }

  /** Notes whether the process that made the latest statement of {@code peer} still answers. */
  public void setCurrent(Peer peer, boolean isCurrent) {
    if (!isCurrent) {
      doubted.put(Registration.of(peer), true);
    } else if (isDoubted(peer)) {
      doubted.invalidate(Registration.of(peer));
    }
  }

  private boolean isDoubted(Peer peer) {
    return doubted.getIfPresent(Registration.of(peer)) != null;
  }

  /**
   * Returns whether a feature of the protocol {@code number} may start for good: all other members
   * state it now, or this node or another one has seen that before. A silent member's statement
   * neither starts the feature nor holds it back, because the member may run another release by
   * now.
   */
  public boolean haveAllStated(PeerSet members, int number) {
    if (!members.isAlone()
        && notStating(members, number).isEmpty()
        && members.peers().stream().noneMatch(this::isDoubted)) {
      assumeAllStated(number);
    }
    return agreedNumber() >= number;
  }

  /** Notes that all members have once stated {@code number}, as this node's files may show. */
  public void assumeAllStated(int number) {
    if (number > agreed.get()) {
      agreed.accumulateAndGet(number, Math::max);
    }
  }

  /** Returns the highest number that all members have stated, which this node tells the others. */
  public int agreedNumber() {
    return agreed.get();
  }

  /** Returns the kind of the sender of a sealed {@code response} to a request with an HMAC. */
  public static PeerKind shownBy(JsonNode response) {
    if (!response.has(Binding.FIELD)) {
      return PeerKind.NATIVE;
    }
    return HolderStatement.number(response) == ProtocolNumber.NONE
        ? PeerKind.OUTDATED
        : PeerKind.OURS;
  }

  /** Returns the kind of {@code peer}. */
  public PeerKind of(Peer peer) {
    return stated(peer).kind();
  }

  /** Returns the number that {@code peer} has last stated, or {@link ProtocolNumber#NONE}. */
  public int number(Peer peer) {
    return stated(peer).number();
  }

  /** Returns whether the latest statement of {@code peer} had at least {@code number}. */
  public boolean hasStated(Peer peer, int number) {
    return number(peer) >= number;
  }

  /**
   * Returns the other members that have not stated at least {@code number}, including those of
   * which nothing is known.
   */
  public Set<Wallet> notStating(PeerSet members, int number) {
    Set<Wallet> wallets = new TreeSet<>(members.unknown().keySet());
    members.peers().stream()
        .filter(peer -> !hasStated(peer, number))
        .map(Peer::wallet)
        .forEach(wallets::add);
    return wallets;
  }

  private Stated stated(Peer peer) {
    Stated known = stated.getIfPresent(Registration.of(peer));
    return known == null ? UNKNOWN : known;
  }
}
