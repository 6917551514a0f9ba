package io.novakms.http.api;

import io.novakms.crypto.CiphertextHeader;
import io.novakms.grant.Grant;
import io.novakms.http.message.Fields;
import io.novakms.model.KmsException;
import io.novakms.model.WriteConcern;

/**
 * A value to write: the body of {@code PUT /kms/data} (protocol, section 6).
 *
 * @param keepsPolicy whether the write must not replace a secret with a policy
 */
record DataWriteRequest(
    String key,
    byte[] value,
    long ttlMs,
    WriteConcern writeConcern,
    Preconditions conditions,
    boolean keepsPolicy) {
  /**
   * Reads the body of a request.
   *
   * @param maxValueBytes {@code MAX_KV_VALUE_SIZE_BYTES}
   * @throws KmsException BAD_REQUEST where a field is missing, of another type or out of range, or
   *     there are two conditions; TOO_LARGE where the value is over {@code maxValueBytes}
   */
  static DataWriteRequest of(Fields fields, int maxValueBytes) {
    Preconditions conditions = Preconditions.of(fields);
    return new DataWriteRequest(
        fields.key("key"),
        fields.bytes("value", maxValueBytes, "MAX_KV_VALUE_SIZE_BYTES"),
        fields.numberOrNull("ttl_ms", 0, 0, Long.MAX_VALUE),
        fields.writeConcern("write_concern"),
        conditions,
        false);
  }

  /** Returns this write as that of a holder; see {@link Preconditions#ofHolder}. */
  DataWriteRequest ofHolder(Grant grant) {
    return new DataWriteRequest(
        key, value, ttlMs, writeConcern, conditions.ofHolder(grant.name()), keepsPolicy);
  }

  /** Returns this write as an admin's, whose plaintext must not replace a secret with a policy. */
  DataWriteRequest asSecret() {
    boolean isPlaintext = !CiphertextHeader.isSecretWithPolicy(value);
    return new DataWriteRequest(key, value, ttlMs, writeConcern, conditions, isPlaintext);
  }

  @Override
  public String toString() {
    return "DataWriteRequest[key and value hidden]";
  }
}
