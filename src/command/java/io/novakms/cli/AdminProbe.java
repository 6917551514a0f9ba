package io.novakms.cli;

import io.novakms.caller.CallException;
import io.novakms.caller.ClusterCaller;
import io.novakms.crypto.WalletKey;
import io.novakms.model.AppId;
import io.novakms.model.KmsException;
import io.novakms.registrar.AdminCheck;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Finds out whether a wallet administers apps, by requesting the names of their secrets. */
record AdminProbe(ClusterOptions cluster) implements AdminCheck {
  @Override
  public Map<AppId, Boolean> accepts(WalletKey key, List<AppId> apps) {
    if (apps.isEmpty()) {
      return Map.of();
    }
    Map<AppId, Boolean> accepted = new HashMap<>();
    cluster.progress("Asking the nodes which apps " + key.wallet() + " administers ...");
    try (ClusterNodes nodes = new ClusterNodes(cluster)) {
      ClusterCaller caller = nodes.asPerson(key);
      for (AppId app : apps) {
        isAdmin(caller, app).ifPresent(verdict -> accepted.put(app, verdict));
      }
    } catch (CallException | CommandException | KmsException e) {
      cluster.progress("WARNING: the nodes could not be asked. " + e.getMessage());
    }
    return accepted;
  }

  /** Returns nothing after a refusal that anyone on the way could have written. */
  private Optional<Boolean> isAdmin(ClusterCaller caller, AppId app) {

    try {
      caller.post("/apps/" + app + "/secrets/list", Output.object().put("limit", 1));
      return Optional.of(true);
    } catch (CallException e) {
      if (e.provesNotAdmin()) {
        return Optional.of(false);
      }
      if (e.status() == 403) {
        cluster.progress(
            "WARNING: no node proved the refusal for app " + app + ". " + e.getMessage());
        return Optional.empty();
      }
      throw e;
    }
  }
}
