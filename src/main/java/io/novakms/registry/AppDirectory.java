package io.novakms.registry;

import io.novakms.model.Attempt;
import io.novakms.model.Wallet;
import io.novakms.registry.rpc.ChainException;
import java.util.List;

/** The boundary to {@code NovaAppRegistry}, as calling apps need it. */
@FunctionalInterface
public interface AppDirectory {
  /**
   * Asks the registry about {@code wallet}, every time anew.
   *
   * @return the app instance, which may call
   * @throws io.novakms.model.KmsException of kind UNAUTHORIZED where the registry does not know it,
   *     of kind FORBIDDEN where it may not; the message says why
   * @throws ChainException where the chain can't be asked
   */
  AppCaller find(Wallet wallet);

  /**
   * Returns the result of {@link #find} for each wallet, in the same order.
   *
   * @throws ChainException if the chain can't be asked at all
   */
  default List<Attempt<AppCaller>> findAll(List<Wallet> wallets) {
    return wallets.stream().map(wallet -> Attempt.of(() -> find(wallet))).toList();
  }

  /**
   * The results of a renewal.
   *
   * @param readAt when the reading began on which they rest, in nanoseconds of the ticker
   */
  record Renewed(List<Attempt<AppCaller>> callers, long readAt) {}

  /**
   * As {@link #findAll}, for wallets that are read again after a tick. The results may be those of
   * the tick's block, which takes fewer calls.
   *
   * @param now the present time, in nanoseconds of the ticker
   * @throws ChainException if the chain can't be asked at all
   */
  default Renewed renew(List<Wallet> wallets, long now) {
    return new Renewed(findAll(wallets), now);
  }
}
