package io.novakms.sync.claim;

import static io.novakms.sync.claim.ClaimCluster.KEY;

import io.novakms.message.RecordKey;
import io.novakms.model.WriteConcern;
import io.novakms.store.DataRecord;
import io.novakms.store.VectorClock;
import io.novakms.sync.EarlierSeals;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Stream;

/** Builds the attempts of one request, which all have the same ciphertext. */
final class TestWrite {
  private final RecordKey key;
  private final String fingerprint;
  private final Optional<byte[]> ciphertext;
  private Condition condition = Condition.NONE;
  private Optional<String> version = Optional.empty();
  private Optional<String> id = Optional.empty();
  private Optional<Once> once = Optional.empty();
  private WriteConcern concern = WriteConcern.LOCAL;
  private EarlierSeals earlier = EarlierSeals.NONE;
  private long ttlMs;

  private TestWrite(RecordKey key, Optional<String> value) {
    this.key = key;
    this.fingerprint = "request " + value.hashCode();
    this.ciphertext = value.map(text -> ClaimCluster.seal(key.app(), text));
  }

  static TestWrite put(RecordKey key, String value) {
    return new TestWrite(key, Optional.of(value));
  }

  static TestWrite put(String value) {
    return put(KEY, value);
  }

  static TestWrite create(String value) {
    TestWrite write = put(value);
    write.condition = Condition.ABSENT;
    return write;
  }

  static TestWrite delete() {
    return new TestWrite(KEY, Optional.empty());
  }

  TestWrite ifVersionOf(Outcome written) {
    version = Optional.of(((Outcome.Written) written).version());
    condition = Condition.version(version.get());
    return this;
  }

  TestWrite withId(String name) {
    id = Optional.of(name);
    return this;
  }

  TestWrite withTtl(Duration ttl) {
    ttlMs = ttl.toMillis();
    return this;
  }

  TestWrite withConcern(WriteConcern asked) {
    concern = asked;
    return this;
  }

  TestWrite sentAt(long timeMs) {
    once = Optional.of(new Once("call", timeMs, false));
    return this;
  }

  /** Marks the following attempts as retries, if the request has {@code once}. */
  TestWrite retried() {
    once = once.map(first -> new Once(first.id(), first.sentAtMs(), true));
    return this;
  }

  /** Names the records that this request makes under earlier generations of the secret. */
  TestWrite sealedEarlierAs(DataRecord... records) {
    earlier =
        new EarlierSeals(
            Stream.of(records).map(DataRecord::valueVersion).toList(),
            Stream.of(records).map(DataRecord::mark).toList());
    return this;
  }

  /** Returns the record of a plain first attempt. */
  DataRecord plainRecord() {
    return build().record(once.orElseThrow().sentAtMs(), VectorClock.EMPTY);
  }

  ConditionalWrite build() {
    long deletionMark = ciphertext.isEmpty() ? once.map(Once::sentAtMs).orElse(0L) : 0;
    return new ConditionalWrite(
        key.app(),
        key.key(),
        condition,
        ciphertext.map(bytes -> new ConditionalWrite.SealedValue(bytes, ttlMs)),
        id,
        concern,
        new WriteIdentity(
            fingerprint, condition != Condition.NONE, version, once, deletionMark, earlier));
  }
}
