package io.novakms.sync.claim;

import io.novakms.model.AppId;
import io.novakms.model.WriteConcern;
import io.novakms.store.DataRecord;
import io.novakms.store.VectorClock;
import java.util.Objects;
import java.util.Optional;

/**
 * A write or deletion of an app that takes effect only where a condition holds.
 *
 * @param app whose value it is
 * @param key its key; see {@link io.novakms.store.DataRecord#key}
 * @param condition what has to be there
 * @param value what to store; empty to delete what is there. A deletion takes effect only where
 *     there is a value
 * @param id the client's own name for the request: another one of the app under the same key and id
 *     is the same request, for ten minutes. Empty where a repetition is another one
 * @param concern how many members have to hold it before it is answered; a majority at least
 * @param identity how other attempts of the same request are recognized
 */
public record ConditionalWrite(
    AppId app,
    String key,
    Condition condition,
    Optional<SealedValue> value,
    Optional<String> id,
    WriteConcern concern,
    WriteIdentity identity) {
  /** Checks that nothing is missing. */
  public ConditionalWrite {
    Objects.requireNonNull(app, "app");
    Objects.requireNonNull(key, "key");
    Objects.requireNonNull(condition, "condition");
    Objects.requireNonNull(value, "value");
    Objects.requireNonNull(id, "id");
    Objects.requireNonNull(concern, "concern");
    Objects.requireNonNull(identity, "identity");
  }

  /** Returns the record that this writes at {@code timeMs}. */
  DataRecord record(long timeMs, VectorClock clock) {
    byte[] sealed = value.map(SealedValue::ciphertext).orElse(null);
    long ttlMs = value.map(SealedValue::ttlMs).orElse(identity.deletionMark());
    return new DataRecord(key, sealed, clock, timeMs, ttlMs);
  }

  /**
   * A value to store.
   *
   * @param ciphertext the stored value, sealed anew for this request
   * @param ttlMs how long it is valid, in milliseconds; 0 for ever
   */
  public record SealedValue(byte[] ciphertext, long ttlMs) {}
}
