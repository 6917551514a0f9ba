package io.novakms.config;

import io.novakms.model.AppId;
import java.util.Map;
import java.util.Optional;

/**
 * The limits that apply to an app as a whole, and their exceptions.
 *
 * @param requestsPerMinute {@code KMS_APP_RATE_LIMIT_PER_MINUTE}; empty if there is no such limit
 * @param rateExceptions {@code KMS_APP_RATE_EXCEPTIONS}: requests a minute, by app
 * @param storageExceptions {@code KMS_APP_STORAGE_EXCEPTIONS}: quotas in bytes, by app
 */
public record AppLimits(
    Optional<Integer> requestsPerMinute,
    Map<AppId, Integer> rateExceptions,
    Map<AppId, Long> storageExceptions) {
  /** Copies the maps. */
  public AppLimits {
    rateExceptions = Map.copyOf(rateExceptions);
    storageExceptions = Map.copyOf(storageExceptions);
  }

  /** Returns how many requests {@code app} may send a minute; empty if it has no limit. */
  public Optional<Integer> rateOf(AppId app) {
    return Optional.ofNullable(rateExceptions.get(app)).or(() -> requestsPerMinute);
  }
}
