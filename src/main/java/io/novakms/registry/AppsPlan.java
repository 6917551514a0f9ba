package io.novakms.registry;

import static io.novakms.registry.rpc.UnreadableException.ifReadable;

import io.novakms.model.AppId;
import io.novakms.model.Wallet;
import io.novakms.registry.AppOwners.ActiveApp;
import io.novakms.registry.rpc.AppRegistryContract;
import io.novakms.registry.rpc.CallResults;
import io.novakms.registry.rpc.ChainException;
import io.novakms.registry.rpc.ContractRead;
import io.novakms.registry.rpc.ReadPlan;
import io.novakms.registry.rpc.UnreadableException;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Reads the records of apps, and decides from them whether an app exists and is active. */
record AppsPlan(AppRegistryContract contract, Set<AppId> apps) implements ReadPlan {
  @Override
  public Set<ContractRead> needed(CallResults known) {
    Set<ContractRead> needed = new LinkedHashSet<>();
    apps.forEach(app -> needed.add(contract.getApp(app)));
    return needed;
  }

  /** Whether the registry has each app; an app is missing where that was not answered. */
  Map<AppId, Boolean> judge(CallResults answers) {
    Map<AppId, Boolean> judged = new HashMap<>();
    for (AppId app : apps) {
      ifReadable(() -> exists(contract, app, answers)).ifPresent(has -> judged.put(app, has));
    }
    return judged;
  }

  /** Returns the status of each app that the registry has and whose record can be read. */
  Map<AppId, AppStatus> statuses(CallResults answers) {
    Map<AppId, AppStatus> statuses = new HashMap<>();
    for (AppId app : apps) {
      ifReadable(() -> answers.decode(contract.getApp(app), AppRecord::translate))
          .filter(record -> record.id().equals(app))
          .ifPresent(record -> statuses.put(app, record.status()));
    }
    return statuses;
  }

  /**
   * Returns the app, or nothing if there is no such app or it is not ACTIVE.
   *
   * @param answers to the {@linkplain Enrollment#reads reads of its enrollment}
   * @throws ChainException if the app's record cannot be read
   */
  static Optional<ActiveApp> ifActive(
      AppRegistryContract contract, AppId app, CallResults answers) {
    ContractRead read = contract.getApp(app);
    try {
      if (!exists(contract, app, answers)
          || answers.decode(read, AppRecord::translate).status() != AppStatus.ACTIVE) {
        return Optional.empty();
      }
      Wallet owner = answers.decode(read, AppListing::translate).owner();
      return Optional.of(new ActiveApp(owner, Enrollment.read(contract, app, answers)));
    } catch (UnreadableException e) {
      throw new ChainException("the registry's record of app " + app + " cannot be read", e);
    }
  }

  /** Some registries revert for an app that they don't have, others give one with the id 0. */
  private static boolean exists(AppRegistryContract contract, AppId app, CallResults answers) {
    Optional<AppId> id = answers.decodeUnlessRefused(contract.getApp(app), AppRecord::idOf);
    return id.equals(Optional.of(app));
  }
}
