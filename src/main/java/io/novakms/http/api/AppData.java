package io.novakms.http.api;

import com.fasterxml.jackson.databind.JsonNode;
import io.novakms.audit.AuditEvent.Target;
import io.novakms.config.KmsConfig;
import io.novakms.crypto.StoredValues;
import io.novakms.http.guard.AuthenticatedRequest;
import io.novakms.http.message.Fields;
import io.novakms.http.message.Json;
import io.novakms.model.AppId;
import io.novakms.model.KmsException;
import io.novakms.model.KmsException.Kind;
import io.novakms.quorum.CatchUp;
import io.novakms.registry.AppCaller;
import io.novakms.store.DataStore;
import io.novakms.store.RecordsUnderSecret;
import io.novakms.sync.claim.ConditionalWrites;
import io.novakms.sync.lookup.AbsentReads;
import io.novakms.sync.lookup.UndecidedException;
import io.novakms.sync.push.ReplicatedWrites;
import io.novakms.sync.push.ReplicatedWrites.Replicated;
import io.novakms.sync.repair.Repair;
import jakarta.enterprise.context.Dependent;
import jakarta.inject.Inject;
import java.math.BigInteger;
import java.util.List;
import java.util.Optional;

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
  private final AbsentReads absent;
  private final Repair repair;
  private final ConditionalData conditional;
  private final int maxValueBytes;

  record DataListResponse(BigInteger appId, List<String> keys, int count, boolean complete) {}

  record DataDeleteResponse(BigInteger appId, String key, boolean deleted, int replicas) {}

  /**
   * The values in {@code store}, within the limits that are set; {@code writes} waits until other
   * members hold them, and {@code absent} asks those for what is not here; {@code repair} says
   * whether all is here; {@code claims} decides with other members what a request starts from.
   */
  @Inject
  public AppData(
      DataStore store,
      StoredValues values,
      ReplicatedWrites writes,
      AbsentReads absent,
      Repair repair,
      ConditionalWrites claims,
      CatchUp catchUp,
      KmsConfig config) {
    this.store = store;
    this.values = values;
    this.writes = writes;
    this.absent = absent;
    this.repair = repair;
    this.conditional = new ConditionalData(claims, catchUp, values, config.writes());
    this.maxValueBytes = config.store().maxValueBytes();
  }

  /** The keys that have a value here, sorted, and whether these are all. */
  JsonNode list(AuthenticatedRequest<AppCaller> request) {
    // Before the keys are read: what makes the store complete is in it first.
    boolean isComplete = repair.isComplete();
    List<String> keys = stored(request).keys(app(request));
    request.reserveTexts(keys.stream().mapToLong(String::length).sum());
    return Json.tree(new DataListResponse(app(request).value(), keys, keys.size(), isComplete));
  }

  /**
   * The value under {@code key}.
   *
   * @param key any text: a legacy node may have stored one that apps can't write here
   * @param isConsistent whether to ask a majority of the members for what is decided, also where
   *     there is a value here
   * @throws KmsException NOT_FOUND where it is known that {@code key} has no value
   * @throws UndecidedException where that can't be said now
   */
  JsonNode read(AuthenticatedRequest<AppCaller> request, String key, boolean isConsistent) {
    audited(request, key);
    AppValue value =
        (isConsistent ? conditional.read(request, key) : find(request, key))
            .or(() -> conditional.address(request, key))
            .orElseThrow(AppData::noValue);
    return Json.tree(DataReadResponse.of(app(request), key, value));
  }

  private Optional<AppValue> find(AuthenticatedRequest<AppCaller> request, String key) {
    return stored(request)
        .get(app(request), key)
        .or(() -> absent.find(request.secret(), app(request), key))
        .map(record -> AppValue.open(request, record, values));
  }

  /**
   * Writes what a {@link DataWriteRequest} holds; returns once enough members hold it.
   *
   * @throws KmsException BAD_REQUEST, TOO_LARGE or STORAGE_FULL; nothing has changed then. CONFLICT
   *     where there is another value than it starts from: likewise. UNAVAILABLE where the journal
   *     did not take it in time: it may be stored or not. And where too few members hold it in
   *     time; see {@link ReplicatedWrites}
   */
  JsonNode write(AuthenticatedRequest<AppCaller> request) {
    Fields fields = new Fields(request.body());
    audited(request, fields.key("key"));
    DataWriteRequest write = DataWriteRequest.of(fields, maxValueBytes);
    byte[] sealed = values.seal(request.secret().keys().dataKey(app(request)), write.value());
    writes.requireTakers(write.key(), write.writeConcern(), sealed.length);
    boolean isPlain = !write.conditions().areThere() && !conditional.isWrittenOnce(write.key());
    return Json.tree(
        isPlain ? put(request, write, sealed) : conditional.write(request, write, sealed));
  }

  private DataWriteResponse put(
      AuthenticatedRequest<AppCaller> request, DataWriteRequest write, byte[] sealed) {
    RecordsUnderSecret stored = stored(request);
    Replicated done =
        writes
            .write(
                app(request),
                write.key(),
                write.writeConcern(),
                () -> Optional.of(stored.put(app(request), write.key(), sealed, write.ttlMs())))
            .orElseThrow();
    return DataWriteResponse.of(app(request), done.record(), done.replicas());
  }

  /**
   * Deletes what a {@link DataDeleteRequest} names; returns once enough members hold the deletion.
   * Repeated while no majority holds it, it is a deletion again.
   *
   * @throws KmsException NOT_FOUND where it is known that it has no value, BAD_REQUEST; CONFLICT
   *     and UNAVAILABLE as {@link #write}
   * @throws UndecidedException where that can't be said now
   */
  JsonNode delete(AuthenticatedRequest<AppCaller> request) {
    Fields fields = new Fields(request.body());
    audited(request, fields.key("key"));
    DataDeleteRequest deletion = DataDeleteRequest.of(fields);
    int replicas =
        deletion.conditions().areThere()
            ? conditional.delete(request, deletion).orElseThrow(AppData::noValue)
            : deleteWhatIsThere(request, deletion).replicas();
    return Json.tree(new DataDeleteResponse(app(request).value(), deletion.key(), true, replicas));
  }

  private Replicated deleteWhatIsThere(
      AuthenticatedRequest<AppCaller> request, DataDeleteRequest deletion) {
    Optional<Replicated> here = delete(request, deletion);
    if (here.isEmpty()) {
      absent.find(request.secret(), app(request), deletion.key()).orElseThrow(AppData::noValue);
    }
    // What another member had is here now, unless something ended it meanwhile.
    return here.or(() -> delete(request, deletion))
        .orElseThrow(() -> new UndecidedException("the value changed meanwhile; ask once more"));
  }

  private Optional<Replicated> delete(
      AuthenticatedRequest<AppCaller> request, DataDeleteRequest deletion) {
    RecordsUnderSecret stored = stored(request);
    return writes.write(
        app(request),
        deletion.key(),
        deletion.writeConcern(),
        () ->
            stored
                .delete(app(request), deletion.key())
                .or(() -> stored.deleteAgain(app(request), deletion.key())));
  }

  /** Before the rest of a request is checked, so that the event of a refusal names the key. */
  private static void audited(AuthenticatedRequest<AppCaller> request, String key) {
    request.audit().target(Target.key(key));
  }

  /** The records that the secret of the request's permit opens, and no others. */
  private RecordsUnderSecret stored(AuthenticatedRequest<AppCaller> request) {
    return store.under(request.secret().hash());
  }

  private static AppId app(AuthenticatedRequest<AppCaller> request) {
    return request.caller().appId();
  }

  private static KmsException noValue() {
    return new KmsException(
        Kind.NOT_FOUND, "there is no value under this key: never written, deleted, or expired");
  }
}
