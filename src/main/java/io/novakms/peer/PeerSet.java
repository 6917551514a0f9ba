package io.novakms.peer;

import io.novakms.model.Wallet;
import io.novakms.registry.Member;
import io.novakms.registry.rpc.ChainBlock;
import java.time.Instant;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The membership at one block: immutable, so that a reader sees one consistent state.
 *
 * @param byWallet the peers, in the order of their wallets; this node is not among them
 * @param unknown the listed instances whose records the chain's node does not give, or this node
 *     does not understand, or that it must not connect to by its own settings, each with the
 *     reason, in words for an operator. They can be neither asked nor authenticated, but they count
 *     as members: unknown is not absent. This node is among them only where its own record is
 *     unknown
 * @param notAllowed those of {@code unknown} that only {@code KMS_ALLOW_PRIVATE_PEERS} keeps this
 *     node from
 * @param rejected the listed instances that the registry does not vouch for, each with the reason,
 *     in words for an operator. This node is among them only where the registry contradicts itself
 * @param ownFault what of this node's own record others can't use; empty where they can use it
 * @param self this node's own record, whatever its status; empty where there is none that can be
 *     read
 * @param block the block that the membership is of; empty before the first read
 * @param refreshedAt when it was taken over from the chain, by this node's clock; empty before the
 *     first read
 */
public record PeerSet(
    Map<Wallet, Peer> byWallet,
    Map<Wallet, String> unknown,
    Set<Wallet> notAllowed,
    Map<Wallet, String> rejected,
    Optional<String> ownFault,
    Optional<Member> self,
    Optional<ChainBlock> block,
    Optional<Instant> refreshedAt) {
  /** Before the chain was read for the first time: no member. */
  public static final PeerSet NONE =
      new PeerSet(
          Map.of(),
          Map.of(),
          Set.of(),
          Map.of(),
          Optional.empty(),
          Optional.empty(),
          Optional.empty(),
          Optional.empty());

  /** Takes copies that can't change, in the same order. */
  public PeerSet {
    byWallet = Collections.unmodifiableMap(new LinkedHashMap<>(byWallet));
    unknown = Collections.unmodifiableMap(new LinkedHashMap<>(unknown));
    notAllowed = Set.copyOf(notAllowed);
    rejected = Collections.unmodifiableMap(new LinkedHashMap<>(rejected));
  }

  /** The peers, in the order of their wallets. */
  public Collection<Peer> peers() {
    return byWallet.values();
  }

  /** The peer with this wallet; constant time. */
  public Optional<Peer> peer(Wallet wallet) {
    return Optional.ofNullable(byWallet.get(wallet));
  }

  /**
   * The wallets of all peers, and of the members whose record is unknown, in a set of the caller's
   * own.
   */
  public Set<Wallet> wallets() {
    Set<Wallet> all = new HashSet<>(byWallet.keySet());
    all.addAll(unknown.keySet());
    return all;
  }

  /** Returns this membership with only those peers whose wallets are in {@code wallets}. */
  public PeerSet only(Set<Wallet> wallets) {
    Map<Wallet, Peer> some = new LinkedHashMap<>(byWallet);
    some.keySet().retainAll(wallets);
    return new PeerSet(some, unknown, notAllowed, rejected, ownFault, self, block, refreshedAt);
  }

  /** Whether this wallet is a peer's, or that of a member whose record is unknown. */
  public boolean mayBePeer(Wallet wallet) {
    return byWallet.containsKey(wallet) || unknown.containsKey(wallet);
  }

  /**
   * The members whose record has to be looked at, this node included, by wallet, each with the
   * reason in words for an operator: they count, and nothing can be sent to them.
   */
  public Map<Wallet, String> unusable() {
    Map<Wallet, String> unusable = new TreeMap<>(unknown);
    peers().forEach(peer -> peer.fault().ifPresent(why -> unusable.put(peer.wallet(), why)));
    ownFault.ifPresent(why -> self.ifPresent(own -> unusable.put(own.instance().wallet(), why)));
    return unusable;
  }

  /**
   * Whether there are other members, and this node may connect to none of them, by its own
   * settings.
   *
   * @param more members that were found to lead to such an address when they were asked
   */
  public boolean allowsNone(int more) {
    return !isAlone() && notAllowed.size() + more == unknown.size() + byWallet.size();
  }

  /** Whether it is certain that there are no other members. */
  public boolean isAlone() {
    return byWallet.isEmpty() && unknown.isEmpty();
  }

  /** Returns this node's position among the members, from 0 to 1, by which they can take turns. */
  public double phase() {
    Set<Wallet> others = wallets();
    int before =
        self.map(own -> new TreeSet<>(others).headSet(own.instance().wallet()).size()).orElse(0);
    return before / (others.size() + 1.0);
  }
}
