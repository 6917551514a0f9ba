package io.novakms.registry;

import io.novakms.grant.Grant;
import io.novakms.model.AppId;
import io.novakms.model.AppVersion;
import io.novakms.model.TeePublicKey;
import io.novakms.model.Wallet;
import java.math.BigInteger;
import java.util.Objects;
import java.util.Optional;

/**
 * An app instance that may call: ACTIVE and zkVerified, of an ACTIVE app, on a version that is not
 * REVOKED (protocol, section 2).
 *
 * @param appId the app that it calls for, never 0
 * @param instanceId its number in the registry
 * @param key the key that envelopes from and to it are sealed with
 * @param wallet its identity
 * @param version the version that it runs; empty if that is unknown
 * @param enrollment identifies its app; empty for a caller that was not read from the registry
 * @param grant present if the caller is no instance, but holds this grant
 */
public record AppCaller(
    AppId appId,
    BigInteger instanceId,
    TeePublicKey key,
    Wallet wallet,
    Optional<AppVersion> version,
    Optional<Enrollment> enrollment,
    Optional<Grant> grant) {
  /** Checks that everything is there, and that the app is not the cluster itself. */
  public AppCaller {
    Objects.requireNonNull(instanceId, "instanceId");
    Objects.requireNonNull(key, "key");
    Objects.requireNonNull(wallet, "wallet");
    // App 0's keys are the cluster's own: a caller with app id 0 could sign for the nodes.
    if (appId.equals(AppId.CLUSTER)) {
      throw new IllegalArgumentException("app id 0 is the cluster's, and no caller speaks for it");
    }
  }

  /** Returns the holder of a grant that this instance has issued. It inherits no version. */
  public AppCaller holding(Grant issued) {
    Grant.Holder holder = issued.holder();
    return new AppCaller(
        appId,
        BigInteger.ZERO,
        holder.key(),
        holder.wallet(),
        Optional.empty(),
        enrollment,
        Optional.of(issued));
  }

  /** Creates a caller of unknown version, which can use no key whose policy restricts callers. */
  public AppCaller(AppId appId, BigInteger instanceId, TeePublicKey key, Wallet wallet) {
    this(appId, instanceId, key, wallet, Optional.empty(), Optional.empty(), Optional.empty());
  }
}
