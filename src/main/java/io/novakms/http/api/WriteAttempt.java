package io.novakms.http.api;

import io.novakms.crypto.DataKey;
import io.novakms.crypto.Sha256;
import io.novakms.crypto.StoredValues;
import io.novakms.model.AppId;
import io.novakms.model.Hex;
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

/**
 * One attempt of a write or deletion, and the names by which every node recognizes the other
 * attempts of the same call.
 *
 * @param value the plaintext to write; empty for a deletion
 */
record WriteAttempt(String key, Optional<byte[]> value, long ttlMs, Preconditions conditions) {
  private static final int FINGERPRINT_BYTES = 8;

  /** Keeps a deletion's mark below 2^52, which every JSON library represents exactly. */
  private static final int MARK_SHIFT = 12;

  static WriteAttempt of(DataWriteRequest write) {
    return new WriteAttempt(
        write.key(), Optional.of(write.value()), write.ttlMs(), write.conditions());
  }

  static WriteAttempt of(DataDeleteRequest deletion) {
    return new WriteAttempt(deletion.key(), Optional.empty(), 0, deletion.conditions());
  }

  /** Encrypts the value. All attempts of a call with {@code once} get the same version. */
  byte[] seal(StoredValues values, DataKey dataKey) {
    byte[] plain = value.orElseThrow();
    return conditions
        .once()
        .map(once -> values.seal(dataKey, plain, call(once)))
        .orElseGet(() -> values.seal(dataKey, plain));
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
    return "WriteAttempt[value hidden]";
  }
}
