package io.novakms.registrar;

import io.novakms.crypto.WalletKey;
import io.novakms.model.AppId;
import java.util.List;
import java.util.Map;

/** Asks the nodes which apps a wallet administers. The chain does not have an app's admins. */
@FunctionalInterface
public interface AdminCheck {
  /**
   * Returns whether the nodes accept {@code key} for each app. An app is missing if that is
   * unknown.
   */
  Map<AppId, Boolean> accepts(WalletKey key, List<AppId> apps);
}
