package io.novakms.journal;

import io.novakms.model.Wallet;
import java.time.Duration;
import java.util.Objects;
import java.util.function.Predicate;

/**
 * What decides over the journals that other wallets wrote to a node's directory.
 *
 * @param isMember whether the registry has, or may have, another member with that wallet: it may be
 *     alive, and its files stay as they are
 * @param wasLastUser whether that wallet is known to be the last that used the directory before
 *     this process
 * @param retention for how long members remember deletions at least
 */
public record Succession(
    Predicate<Wallet> isMember, Predicate<Wallet> wasLastUser, Duration retention) {
  /** Rejects null. */
  public Succession {
    Objects.requireNonNull(isMember, "isMember");
    Objects.requireNonNull(wasLastUser, "wasLastUser");
    Objects.requireNonNull(retention, "retention");
  }
}
