package io.novakms.registry;

import io.novakms.model.AppId;
import io.novakms.model.Wallet;
import io.novakms.registry.AppOwners.ActiveApp;
import io.novakms.registry.rpc.AppRegistryContract;
import io.novakms.registry.rpc.CallResults;
import io.novakms.registry.rpc.ChainException;
import io.novakms.registry.rpc.ContractRead;
import io.novakms.registry.rpc.ReadPlan;
import io.novakms.registry.rpc.UnreadableException;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;

/** Reads the owner and the enrollment of one app. */
record OwnerPlan(AppRegistryContract contract, AppId app) implements ReadPlan {
  @Override
  public Set<ContractRead> needed(CallResults known) {
    return new LinkedHashSet<>(Enrollment.reads(contract, app));
  }

  /**
   * Returns the app, or nothing if there is no such app or it is not ACTIVE.
   *
   * @throws ChainException if the app's record cannot be read
   */
  Optional<ActiveApp> judge(CallResults results) {
    ContractRead read = contract.getApp(app);
    try {
      if (!AppsPlan.exists(contract, app, results)
          || results.decode(read, AppRecord::translate).status() != AppStatus.ACTIVE) {
        return Optional.empty();
      }
      Wallet owner = results.decode(read, AppListing::translate).owner();
      return Optional.of(new ActiveApp(owner, Enrollment.read(contract, app, results)));
    } catch (UnreadableException e) {
      throw new ChainException("the registry's record of app " + app + " cannot be read", e);
    }
  }
}
