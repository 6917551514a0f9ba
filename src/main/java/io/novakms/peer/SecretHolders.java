package io.novakms.peer;

import com.github.benmanes.caffeine.cache.Cache;
import io.novakms.cache.Caches;
import io.novakms.crypto.SyncMac;
import io.novakms.model.TeePublicKey;
import io.novakms.model.Wallet;

/**
 * The members that have proved that they hold the master secret. A proof belongs to one wallet, one
 * key and one generation of the secret, which its sync key identifies. Safe for use by many
 * threads.
 */
public final class SecretHolders {
  private static final int MAX_PROOFS = 10_000;

  private record Holder(Wallet wallet, TeePublicKey key, String syncKey) {}

  private final Cache<Holder, Boolean> holders = Caches.bounded(MAX_PROOFS);

  /** Records that {@code peer} has proved that it holds the secret of {@code mac}. */
  public void add(Peer peer, SyncMac mac) {
    holders.put(holder(peer, mac), true);
  }

  /** Returns whether {@code peer} has proved that it holds the secret of {@code mac}. */
  public boolean contains(Peer peer, SyncMac mac) {
    return peer.key().isPresent() && holders.getIfPresent(holder(peer, mac)) != null;
  }

  private static Holder holder(Peer peer, SyncMac mac) {
    return new Holder(peer.wallet(), peer.publicKey(), mac.keyId());
  }
}
