package io.novakms.store;

import io.novakms.config.KmsConfig;
import io.novakms.model.AppId;
import java.time.Duration;
import java.util.Map;

/**
 * The limits of a store.
 *
 * @param maxAppBytes how much memory the records that one app writes may take together
 * @param maxStoreBytes how much memory all records of all apps may take together
 * @param tombstoneRetention how long a deletion is remembered at least, and the end of a value that
 *     expired: no app can read it any more, but it still wins over the value that it replaced
 * @param exceptions the quotas that replace {@code maxAppBytes} for some apps
 */
public record StoreLimits(
    long maxAppBytes,
    long maxStoreBytes,
    Duration tombstoneRetention,
    Map<AppId, Long> exceptions) {
  /** Checks that no limit is negative. */
  public StoreLimits {
    if (maxAppBytes < 0 || maxStoreBytes < 0 || tombstoneRetention.isNegative()) {
      throw new IllegalArgumentException("a limit of the store must not be negative");
    }
    exceptions = Map.copyOf(exceptions);
  }

  /** Creates limits under which all apps have the same quota. */
  public StoreLimits(long maxAppBytes, long maxStoreBytes, Duration tombstoneRetention) {
    this(maxAppBytes, maxStoreBytes, tombstoneRetention, Map.of());
  }

  /** Returns these limits with other quotas, in bytes, for the apps in {@code quotas}. */
  public StoreLimits except(Map<AppId, Long> quotas) {
    return new StoreLimits(maxAppBytes, maxStoreBytes, tombstoneRetention, quotas);
  }

  /** Returns how many bytes the records that {@code app} writes may take together. */
  public long quotaOf(AppId app) {
    return exceptions.getOrDefault(app, maxAppBytes);
  }

  /**
   * How much memory the records of one app may take when members send some of them: twice its
   * quota, since nodes that were cut off from each other took writes each, and no less than a
   * quarter of the whole, since members that count in another way may have accepted more.
   */
  long maxReplicatedBytesOf(AppId app) {
    // A lower exception must not refuse what members without that exception have acknowledged.
    long quota = Math.max(maxAppBytes, quotaOf(app));
    return Math.max(DataRecord.saturatedSum(quota, quota), maxStoreBytes / 4);
  }

  /** The limits that {@code config} sets. */
  public static StoreLimits of(KmsConfig.Store config) {
    return new StoreLimits(
        config.maxAppBytes(), config.maxStoreBytes(), config.tombstoneRetention());
  }
}
