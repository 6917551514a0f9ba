package io.novakms.registry;

import io.novakms.model.Wallet;
import io.novakms.registry.rpc.AppRegistryContract;
import io.novakms.registry.rpc.CallResults;
import io.novakms.registry.rpc.ContractRead;
import io.novakms.registry.rpc.ReadPlan;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** The reads of the {@link CallerPlan} of several wallets, each of them once. */
record CallersPlan(AppRegistryContract apps, List<Wallet> wallets) implements ReadPlan {
  @Override
  public Set<ContractRead> needed(CallResults known) {
    return wallets.stream()
        .flatMap(wallet -> new CallerPlan(apps, wallet).needed(known).stream())
        .collect(Collectors.toCollection(LinkedHashSet::new));
  }

  @Override
  public boolean isKnownAfterOneRound() {
    return true;
  }
}
