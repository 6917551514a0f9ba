package io.novakms.http.guard;

import io.novakms.model.KmsException;
import io.novakms.model.KmsException.Kind;
import io.novakms.model.Wallet;
import io.novakms.node.GatePermit;
import io.novakms.registry.AppAuthorizer;
import io.novakms.registry.AppCaller;
import java.time.Duration;
import java.util.Optional;

/** Finds the app of a caller at a node that has a grace period. Thread-safe. */
record GraceAuthorization(AppAuthorizer apps, Duration lease) {

  /**
   * Returns the caller. While the registry can't be asked, a permission counts if it was valid at
   * the node's last good reading, or at its last renewal if the members confirm that they know
   * nothing newer.
   *
   * @throws KmsException as {@link AppAuthorizer#authorize}; in grace, without any wait
   */
  AppCaller authorize(GatePermit permit, Wallet wallet) {
    Optional<AppCaller> honored = apps.recent().honored(wallet);
    if (honored.isPresent()) {
      return honored.get();
    }
    if (permit.isInGrace()) {
      Optional<AppCaller> known = lastKnown(permit, wallet);
      if (known.isPresent()) {
        return known.get();
      }
      permit.requireChain("a caller whose permission it did not have before the outage");
    }
    try {
      return apps.authorize(wallet);
    } catch (KmsException e) {
      // A permission that is shorter than the lease can expire before the grace period begins.
      return lastKnown(permit, wallet)
          .filter(known -> e.kind() == Kind.UNAVAILABLE)
          .orElseThrow(() -> e);
    }
  }

  private Optional<AppCaller> lastKnown(GatePermit permit, Wallet wallet) {
    return apps.recent().validAt(wallet, permit.leaseEnd() - lease.toNanos());
  }
}
