package io.novakms.http.api;

import io.novakms.config.KmsConfig;
import io.novakms.crypto.StoredValues;
import io.novakms.grant.Right;
import io.novakms.grant.Rights;
import io.novakms.http.guard.AppRequest;
import io.novakms.http.message.ConflictException;
import io.novakms.model.KmsException;
import io.novakms.model.Majority;
import io.novakms.model.WriteConcern;
import io.novakms.quorum.CatchUp;
import io.novakms.quorum.Members;
import io.novakms.store.DataRecord;
import io.novakms.store.RecordsUnderSecret;
import io.novakms.sync.claim.Condition;
import io.novakms.sync.claim.ConditionalWrite;
import io.novakms.sync.claim.ConditionalWrite.SealedValue;
import io.novakms.sync.claim.ConditionalWrites;
import io.novakms.sync.claim.Outcome;
import java.util.Arrays;
import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Writes of apps that start from what is there (protocol, section 6, "Conditional writes"), and the
 * keys that are written once: there a plain write counts as one that creates the value, and the
 * same value again is no conflict.
 *
 * @param catchUp knows the members
 * @param settings say which keys are written once
 */
record ConditionalData(
    ConditionalWrites writes, CatchUp catchUp, StoredValues values, KmsConfig.Writes settings) {

  /** Whether a value under {@code key} is written once: all members heed that, too. */
  boolean isWrittenOnce(String key) {
    return settings.isCreateOnly(key) && writes.unable().isEmpty();
  }

  /**
   * Returns whether a write without a condition depends on the present value. Beside members that
   * take no part in claims, only this node's copy can show that a secret has a policy.
   */
  boolean needsClaim(AppRequest request, WriteAttempt write, RecordsUnderSecret stored) {
    return isWrittenOnce(write.key())
        || (write.keepsPolicy()
            && (writes.unable().isEmpty()
                || dropsPolicy(request, write, stored.get(request.app(), write.key()))));
  }

  private boolean dropsPolicy(AppRequest request, WriteAttempt write, Optional<DataRecord> live) {
    return write.keepsPolicy()
        && live.isPresent()
        && AppValue.isSecretWithPolicy(request, live.get(), values);
  }

  /**
   * Returns whether {@code once} applies to an unconditional write. It needs claims, so it does not
   * apply beside members that lack them, or to a write that waits for less than a majority.
   */
  boolean honoursOnce(WriteAttempt write) {
    return write.conditions().once().isPresent()
        && settings.concern().atLeast(write.writeConcern()).compareTo(WriteConcern.MAJORITY) >= 0
        && writes.unable().isEmpty();
  }

  /** The value under {@code key} that a majority of the members has decided. */
  Optional<AppValue> read(AppRequest request, String key) {
    return writes
        .read(request.secret(), request.app(), key)
        .map(record -> AppValue.open(request, record, values));
  }

  /**
   * The address that belongs under {@code key}, which has no value, where the private key of a
   * {@link RuntimeWallet} is beside it. It has the time and the version of that.
   */
  Optional<AppValue> address(AppRequest request, String key) {
    return RuntimeWallet.privateKeyOf(key)
        .filter(name -> isWrittenOnce(key) && request.has(Rights.toRead(name)))
        .flatMap(name -> read(request, name))
        .flatMap(
            kept ->
                RuntimeWallet.address(kept.plain())
                    .map(address -> new AppValue(address, kept.updatedAtMs(), kept.version())));
  }

  /**
   * Returns the step that writes {@code write}, whose value is {@code sealed}. The step fails as
   * {@link ConditionalWrites#write} does, and with a {@link ConflictException} if the condition
   * does not hold or a write-once key has another value.
   *
   * @param heldBytes the size of the key's present record
   */
  DataStep write(AppRequest request, WriteAttempt write, byte[] sealed, int heldBytes) {
    if (RuntimeWallet.privateKeyOf(write.key()).isEmpty()) {
      return claim(request, write, sealed, heldBytes);
    }
    if (isWrittenOnce(write.key())) {
      request.require(Right.Kind.READ, RuntimeWallet.privateKeyOf(write.key()).orElseThrow());
    }
    // A wallet's address depends on a consistent read of its private key.
    return new DataStep.Alone(
        () -> {
          DataStep.Claim claim = claim(request, write, sealed, heldBytes);
          return claim.response().apply(writes.write(request.secret(), claim.write()));
        });
  }

  private DataStep.Claim claim(
      AppRequest request, WriteAttempt write, byte[] sealed, int heldBytes) {
    Preconditions conditions = write.conditions();
    boolean creates = !conditions.isConditional() && settings.isCreateOnly(write.key());
    Condition condition = creates ? Condition.ABSENT : conditions.condition();
    // Where a wallet has its private key and no address yet, there is one that it can get.
    Optional<AppValue> other =
        address(request, write.key())
            .filter(address -> !Arrays.equals(address.plain(), write.plain()));
    return new DataStep.Claim(
        new ConditionalWrite(
            request.app(),
            write.key(),
            live ->
                condition.holds(live)
                    && (live.isPresent() || other.isEmpty())
                    && !dropsPolicy(request, write, live),
            Optional.of(new SealedValue(sealed, write.ttlMs())),
            conditions.id(),
            settings.concern().atLeast(write.writeConcern()),
            write
                .identity(creates)
                .with(write.earlierSeals(values, request.secret(), request.app()))),
        heldBytes,
        outcome -> response(request, write, creates, other, outcome));
  }

  private JsonNode response(
      AppRequest request,
      WriteAttempt write,
      boolean creates,
      Optional<AppValue> other,
      Outcome outcome) {
    return switch (outcome) {
      case Outcome.Written written ->
          written(
              request, write.key(), written.updatedAtMs(), written.replicas(), written.version());
      case Outcome.Expired gone ->
          throw conflict(gone.present(), false)
              .as(
                  "expired",
                  "an earlier attempt of this request took effect, but its value has expired or was"
                      + " replaced; send a new request with a new id");
      case Outcome.Refused earlier -> throw refused(earlier);
      case Outcome.Conflict(var there) -> responseToConflict(request, write, creates, other, there);
    };
  }

  private JsonNode responseToConflict(
      AppRequest request,
      WriteAttempt write,
      boolean creates,
      Optional<AppValue> other,
      Optional<DataRecord> there) {
    if (dropsPolicy(request, write, there) && write.conditions().condition().holds(there)) {
      throw conflict(there, false)
          .as(
              "policy_required",
              "the secret has a policy, and without it every instance could read the new value:"
                  + " set it with --policy, or delete it first");
    }
    // A caller that may not read the value could otherwise test guesses of it.
    boolean takesEqual = creates && request.has(Rights.toRead(write.key()));
    if (takesEqual && there.filter(record -> holds(request, record, write.plain())).isPresent()) {
      return written(request, there.get(), majority());
    }
    throw there.isPresent() || other.isEmpty()
        ? conflict(there, creates)
        : new ConflictException(
            "the stored private key has a different address: write that address",
            other.get().version(),
            other.get().updatedAtMs());
  }

  /** Returns the response to a write whose {@code record} is at {@code replicas} members. */
  static JsonNode written(AppRequest request, DataRecord record, int replicas) {
    return written(request, record.key(), record.updatedAtMs(), replicas, record.valueVersion());
  }

  private static JsonNode written(
      AppRequest request, String key, long atMs, int replicas, String version) {
    ObjectNode response = request.response().put("key", key).put("updated_at_ms", atMs);
    return response.put("replicas", replicas).put("version", version);
  }

  private boolean holds(AppRequest request, DataRecord record, byte[] value) {
    return record.ciphertextBytes() == value.length + StoredValues.OVERHEAD_BYTES
        && Arrays.equals(AppValue.open(request, record, values).plain(), value);
  }

  /** Returns the write that deletes the key of {@code deletion}. */
  ConditionalWrite deletion(AppRequest request, WriteAttempt deletion) {
    Preconditions conditions = deletion.conditions();
    return new ConditionalWrite(
        request.app(),
        deletion.key(),
        conditions.condition(),
        Optional.empty(),
        conditions.id(),
        settings.concern().atLeast(deletion.writeConcern()),
        deletion.identity(false));
  }

  /**
   * Returns how many members hold a deletion.
   *
   * @throws KmsException NOT_FOUND if there was no value and no condition; a {@link
   *     ConflictException} if its condition did not hold
   */
  static int deleted(Preconditions conditions, Outcome outcome) {
    return switch (outcome) {
      case Outcome.Written written -> written.replicas();
      case Outcome _ when !conditions.isConditional() -> throw AppData.noValue();
      case Outcome.Refused earlier -> throw refused(earlier);
      case Outcome.Conflict(var present) -> throw conflict(present, false);
      case Outcome.Expired(var present) -> throw conflict(present, false);
    };
  }

  private static ConflictException refused(Outcome.Refused earlier) {
    String why =
        "an earlier attempt of this request was refused, which is final; send a new request with a"
            + " new id";
    return earlier.version().isEmpty()
        ? new ConflictException(why)
        : new ConflictException(why, earlier.version(), earlier.atMs());
  }

  /** How many members have what is decided, at least. */
  private int majority() {
    return catchUp.members().map(Members::majority).map(Majority::size).orElse(1);
  }

  private static ConflictException conflict(Optional<DataRecord> there, boolean creates) {
    if (there.isEmpty()) {
      return new ConflictException("there is no value: it was deleted, or has expired");
    }
    return new ConflictException(
        creates
            ? "this key is write-once and already has a different value: read it, or delete "
                + "it first"
            : "the current value does not meet the request's condition: read it before you "
                + "try again",
        there.get().valueVersion(),
        there.get().updatedAtMs());
  }
}
