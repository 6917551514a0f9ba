package io.novakms.registry;

import io.novakms.model.AppId;
import java.util.Map;
import java.util.Set;

/** Reads the status of apps from {@code NovaAppRegistry}, without a cache. */
@FunctionalInterface
public interface AppStatuses {
  /**
   * Returns the status of each app. An app is left out if the registry lacks it or its record
   * cannot be read.
   *
   * @throws io.novakms.registry.rpc.ChainException if the chain's newest state cannot be read
   */
  Map<AppId, AppStatus> statuses(Set<AppId> apps);
}
