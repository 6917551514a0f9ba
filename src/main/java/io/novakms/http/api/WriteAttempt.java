package io.novakms.http.api;

import io.novakms.crypto.CiphertextHeader;
import io.novakms.crypto.DataKey;
import io.novakms.crypto.Sha256;
import io.novakms.crypto.StoredValues;
import io.novakms.grant.Grant;
import io.novakms.http.message.Fields;
import io.novakms.model.AppId;
import io.novakms.model.Hex;
import io.novakms.model.KmsException;
import io.novakms.model.WriteConcern;
import io.novakms.secret.VerifiedSecret;
import io.novakms.store.DataRecord;
import io.novakms.store.Stamping;
import io.novakms.store.VectorClock;
import io.novakms.sync.EarlierSeals;
import io.novakms.sync.claim.Once;
import io.novakms.sync.claim.WriteIdentity;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * One attempt of a write or deletion, and the names by which every node recognizes the other
 * attempts of the same call.
 *
 * @param value the plaintext to write; empty for a deletion
 * @param keepsPolicy whether the write must not replace a secret with a policy
 */
record WriteAttempt(
    String key,
    Optional<byte[]> value,
    long ttlMs,
    WriteConcern writeConcern,
    Preconditions conditions,
    boolean keepsPolicy) {
  private static final List<String> OF_OTHERS =
      Stream.concat(
              Stream.of("value", "algorithm", Preconditions.ABSENT), SignRequest.CONTENTS.stream())
          .toList();
  private static final int FINGERPRINT_BYTES = 8;

  /** Keeps a deletion's mark below 2^52, which every JSON library represents exactly. */
  private static final int MARK_SHIFT = 12;

  /**
   * Reads the body of {@code PUT /kms/data}.
   *
   * @param maxValueBytes {@code MAX_KV_VALUE_SIZE_BYTES}
   * @throws KmsException BAD_REQUEST where a field is missing, of another type or out of range, or
   *     there are two conditions; TOO_LARGE where the value is over {@code maxValueBytes}
   */
  static WriteAttempt ofWrite(Fields fields, int maxValueBytes) {
    Preconditions conditions = Preconditions.of(fields);
    return new WriteAttempt(
        fields.key("key"),
        Optional.of(fields.bytes("value", maxValueBytes, "MAX_KV_VALUE_SIZE_BYTES")),
        fields.numberOrNull("ttl_ms", 0, 0, Long.MAX_VALUE),
        fields.writeConcern("write_concern"),
        conditions,
        false);
  }

  /**
   * Reads the body of {@code DELETE /kms/data}.
   *
   * @throws KmsException BAD_REQUEST where the key is missing or can't be one, the concern is none,
   *     or there is what only other requests have
   */
  static WriteAttempt ofDeletion(Fields fields) {
    // An envelope does not name its route. A relay could turn a write, or a request to sign, into a
    // deletion; the other way round, and with derivations, a field would be missing.
    for (String other : OF_OTHERS) {
      if (fields.has(other)) {
        throw KmsException.badRequest(
            "a delete request must not contain '"
                + other
                + "', which belongs to a different kind of request");
      }
    }
    Preconditions conditions = Preconditions.of(fields);
    return new WriteAttempt(
        fields.key("key"),
        Optional.empty(),
        0,
        fields.writeConcern("write_concern"),
        conditions,
        false);
  }

  /** Returns this attempt as that of a holder; see {@link Preconditions#ofHolder}. */
  WriteAttempt ofHolder(Grant grant) {
    return new WriteAttempt(
        key, value, ttlMs, writeConcern, conditions.ofHolder(grant.name()), keepsPolicy);
  }

  /** Returns this write as an admin's, whose plaintext must not replace a secret with a policy. */
  WriteAttempt asSecret() {
    boolean isPlaintext = !CiphertextHeader.isSecretWithPolicy(plain());
    return new WriteAttempt(key, value, ttlMs, writeConcern, conditions, isPlaintext);
  }

  /** Returns the value of a write. */
  byte[] plain() {
    return value.orElseThrow();
  }

  /** Encrypts the value. All attempts of a call with {@code once} get the same version. */
  byte[] seal(StoredValues values, DataKey dataKey) {
    return conditions
        .once()
        .map(once -> values.seal(dataKey, plain(), call(once)))
        .orElseGet(() -> values.seal(dataKey, plain()));
  }

  /** Returns the names that attempts of this call got before the rotations of {@code secret}. */
  EarlierSeals earlierSeals(StoredValues values, VerifiedSecret secret, AppId app) {
    if (conditions.once().isEmpty()) {
      return EarlierSeals.NONE;
    }
    List<String> versions = new ArrayList<>();
    List<Long> marks = new ArrayList<>();
    for (int generation = 0; generation < secret.generation(); generation++) {
      byte[] sealed = seal(values, secret.keys(generation).dataKey(app));
      DataRecord record = new DataRecord(key, sealed, VectorClock.EMPTY, 0, ttlMs);
      versions.add(record.valueVersion());
      marks.add(record.mark());
    }
    return new EarlierSeals(versions, marks);
  }

  /** Returns the rule for this attempt's record if it is stored as a plain write. */
  Stamping stamping() {
    return conditions.once().map(once -> once.stamping(deletionMark())).orElse(Stamping.ANY);
  }

  /**
   * Returns the identity of this attempt if it is decided by a claim.
   *
   * @param creates whether the key is written once, which acts as a condition
   */
  WriteIdentity identity(boolean creates) {
    byte[] hash = Sha256.of(Sha256.of(terms("")), value.orElse(new byte[0]));
    return new WriteIdentity(
        Hex.encode(Arrays.copyOf(hash, FINGERPRINT_BYTES)),
        creates || conditions.isConditional(),
        conditions.version(),
        conditions.once(),
        deletionMark());
  }

  private long deletionMark() {
    return conditions
        .once()
        .filter(once -> value.isEmpty())
        .map(once -> ByteBuffer.wrap(Sha256.of(call(once))).getLong() >>> MARK_SHIFT | 1)
        .orElse(0L);
  }

  private byte[] call(Once once) {
    return terms(once.sentAtMs() + " " + once.id());
  }

  /** Encodes everything but the value without ambiguity, followed by {@code suffix}. */
  private byte[] terms(String suffix) {
    String version = conditions.version().orElse("");
    String terms =
        (value.isPresent() ? "put " : "delete ")
            + (ttlMs + " " + conditions.isAbsent() + " ")
            + (key.length() + " " + key + version.length() + " " + version);
    return (terms + suffix).getBytes(StandardCharsets.UTF_8);
  }

  @Override
  public String toString() {
    return "WriteAttempt[key and value hidden]";
  }
}
