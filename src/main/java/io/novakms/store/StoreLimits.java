package io.novakms.store;

import io.novakms.config.HeapShares;
import io.novakms.config.KmsConfig;
import io.novakms.model.AppId;
import java.time.Duration;
import java.util.Map;

/**
 * The limits of a store.
 *
 * @param maxAppBytes the quota: how much memory the live values of one app may take
 * @param maxStoreBytes how much memory all apps together may fill within their quotas
 * @param maxHistoryBytes the further memory for history that does not fit into an app's quota
 * @param reserveBytes the further memory that only records from other members may take
 * @param tombstoneRetention how long a deletion is remembered at least, and the end of a value that
 *     expired: no app can read it any more, but it still wins over the value that it replaced
 * @param exceptions the quotas that replace {@code maxAppBytes} for some apps
 */
public record StoreLimits(
    long maxAppBytes,
    long maxStoreBytes,
    long maxHistoryBytes,
    long reserveBytes,
    Duration tombstoneRetention,
    Map<AppId, Long> exceptions) {
  /** Checks that no limit is negative. */
  public StoreLimits {
    if (maxAppBytes < 0
        || maxStoreBytes < 0
        || maxHistoryBytes < 0
        || reserveBytes < 0
        || tombstoneRetention.isNegative()) {
      throw new IllegalArgumentException("a limit of the store must not be negative");
    }
    exceptions = Map.copyOf(exceptions);
  }

  /** Returns these limits with other quotas, in bytes, for the apps in {@code quotas}. */
  public StoreLimits except(Map<AppId, Long> quotas) {
    return withQuotas(maxAppBytes, quotas);
  }

  StoreLimits withQuotas(long usual, Map<AppId, Long> quotas) {
    return new StoreLimits(
        usual, maxStoreBytes, maxHistoryBytes, reserveBytes, tombstoneRetention, quotas);
  }

  /** Returns how many bytes the live values of {@code app} may take together. */
  public long quotaOf(AppId app) {
    return exceptions.getOrDefault(app, maxAppBytes);
  }

  /**
   * Returns how much memory the records of one app may take if members send some of them. A member
   * may have any quota for the app, so this is at least all that it could have accepted with a
   * store of the same size. The reserve then remains for other apps. Members that were cut off from
   * each other may each have filled a quota, so it is also at least twice the quota, plus the
   * history part and the reserve.
   */
  long maxReplicatedBytesOf(AppId app) {
    long quota = Math.max(maxAppBytes, quotaOf(app));
    long ofSeparated = plusRoom(Math.max(DataRecord.saturatedSum(quota, quota), maxStoreBytes / 4));
    return Math.max(ofSeparated, DataRecord.saturatedSum(maxStoreBytes, maxHistoryBytes));
  }

  /** Returns how much memory all records may take, including those from other members. */
  long maxTotalBytes() {
    return plusRoom(maxStoreBytes);
  }

  private long plusRoom(long bytes) {
    return DataRecord.saturatedSum(bytes, DataRecord.saturatedSum(maxHistoryBytes, reserveBytes));
  }

  /** The limits that {@code config} sets. */
  public static StoreLimits of(KmsConfig.Store config) {
    long store = config.maxStoreBytes();
    long history = config.maxHistoryBytes();
    long reserve = HeapShares.ofThisProcess().ofReserve(store, history);
    return new StoreLimits(
        config.maxAppBytes(), store, history, reserve, config.tombstoneRetention(), Map.of());
  }
}
