package io.novakms.node;

import io.novakms.model.Wallet;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** The finding about members that are kept out because they can't enforce locks. */
public final class LockFindings {
  private LockFindings() {}

  /** Returns a finding that names the {@code excluded} members, if there are any. */
  public static Optional<Finding> of(Set<Wallet> excluded) {
    String wallets = excluded.stream().map(Wallet::address).collect(Collectors.joining(", "));
    return Finding.critical(
            "member_ignores_locks",
            "An app has locks on its keys, which these members cannot enforce: " + wallets + ".",
            "They get neither the master secret nor data, and count as down. One that already has"
                + " the secret may still serve locked keys.",
            "Upgrade them to release 2.0.0 or later, or remove them. Or lift the locks with"
                + " 'nova-kms key unlock': this node's log names the apps.")
        .onlyIf(!excluded.isEmpty());
  }
}
