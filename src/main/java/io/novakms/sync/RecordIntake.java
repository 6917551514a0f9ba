package io.novakms.sync;

import io.novakms.config.KmsConfig;
import io.novakms.crypto.DataKey;
import io.novakms.crypto.DecryptionException;
import io.novakms.crypto.KeyDerivation;
import io.novakms.crypto.StoredValues;
import io.novakms.diagnostics.Counts;
import io.novakms.message.RecordData;
import io.novakms.message.RecordReader;
import io.novakms.message.RejectedException;
import io.novakms.message.Rejection;
import io.novakms.model.AppId;
import io.novakms.model.KmsException;
import io.novakms.model.KmsException.Kind;
import io.novakms.model.Wallet;
import io.novakms.registry.RegisteredApps;
import io.novakms.registry.RegisteredApps.Standing;
import io.novakms.secret.VerifiedSecret;
import io.novakms.store.DataRecord;
import io.novakms.store.DataStore;
import io.novakms.store.KeyRecordName;
import io.novakms.store.LedgerKeys;
import io.novakms.store.MergeOutcome;
import io.novakms.store.RecordsUnderSecret;
import io.novakms.store.StoreDigest;
import io.novakms.store.StoreFullException;
import io.novakms.store.SwitchOutcome;
import java.time.Clock;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import tools.jackson.databind.JsonNode;

/**
 * The only entry for peers' records into the store: each is checked by itself, merged or refused,
 * and counted (protocol, sections 7 and 8). No record that passes can belong to another app than
 * the one it is merged for, as its value decrypts under that app's key only. Safe for use by many
 * threads.
 *
 * @param values decrypts, to check
 * @param limits how long a value and how far in the future a record may be
 * @param clock this node's wall clock
 * @param apps tells which apps are registered
 * @param durable returns once all that the store holds is as durable as this node makes it
 * @param outcomes the number of records by the code of their {@link MergeOutcome}, or of the reason
 *     for their refusal
 * @param isLogged whether merged records go to the journal
 */
public record RecordIntake(
    DataStore store,
    StoredValues values,
    KmsConfig.Store limits,
    Clock clock,
    Apps apps,
    Runnable durable,
    Counts<String> outcomes,
    boolean isLogged) {
  /** By how many bytes a stored value may exceed {@code MAX_KV_VALUE_SIZE_BYTES}. */
  private static final int VALUE_MARGIN_BYTES = 128;

  /** Tells which apps are registered; {@link RegisteredApps#of}. */
  @FunctionalInterface
  public interface Apps {
    /** What the registry says of {@code apps}, of which {@code member} has records. */
    Map<AppId, Standing> of(Set<AppId> apps, Wallet member);
  }

  /** Creates the intake of a node, which has counted nothing yet. */
  public RecordIntake(
      DataStore store,
      StoredValues values,
      KmsConfig.Store limits,
      Clock clock,
      Apps apps,
      Runnable durable) {
    this(store, values, limits, clock, apps, durable, new Counts<>(MergeStats.words()), true);
  }

  /** Returns an intake that keeps records only in memory, for a node whose journal is damaged. */
  public RecordIntake unlogged() {
    return new RecordIntake(store, values, limits, clock, apps, () -> {}, outcomes, false);
  }

  /**
   * Merges every record of {@code data} that passes the checks. When this returns, all that was
   * merged is on the disk, where this node keeps a journal.
   *
   * @param data the records of each app
   * @param from the peer that sent it, proven
   * @throws KmsException UNAVAILABLE where the cluster has another master secret by now.
   *     UNAVAILABLE or STORAGE_FULL where the journal did not take all of it: a part may be merged
   *     then
   */
  public MergeStats take(VerifiedSecret secret, RecordData data, Wallet from) {
    Batch batch = new Batch(secret.keys(), store.under(secret.hash()), from);
    Set<AppId> named = new HashSet<>();
    data.json().propertyNames().forEach(name -> RecordData.app(name).ifPresent(named::add));
    named.remove(LedgerKeys.NAMESPACE);
    Map<AppId, Standing> standings = apps.of(named, from);
    try {
      for (Map.Entry<String, JsonNode> records : data.json().properties()) {
        Optional<AppId> app = RecordData.app(records.getKey());
        batch.take(
            app,
            app.filter(named::contains).flatMap(known -> refusal(standings.get(known))),
            records.getValue());
      }
    } finally {
      batch.stats.addTo(outcomes);
    }
    durable.run();
    return batch.stats;
  }

  /** As {@link #take}, app by app; returns the apps of which a record was rejected. */
  public Set<AppId> takeByApp(VerifiedSecret secret, RecordData data, Wallet from) {
    Set<AppId> refused = new HashSet<>();
    for (Map.Entry<AppId, RecordData> ofApp : data.byApp().entrySet()) {
      if (take(secret, ofApp.getValue(), from).rejected() > 0) {
        refused.add(ofApp.getKey());
      }
    }
    return refused;
  }

  /**
   * Reads one record of {@code app} that a peer sent, and merges nothing.
   *
   * @throws KmsException BAD_REQUEST where it would be rejected
   */
  public DataRecord read(VerifiedSecret secret, AppId app, JsonNode json) {
    try {
      return checked(reader(app), secret.keys().dataKey(app), json, latestMs());
    } catch (RejectedException e) {
      throw new KmsException(Kind.BAD_REQUEST, "the record is refused: " + e.rejection().word(), e);
    }
  }

  /**
   * Returns once all that is stored by now is on the disk, where this node keeps a journal.
   *
   * @throws KmsException UNAVAILABLE where that can't be said
   */
  public void awaitDurable() {
    durable.run();
  }

  /**
   * Accepts only records that are sealed under {@code secret} from now on; see {@link
   * DataStore#switchTo}.
   *
   * @return what became of the records until now
   */
  public SwitchOutcome takeOnly(VerifiedSecret secret) {
    SwitchOutcome switched = store.switchTo(secret.hash());
    buildDigest(secret);
    return switched;
  }

  /** Returns how much memory the stored records take. */
  public long storedBytes() {
    return store.totals().bytes();
  }

  /** Keeps the records of the earlier generations of {@code secret}; {@link DataStore#rotate}. */
  public void rotate(VerifiedSecret secret) {
    store.rotate(secret.secret().earlierHashes(), secret.hash());
  }

  /** Adds a bounded number of records to the digest, and returns whether it is complete. */
  public boolean buildDigest(VerifiedSecret secret) {
    return store.under(secret.hash()).buildDigest(secret.hash(), secret.keys()::digestHash);
  }

  /** Returns whether {@link #digest} is available. It is not for a moment after a rotation. */
  public boolean hasDigest(VerifiedSecret secret) {
    return store.under(secret.hash()).digest(secret.hash()).isPresent();
  }

  /**
   * Returns the digest of what is stored under {@code secret}.
   *
   * @throws KmsException UNAVAILABLE while it is being built
   */
  public StoreDigest digest(VerifiedSecret secret) {
    String why = "this node is hashing its records under a new key; try again";
    Optional<StoreDigest> built = store.under(secret.hash()).digest(secret.hash());
    return built.orElseThrow(() -> new KmsException(Kind.UNAVAILABLE, why));
  }

  private long latestMs() {
    return clock.millis() + limits.maxClockSkew().toMillis();
  }

  private static Optional<Rejection> refusal(Standing standing) {
    return switch (standing) {
      case REGISTERED -> Optional.empty();
      case NOT_REGISTERED -> Optional.of(Rejection.APP_NOT_REGISTERED);
      case UNKNOWN -> Optional.of(Rejection.APP_UNKNOWN);
    };
  }

  private RecordReader reader(AppId app) {
    int ofApps = limits.maxValueBytes() + VALUE_MARGIN_BYTES;
    return new RecordReader(LedgerKeys.isNamespace(app) ? LedgerKeys.MAX_VALUE_BYTES : ofApps);
  }

  private final class Batch {
    private final KeyDerivation keys;
    private final RecordsUnderSecret stored;
    private final Wallet from;
    private final long latest = latestMs();

    private final MergeStats stats = new MergeStats();

    Batch(KeyDerivation keys, RecordsUnderSecret stored, Wallet from) {
      this.keys = keys;
      this.stored = stored;
      this.from = from;
    }

    void take(Optional<AppId> app, Optional<Rejection> refusal, JsonNode records) {
      if (app.isEmpty() || refusal.isPresent()) {
        records.forEach(record -> stats.count(refusal.orElse(Rejection.BAD_APP_ID)));
        return;
      }
      DataKey key = keys.dataKey(app.get());
      RecordReader reader = reader(app.get());
      for (JsonNode json : records) {
        try {
          stats.count(merge(app.get(), reader, key, json));
        } catch (RejectedException e) {
          stats.count(e.rejection());
        }
      }
    }

    private MergeOutcome merge(AppId app, RecordReader reader, DataKey key, JsonNode json)
        throws RejectedException {
      if (LedgerKeys.isNamespace(app) && !LedgerKeys.isValid(json.path("key").asString(""))) {
        throw new RejectedException(Rejection.BAD_APP_ID);
      }
      // A node whose clock is behind must not open without a lock that it was sent.
      boolean isKeyRecord = KeyRecordName.isKeyRecord(app, json.path("key").asString(""));
      DataRecord record = checked(reader, key, json, isKeyRecord ? Long.MAX_VALUE : latest);
      try {
        return isLogged ? stored.merge(app, record, from) : stored.mergeUnlogged(app, record, from);
      } catch (StoreFullException e) {
        throw new RejectedException(e.isOfApp() ? Rejection.APP_FULL : Rejection.STORE_FULL);
      }
    }
  }

  private DataRecord checked(RecordReader reader, DataKey key, JsonNode json, long latest)
      throws RejectedException {
    DataRecord record = reader.read(json);
    if (record.updatedAtMs() > latest) {
      throw new RejectedException(Rejection.FUTURE_TIMESTAMP);
    }
    if (!record.isTombstone()) {
      try {
        Arrays.fill(values.open(key, record.ciphertext()), (byte) 0);
      } catch (DecryptionException e) {
        throw new RejectedException(Rejection.DECRYPTION_FAILED);
      }
    }
    return record;
  }
}
