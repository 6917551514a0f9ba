package io.novakms.http.api;

import io.novakms.auth.NotAdminException;
import io.novakms.config.LiveSettings;
import io.novakms.crypto.StoredValues;
import io.novakms.grant.AdminList;
import io.novakms.keys.Manager;
import io.novakms.keys.apps.AppIds;
import io.novakms.model.AppId;
import io.novakms.model.KmsException;
import io.novakms.model.Wallet;
import io.novakms.registry.AppOwners;
import io.novakms.registry.AppOwners.ActiveApp;
import io.novakms.secret.VerifiedSecret;
import io.novakms.store.DataRecord;
import io.novakms.sync.claim.ConditionalWrites;
import jakarta.enterprise.context.Dependent;
import jakarta.inject.Inject;
import java.util.Optional;
import java.util.Set;

/**
 * Decides which people may act for an app: the wallets that the app stored under {@value
 * AdminList#KEY}, or its owner if a majority confirms that there is no such list.
 */
@Dependent
public record AppAdmins(
    AppOwners owners,
    AppIds ids,
    ConditionalWrites reads,
    StoredValues values,
    LiveSettings settings) {
  private static final String MALFORMED =
      "the value under the key "
          + AdminList.KEY
          + " is not a JSON array of addresses, so nobody is an admin until the app replaces or"
          + " deletes it";

  /** Reads the list through {@code reads}, and the owner from {@code owners}. */
  @Inject
  public AppAdmins {}

  /**
   * Returns only if {@code wallet} is an admin of {@code app}. The list is read consistently, so
   * every node refuses a removed admin as soon as the removal is acknowledged.
   *
   * @throws KmsException FORBIDDEN if it is not, or if another app had the id before; UNAVAILABLE
   *     if that cannot be established
   */
  void require(VerifiedSecret secret, AppId app, Wallet wallet) {
    require(secret, app, owners.of(app), wallet);
  }

  private void require(VerifiedSecret secret, AppId app, ActiveApp listed, Wallet wallet) {
    // First, because the list would be that of the former app.
    ids.check(secret, app, listed.enrollment());
    requireListed(secret, app, listed.owner(), wallet);
    ids.admit(secret, app, listed.enrollment());
  }

  private void requireListed(VerifiedSecret secret, AppId app, Wallet owner, Wallet wallet) {
    Optional<DataRecord> list = reads.read(secret, app, AdminList.KEY);
    if (list.isEmpty()) {
      if (!owner.equals(wallet)) {
        throw new NotAdminException(wallet, app, "its only admin is its owner, " + owner);
      }
      return;
    }
    Optional<Set<Wallet>> admins = parse(secret, app, list.get());
    if (!admins.orElse(Set.of()).contains(wallet)) {
      String elsewhere = "the app names its admins under the key " + AdminList.KEY;
      throw new NotAdminException(wallet, app, admins.isEmpty() ? MALFORMED : elsewhere);
    }
  }

  /** Returns the admins that an active app has named; empty if its owner is the only admin. */
  Optional<Set<Wallet>> named(VerifiedSecret secret, AppId app) {
    requireActive(app);
    return reads
        .read(secret, app, AdminList.KEY)
        .map(list -> parse(secret, app, list).orElse(Set.of()));
  }

  /** As {@link #require}, but also admits the app's owner and the cluster's operators. */
  void requireManager(VerifiedSecret secret, AppId app, Wallet wallet) {
    if (isOperator(wallet)) {
      return;
    }
    ActiveApp listed = owners.of(app);
    if (listed.owner().equals(wallet)) {
      ids.admit(secret, app, listed.enrollment());
    } else {
      require(secret, app, listed, wallet);
    }
  }

  /**
   * Returns the rights of a wallet that {@link #requireManager} admits. Operators are checked
   * first, so that they can also lift the locks of an app that is no longer active.
   */
  Manager manager(AppId app, Wallet wallet) {
    return new Manager(wallet, isOperator(wallet) || owners.of(app).owner().equals(wallet));
  }

  /** Refuses an app that is not active, which only an operator's request can name. */
  void requireActive(AppId app) {
    owners.of(app);
  }

  private boolean isOperator(Wallet wallet) {
    return settings.current().auth().operators().contains(wallet);
  }

  private Optional<Set<Wallet>> parse(VerifiedSecret secret, AppId app, DataRecord record) {
    return AdminList.parse(values.open(secret.keys().dataKey(app), record.ciphertext()));
  }
}
