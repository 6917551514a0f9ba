package io.novakms.registry;

import static io.novakms.registry.rpc.UnreadableException.ifReadable;

import io.novakms.model.AppId;
import io.novakms.registry.rpc.AppRegistryContract;
import io.novakms.registry.rpc.CallResults;
import io.novakms.registry.rpc.ContractRead;
import io.novakms.registry.rpc.ReadPlan;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** What it takes to know which apps the registry has, whatever their status. */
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

  /** Some registries revert for an app that they don't have, others give one with the id 0. */
  static boolean exists(AppRegistryContract contract, AppId app, CallResults answers) {
    Optional<AppId> id = answers.decodeUnlessRefused(contract.getApp(app), AppRecord::idOf);
    return id.equals(Optional.of(app));
  }
}
