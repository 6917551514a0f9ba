package io.novakms.registry;

import io.novakms.model.AppId;
import io.novakms.model.KmsException;
import io.novakms.model.Wallet;
import java.util.List;
import java.util.Optional;

/** Remembers the removals that look-ups have shown. No method waits. */
public interface RemovalLog {
  /**
   * Takes a removal that a reading has shown.
   *
   * @param hasEnded true if the subject was reinstated after that block, or registered anew
   */
  void note(Removal removal, boolean hasEnded);

  /**
   * Takes the outcome of a look-up.
   *
   * @param lost the lost removal for which {@code wallet} is refused; empty if the registry itself
   *     admits or refuses it
   */
  void judged(Wallet wallet, Optional<Removal> lost);

  /**
   * Returns the removals in {@code app} that have not ended.
   *
   * @throws KmsException UNAVAILABLE if they are unknown
   */
  List<Removal> of(AppId app);

  /** Returns false if only one other member has seen it, whose provider may have invented it. */
  boolean binds(Removal removal);
}
