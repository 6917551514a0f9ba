package io.novakms.registry;

import com.github.benmanes.caffeine.cache.Cache;
import io.novakms.cache.Caches;
import io.novakms.model.Wallet;
import io.novakms.registry.rpc.AppRegistryContract;
import io.novakms.registry.rpc.CallResults;
import io.novakms.registry.rpc.ChainBlock;
import io.novakms.registry.rpc.ContractRead;
import io.novakms.registry.rpc.PinnedReads;
import io.novakms.registry.rpc.RpcResponse;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Remembers the answers on which each permission rests, so that a renewal can ask for all of them
 * in one request instead of discovering each instance's app and version again. Bounded and
 * thread-safe.
 */
final class CallerRenewal {
  private final PinnedReads reads;
  private final AppRegistryContract apps;

  /** Only hashes are kept, because a record has about a kilobyte of hex. */
  private final Cache<Wallet, Map<ContractRead, String>> remembered =
      Caches.bounded(Permissions.MAX_KEPT);

  CallerRenewal(PinnedReads reads, AppRegistryContract apps) {
    this.reads = reads;
    this.apps = apps;
  }

  /** Records the answers of a complete reading that has admitted {@code wallet}. */
  void remember(Wallet wallet, CallResults answers) {
    Map<ContractRead, String> own = new LinkedHashMap<>();
    new CallerPlan(apps, wallet)
        .needed(answers)
        .forEach(read -> own.put(read, hash(answers, read)));
    remembered.put(wallet, own);
  }

  /** Forgets a wallet that a complete reading has not admitted. */
  void forget(Wallet wallet) {
    remembered.invalidate(wallet);
  }

  /**
   * Returns those of {@code wallets} whose remembered answers still hold at {@code block}, and that
   * {@code isSettled} accepts. Any other needs a complete reading, which observes the
   * confirmations.
   *
   * @throws io.novakms.registry.rpc.ChainException if the chain can't be asked at that block
   */
  Map<Wallet, AppCaller> unchangedAt(
      ChainBlock block, List<Wallet> wallets, Predicate<AppCaller> isSettled) {
    Map<Wallet, Map<ContractRead, String>> known = remembered.getAllPresent(wallets);
    if (known.isEmpty()) {
      return Map.of();
    }
    Set<ContractRead> needed = new LinkedHashSet<>();
    wallets.forEach(wallet -> needed.addAll(known.getOrDefault(wallet, Map.of()).keySet()));
    CallResults now = reads.at(block, needed);
    Map<Wallet, AppCaller> same = new LinkedHashMap<>();
    known.forEach(
        (wallet, own) -> {
          if (own.keySet().stream().allMatch(read -> own.get(read).equals(hash(now, read)))) {
            same.put(wallet, new CallerPlan(apps, wallet).judge(now));
          }
        });
    same.values().removeIf(isSettled.negate());
    return same;
  }

  /** Returns the empty text for a failure, which no admitted wallet has among its answers. */
  private static String hash(CallResults answers, ContractRead read) {
    return answers.byRead().get(read) instanceof RpcResponse.Result result
        ? UnorderedDigest.of(Stream.of(List.of(result.text())))
        : "";
  }
}
