package io.novakms.store;

import io.novakms.model.Wallet;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;

/**
 * The wallets that a vector clock has entries for: sorted, without duplicates, immutable. Millions
 * of clocks name the same few nodes, so they share one instance (see {@link WalletPool}) and keep
 * only their counters each.
 */
final class NodeSet {
  static final NodeSet NONE = new NodeSet(new Wallet[0]);

  private final Wallet[] wallets;
  private final int hash;

  /** All wallets one after the other; made when first asked for, and the same whoever makes it. */
  private volatile byte[] bytes;

  private NodeSet(Wallet[] sorted) {
    wallets = sorted;
    hash = Arrays.hashCode(sorted);
  }

  /** The set of {@code wallets}, which are distinct. */
  static NodeSet of(Collection<Wallet> wallets) {
    Wallet[] sorted = wallets.toArray(Wallet[]::new);
    Arrays.sort(sorted);
    return new NodeSet(sorted);
  }

  int size() {
    return wallets.length;
  }

  /** The wallet at {@code index} in sorted order. */
  Wallet get(int index) {
    return wallets[index];
  }

  /** As {@link Arrays#binarySearch}: the index of {@code wallet}, or where it belongs. */
  int indexOf(Wallet wallet) {
    return Arrays.binarySearch(wallets, wallet);
  }

  /** The bytes of all wallets, in order; not to be changed. */
  byte[] bytes() {
    byte[] all = bytes;
    if (all == null) {
      all = new byte[Wallet.BYTES * wallets.length];
      for (int i = 0; i < wallets.length; i++) {
        System.arraycopy(wallets[i].bytes(), 0, all, Wallet.BYTES * i, Wallet.BYTES);
      }
      bytes = all;
    }
    return all;
  }

  /** All wallets of both sets. */
  NodeSet union(NodeSet other) {
    List<Wallet> all = new ArrayList<>(Arrays.asList(wallets));
    for (Wallet wallet : other.wallets) {
      if (indexOf(wallet) < 0) {
        all.add(wallet);
      }
    }
    return all.size() == size() ? this : of(all);
  }

  /** An equal set whose wallets are the shared instances of {@code pool}. */
  NodeSet pooled(WalletPool pool) {
    return new NodeSet(Arrays.stream(wallets).map(pool::shared).toArray(Wallet[]::new));
  }

  @Override
  public boolean equals(Object other) {
    return this == other
        || other instanceof NodeSet set && hash == set.hash && Arrays.equals(wallets, set.wallets);
  }

  @Override
  public int hashCode() {
    return hash;
  }
}
