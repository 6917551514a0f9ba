package io.novakms.peer;

import io.novakms.model.TeePublicKey;
import io.novakms.model.Wallet;
import io.novakms.peer.PeerException.Fault;
import io.novakms.registry.Member;
import java.net.URI;
import java.util.Optional;

/**
 * A member other than this node: the registry vouches for it (protocol, section 2). Whatever else
 * its record says, it counts as a member, since it may hold what apps wrote. Where its URL or its
 * key can't be used, it can't be reached, as if it did not answer; without a key it can't call
 * either.
 *
 * @param wallet its identity
 * @param key the key that envelopes to it are sealed for, a point on P-384; empty where what is
 *     registered is none
 * @param address its base URL, without a slash at the end; empty where what is registered can't be
 *     used
 * @param member its record
 * @param fault what of its record can't be used, in words for an operator; empty where all can
 */
public record Peer(
    Wallet wallet,
    Optional<TeePublicKey> key,
    Optional<URI> address,
    Member member,
    Optional<String> fault) {
  /** Checks that something is wrong where something is missing. */
  public Peer {
    if (fault.isPresent() != (key.isEmpty() || address.isEmpty())) {
      throw new IllegalArgumentException("a fault is what is missing, in words");
    }
  }

  /**
   * The key that envelopes to it are sealed for.
   *
   * @throws PeerException where it has none
   */
  public TeePublicKey publicKey() {
    return key.orElseThrow(this::unusable);
  }

  /**
   * Its base URL, without a slash at the end.
   *
   * @throws PeerException where it has none
   */
  public URI url() {
    return address.orElseThrow(this::unusable);
  }

  /** Its URL for a reader: as registered, where it can't be used, so not to be trusted. */
  public String shownUrl() {
    return address.map(URI::toString).orElse(member.instance().url());
  }

  /** What to say where something is to be sent to it, and its {@link #fault} keeps it from that. */
  PeerException unusable() {
    return new PeerException(Fault.UNREACHABLE, fault.orElseThrow());
  }
}
