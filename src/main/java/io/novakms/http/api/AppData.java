package io.novakms.http.api;

import io.novakms.audit.AuditEvent.Target;
import io.novakms.config.KmsConfig;
import io.novakms.crypto.CiphertextHeader;
import io.novakms.crypto.StoredValues;
import io.novakms.grant.AdminList;
import io.novakms.grant.Right;
import io.novakms.grant.Rights;
import io.novakms.http.guard.AppRequest;
import io.novakms.http.guard.Work.Unit;
import io.novakms.keys.KeyUse;
import io.novakms.message.RecordKey;
import io.novakms.model.AppId;
import io.novakms.model.ErasableKeys;
import io.novakms.model.KmsException;
import io.novakms.model.KmsException.Kind;
import io.novakms.model.SecretName;
import io.novakms.model.Ticker;
import io.novakms.quorum.CatchUp;
import io.novakms.store.DataRecord;
import io.novakms.store.DataStore;
import io.novakms.store.RecordsUnderSecret;
import io.novakms.store.Stamping;
import io.novakms.sync.ClaimedKeys.Replicated;
import io.novakms.sync.EarlierSeals;
import io.novakms.sync.claim.ConditionalWrites;
import io.novakms.sync.lookup.AbsentReads;
import io.novakms.sync.lookup.OutdatedReads;
import io.novakms.sync.lookup.UndecidedException;
import io.novakms.sync.push.BatchQueue;
import io.novakms.sync.push.ReplicatedWrites;
import io.novakms.sync.push.ReplicatedWrites.Write;
import io.novakms.sync.read.FreshReads;
import io.novakms.sync.repair.Repair;
import jakarta.enterprise.context.Dependent;
import jakarta.inject.Inject;
import java.util.Base64;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Lists, reads, writes and deletes the values of an app (protocol, section 6). The app and the key
 * that seals its values follow from the authenticated caller, and never from what a request says.
 * The store gets sealed values only.
 */
@Dependent
public class AppData {
  private final DataStore store;
  private final StoredValues values;
  private final ReplicatedWrites writes;
  private final DataSteps steps;
  private final FreshReads fresh;
  private final OutdatedReads outdated;
  private final KeyLists lists;
  private final ConditionalData conditional;
  private final KeyGuard guard;
  private final int maxValueBytes;

  /**
   * The values in {@code store}, within the limits that are set; {@code writes} waits until other
   * members hold them, and {@code absent} asks those for what is not here; {@code fresh} has them
   * confirm what is; {@code repair} says whether all is here; {@code claims} decides with other
   * members what a request starts from.
   */
  @Inject
  public AppData(
      DataStore store,
      StoredValues values,
      ReplicatedWrites writes,
      AbsentReads absent,
      FreshReads fresh,
      Repair repair,
      ConditionalWrites claims,
      CatchUp catchUp,
      KeyGuard guard,
      KmsConfig config,
      Ticker ticker) {
    this.store = store;
    this.values = values;
    this.writes = writes;
    this.fresh = fresh;
    this.guard = guard;
    this.outdated = absent.outdated(writes::diskRefusals);
    this.steps =
        new DataSteps(writes, claims, fresh, absent, outdated, config.writes().timeout(), ticker);
    this.lists = new KeyLists(store, repair, fresh, config.http().exchange().maxResponseBytes());
    this.conditional = new ConditionalData(claims, catchUp, values, config.writes());
    this.maxValueBytes = config.store().maxValueBytes();
  }

  /** Lists the keys of apps. */
  KeyLists lists() {
    return lists;
  }

  /** Runs the steps that the {@code begin} methods return. */
  DataSteps steps() {
    return steps;
  }

  /** Returns the queue for batches that write. */
  BatchQueue batches() {
    return writes.batches();
  }

  /** Returns the size limit for one value, in bytes. */
  int maxValueBytes() {
    return maxValueBytes;
  }

  /** Returns the size limit for the values of one batch, in bytes of JSON. */
  int maxResponseBytes() {
    return lists.maxPageBytes();
  }

  /**
   * The value under {@code key}.
   *
   * @param key any text: a legacy node may have stored one that apps can't write here
   * @throws KmsException NOT_FOUND where it is known that {@code key} has no value
   * @throws UndecidedException where that can't be said now
   */
  JsonNode read(AppRequest request, String key, ReadMode mode) {
    return steps.run(request, beginRead(request, key, mode));
  }

  /** Returns the first step of {@link #read}. */
  DataStep beginRead(AppRequest request, String key, ReadMode mode) {
    audited(request, key);
    if (key.equals(KeyUse.PROBE_PATH)) {
      request.allowEveryGrant();
    } else {
      Right needed = Rights.toRead(key);
      request.require(needed.kind(), needed.name());
    }
    if (mode == ReadMode.CONSISTENT) {
      request.requireChain("a consistent read");
    }
    if (mode == ReadMode.LOCAL || !fresh.isAvailable()) {
      return beginOtherRead(request, key, mode);
    }
    return new DataStep.Fresh(
        key,
        mode,
        result -> confirmed(request, key, result),
        () -> beginOtherRead(request, key, mode));
  }

  /** Reads a value for the node's own use, and returns the step that responds with {@code next}. */
  DataStep beginConsistentRead(
      AppRequest request, String key, Function<Optional<AppValue>, JsonNode> next) {
    request.requireChain("a consistent read");
    DataStep byClaim = new DataStep.Alone(() -> next.apply(conditional.read(request, key)));
    Function<FreshReads.Found, Optional<AppValue>> value =
        result -> live(request, result).map(record -> AppValue.open(request, record, values));
    return fresh.isAvailable()
        ? new DataStep.Fresh(
            key,
            ReadMode.CONSISTENT,
            value.andThen(next).andThen(DataStep.Done::new),
            () -> byClaim)
        : byClaim;
  }

  /** An app may replace a key that it is told is absent, so that takes a majority and the chain. */
  private static Optional<DataRecord> live(AppRequest request, FreshReads.Found result) {
    if (result.live().isEmpty()) {
      request.requireChain("to say that a key has no value");
      if (!result.isConfirmed()) {
        throw new UndecidedException(
            "the members that are left have no value for the key, but they are no majority:"
                + " remove the lost members from the registry");
      }
    }
    return result.live();
  }

  private DataStep confirmed(AppRequest request, String key, FreshReads.Found result) {
    DataStep step = found(request, key, live(request, result));
    if (step instanceof DataStep.Done done && result.isConfirmed()) {
      markFresh(done.response());
    }
    return step;
  }

  /** Begins a read of this node's own copy, or a consistent one by a claim. */
  private DataStep beginOtherRead(AppRequest request, String key, ReadMode mode) {
    if (mode == ReadMode.CONSISTENT) {
      return new DataStep.Alone(
          () -> markFresh(readResponse(request, key, conditional.read(request, key))));
    }
    if (outdated.isInDoubt() && stored(request).get(request.app(), key).isPresent()) {
      return new DataStep.Refresh(
          new RecordKey(request.app(), key), () -> beginPlainRead(request, key));
    }
    return beginPlainRead(request, key);
  }

  private static JsonNode markFresh(JsonNode response) {
    return ((ObjectNode) response).put(ReadMode.FRESH, true);
  }

  private DataStep beginPlainRead(AppRequest request, String key) {
    Optional<DataRecord> here = stored(request).get(request.app(), key);
    if (here.isPresent()) {
      return found(request, key, here);
    }
    request.requireChain("to say whether a key without a value here has one elsewhere");
    return new DataStep.Lookup(key, elsewhere -> found(request, key, elsewhere));
  }

  private DataStep found(AppRequest request, String key, Optional<DataRecord> record) {
    Optional<AppValue> value = record.map(live -> AppValue.open(request, live, values));
    return value.isEmpty() && conditional.isWrittenOnce(key)
        ? new DataStep.Alone(() -> readResponse(request, key, value))
        : new DataStep.Done(readResponse(request, key, value));
  }

  private JsonNode readResponse(AppRequest request, String key, Optional<AppValue> stored) {
    AppValue value =
        stored.or(() -> conditional.address(request, key)).orElseThrow(AppData::noValue);
    if (key.equals(KeyUse.PROBE_PATH)) {
      request.refuseHolder("this reserved name");
    }
    if (key.startsWith(SecretName.KEY_PREFIX)) {
      if (CiphertextHeader.isSecretWithPolicy(value.plain())) {
        request.refuseHolder("a secret with a policy");
      }
      guard.noteSecret(request.app(), key.substring(SecretName.KEY_PREFIX.length()));
    }
    return request
        .response()
        .put("key", key)
        .put("value", Base64.getEncoder().encodeToString(value.plain()))
        .put("updated_at_ms", value.updatedAtMs())
        .put("version", value.version());
  }

  /**
   * Writes the request's value; returns once enough members hold it.
   *
   * @throws KmsException BAD_REQUEST, TOO_LARGE or STORAGE_FULL; nothing has changed then. CONFLICT
   *     where there is another value than it starts from: likewise. UNAVAILABLE where the journal
   *     did not take it in time: it may be stored or not. And where too few members hold it in
   *     time; see {@link ReplicatedWrites}
   */
  JsonNode write(AppRequest request) {
    return steps.run(request, beginWrite(request));
  }

  /** As {@link #beginWrite}, but a plaintext conflicts with a secret that has a policy. */
  DataStep beginSecretWrite(AppRequest request) {
    String key = request.fields().key("key");
    audited(request, key);
    request.require(Right.Kind.SET_SECRET, key.substring(SecretName.KEY_PREFIX.length()));
    WriteAttempt write = parseWrite(request).asSecret();
    if (!write.keepsPolicy() || write.ttlMs() != 0) {
      request.refuseHolder("a secret with a policy or a TTL");
    }
    return beginWrite(request, write);
  }

  /** Returns the first step of {@link #write}. */
  DataStep beginWrite(AppRequest request) {
    requireWriteRight(request);
    return beginWrite(request, parseWrite(request));
  }

  private static void requireWriteRight(AppRequest request) {
    String key = request.fields().key("key");
    audited(request, key);
    request.require(Right.Kind.WRITE, key);
  }

  private WriteAttempt parseWrite(AppRequest request) {
    WriteAttempt write = WriteAttempt.ofWrite(request.fields(), maxValueBytes);
    if (write.key().startsWith(ErasableKeys.PREFIX)) {
      boolean erases = ErasableKeys.isErased(write.plain());
      request.audit().alsoAs(erases ? "erasable_key.erase" : "erasable_key.create");
    } else if (write.key().equals(AdminList.KEY)) {
      request.audit().detail(AdminList.describe(write.plain()));
    }
    return request.grant().map(write::ofHolder).orElse(write);
  }

  private DataStep beginWrite(AppRequest request, WriteAttempt write) {
    request.requireChain("a write");
    byte[] sealed = write.seal(values, request.secret().keys().dataKey(request.app()));
    writes.requireTakers(write.key(), write.writeConcern(), sealed.length);
    Optional<Stamping> plain = plainStamping(request, write);
    return plain.isPresent() && !conditional.needsClaim(request, write, stored(request))
        ? put(request, write, sealed, plain.get())
        : conditional.write(request, write, sealed, heldBytes(request, write.key()));
  }

  /** Returns the size of the record that a claim will find, and adds it to the request's work. */
  private int heldBytes(AppRequest request, String key) {
    int bytes =
        stored(request).record(request.app(), key).map(DataRecord::ciphertextBytes).orElse(0);
    request.work().add(Unit.BYTE, bytes);
    return bytes;
  }

  /** Returns how to stamp {@code attempt} as a plain write; empty if a claim must decide it. */
  private Optional<Stamping> plainStamping(AppRequest request, WriteAttempt attempt) {
    Preconditions conditions = attempt.conditions();
    if (conditions.areThere()) {
      return Optional.empty();
    }
    if (!conditional.honoursOnce(attempt)) {
      return Optional.of(Stamping.ANY);
    }
    return Optional.of(attempt.stamping())
        .filter(stamping -> !conditions.once().orElseThrow().isRetry())
        .filter(
            stamping -> stamping.allows(stored(request).nextStamp(request.app(), attempt.key())));
  }

  private DataStep put(AppRequest request, WriteAttempt write, byte[] sealed, Stamping stamping) {
    RecordsUnderSecret stored = stored(request);
    AppId app = request.app();
    return new DataStep.Write(
        new Write(
            app,
            write.key(),
            write.writeConcern(),
            () -> Optional.of(stored.put(app, write.key(), sealed, write.ttlMs(), stamping)),
            stamping.latestMs(),
            () -> write.earlierSeals(values, request.secret(), app)),
        done -> written(request, done.orElseThrow()));
  }

  private static DataStep written(AppRequest request, Replicated done) {
    return new DataStep.Done(ConditionalData.written(request, done.record(), done.replicas()));
  }

  /**
   * Deletes the request's key; returns once enough members hold the deletion. Repeated while no
   * majority holds it, it is a deletion again.
   *
   * @throws KmsException NOT_FOUND where it is known that it has no value, BAD_REQUEST; CONFLICT
   *     and UNAVAILABLE as {@link #write}
   * @throws UndecidedException where that can't be said now
   */
  JsonNode delete(AppRequest request) {
    return steps.run(request, beginDelete(request));
  }

  /** Returns the first step of {@link #delete}. */
  DataStep beginDelete(AppRequest request) {
    requireWriteRight(request);
    WriteAttempt asked = WriteAttempt.ofDeletion(request.fields());
    WriteAttempt deletion = request.grant().map(asked::ofHolder).orElse(asked);
    if (deletion.key().startsWith(ErasableKeys.PREFIX)) {
      request.audit().alsoAs("erasable_key.delete");
    } else if (deletion.key().equals(AdminList.KEY)) {
      request.audit().detail("admins: the owner");
    }
    request.requireChain("a deletion");
    Optional<Stamping> plain = plainStamping(request, deletion);
    if (plain.isEmpty()) {
      return new DataStep.Claim(
          conditional.deletion(request, deletion),
          heldBytes(request, deletion.key()),
          outcome ->
              deleted(request, deletion, ConditionalData.deleted(deletion.conditions(), outcome)));
    }
    return deleteHere(
        request,
        deletion,
        plain.get(),
        () ->
            new DataStep.Lookup(
                deletion.key(), found -> deleteFound(request, deletion, plain.get(), found)));
  }

  /** What another member had is here now, unless something ended it meanwhile. */
  private DataStep deleteFound(
      AppRequest request, WriteAttempt deletion, Stamping stamping, Optional<DataRecord> found) {
    if (found.isEmpty()) {
      throw noValue();
    }
    return deleteHere(
        request,
        deletion,
        stamping,
        () -> {
          throw new UndecidedException("the value changed during the request: try again");
        });
  }

  private DataStep deleteHere(
      AppRequest request, WriteAttempt deletion, Stamping stamping, Supplier<DataStep> ifAbsent) {
    RecordsUnderSecret stored = stored(request);
    AppId app = request.app();
    String key = deletion.key();
    return new DataStep.Write(
        new Write(
            app,
            key,
            deletion.writeConcern(),
            () ->
                stored.delete(app, key, stamping).or(() -> stored.deleteAgain(app, key, stamping)),
            stamping.latestMs(),
            () -> EarlierSeals.NONE),
        done ->
            done.isPresent()
                ? new DataStep.Done(deleted(request, deletion, done.get().replicas()))
                : ifAbsent.get());
  }

  private static JsonNode deleted(AppRequest request, WriteAttempt deletion, int replicas) {
    return request
        .response()
        .put("key", deletion.key())
        .put("deleted", true)
        .put("replicas", replicas);
  }

  /** Before the rest of a request is checked, so that the event of a refusal names the key. */
  private static void audited(AppRequest request, String key) {
    request.audit().target(Target.key(key));
  }

  /** The records that the secret of the request's permit opens, and no others. */
  private RecordsUnderSecret stored(AppRequest request) {
    return store.under(request.secret().hash());
  }

  static KmsException noValue() {
    return new KmsException(
        Kind.NOT_FOUND, "there is no value under this key: never written, deleted, or expired");
  }
}
