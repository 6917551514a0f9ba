package io.novakms.metrics;

import io.novakms.config.KmsConfig;
import io.novakms.store.StoreTotals;
import io.novakms.store.StoreTotals.Fullness;
import io.prometheus.metrics.model.snapshots.Labels;
import java.util.List;

/** What the store holds. No app is named, as nothing bounds how many there are. */
final class StoreSamples {
  private StoreSamples() {}

  static void add(StoreTotals now, KmsConfig.Store limits, Samples samples) {
    samples
        .gauge("store_values", "Values that are stored", now.values())
        .gauge("store_tombstones", "Deletions that are remembered", now.tombstones())
        .gauge("store_bytes", "Bytes that all records take in memory", now.bytes())
        .gauge(
            "store_history_bytes",
            "The part of nova_kms_store_bytes that is history beyond the apps' quotas",
            now.historyBytes())
        .gauge(
            "store_history_limit_bytes",
            "How much the history beyond the apps' quotas may take: KMS_MAX_HISTORY_BYTES",
            limits.maxHistoryBytes())
        .gauge(
            "store_limit_bytes",
            "How much all apps may fill within their quotas: KMS_MAX_STORE_BYTES",
            limits.maxStoreBytes())
        .gauge(
            "store_set_aside_bytes",
            "Bytes that the records of former master secrets take",
            now.formerBytes())
        .gauge(
            "store_set_aside_secrets",
            "Former master secrets whose records are set aside",
            now.formerSecrets())
        .gauge(
            "store_app_limit_bytes",
            "How much one app may store: MAX_APP_STORAGE_BYTES",
            limits.maxAppBytes())
        .each(List.of(Fullness.values()), fullness -> Labels.of("fullness", Meters.word(fullness)))
        .gauge(
            "store_apps",
            "Apps with data, by how much of MAX_APP_STORAGE_BYTES they use: under 50 %, 80 %, 95 %",
            now::apps);
  }
}
