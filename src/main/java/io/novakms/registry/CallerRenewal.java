package io.novakms.registry;

import io.novakms.model.Wallet;
import io.novakms.registry.rpc.CallResults;
import io.novakms.registry.rpc.ChainBlock;
import io.novakms.registry.rpc.PinnedReads;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Remembers the answers of the last renewal of permissions, so that the next one can ask for all of
 * them in one request instead of discovering each instance's app and version again. Thread-safe.
 */
final class CallerRenewal {
  private final PinnedReads reads;
  private volatile Optional<Last> last = Optional.empty();

  private record Last(Set<Wallet> wallets, CallResults answers) {}

  CallerRenewal(PinnedReads reads) {
    this.reads = reads;
  }

  /** Records the answers of a complete reading of {@code wallets}. */
  void remember(List<Wallet> wallets, CallResults answers) {
    last = Optional.of(new Last(Set.copyOf(wallets), answers));
  }

  /**
   * Returns the remembered answers if they are about {@code wallets} and still hold at {@code
   * block}. Any difference needs a complete reading, which observes the confirmations.
   *
   * @throws io.novakms.registry.rpc.ChainException if the chain can't be asked at that block
   */
  Optional<CallResults> unchangedAt(ChainBlock block, List<Wallet> wallets) {
    return last.filter(known -> known.wallets().equals(Set.copyOf(wallets)))
        .map(Last::answers)
        .filter(answers -> reads.stillHold(answers, block));
  }
}
