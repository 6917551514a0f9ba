package io.novakms.store;

import io.novakms.model.AppId;

/**
 * Identifies a tombstone or an expired value that a store has forgotten, without its content.
 *
 * @param app the record's app
 * @param key the record's key
 * @param updatedAtMs the record's time, in Unix milliseconds
 * @param mark the record's {@linkplain DataRecord#mark mark}
 */
public record Forgotten(AppId app, String key, long updatedAtMs, long mark) {
  static Forgotten of(Entry entry) {
    DataRecord record = entry.record;
    return new Forgotten(entry.app, record.key(), record.updatedAtMs(), record.mark());
  }

  /** Omits the key, which belongs to the app. */
  @Override
  public String toString() {
    return "forgotten record of " + updatedAtMs;
  }
}
