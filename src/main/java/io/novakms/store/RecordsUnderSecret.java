package io.novakms.store;

import io.novakms.model.AppId;
import io.novakms.model.KmsException;
import io.novakms.model.KmsException.Kind;
import io.novakms.model.SecretHash;
import io.novakms.model.Wallet;
import io.novakms.store.Namespace.Shared;
import java.time.Clock;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/**
 * The records of a {@link DataStore} under one master secret. Once the store is that of another
 * secret, every call fails with {@link Kind#UNAVAILABLE} and changes nothing, so a late request
 * can't store a value that no node can read. See {@link DataStore} for the other guarantees.
 * Thread-safe.
 */
public final class RecordsUnderSecret {
  private final Clock clock;
  private final InstantSource forgetting;
  final ConcurrentMap<AppId, Namespace> namespaces = new ConcurrentHashMap<>();
  private final Function<AppId, Namespace> create;
  private volatile DigestBuild build;
  private volatile SecretHash secret;
  private volatile boolean closed;

  /**
   * An empty store.
   *
   * @param secret null where it is not known yet
   */
  RecordsUnderSecret(
      SecretHash secret, Clock clock, InstantSource forgetting, StoreDigest digest, Shared shared) {
    this.secret = secret;
    this.clock = clock;
    this.forgetting = forgetting;
    this.build = new DigestBuild(digest, this::walk);
    this.create = app -> new Namespace(app, shared, () -> build.digest, () -> closed);
  }

  /**
   * Stores a value, in the place of any before.
   *
   * @param key see {@link DataRecord#key}
   * @param ciphertext the stored value; copied
   * @param ttlMs how long it is valid, in milliseconds, 0 for ever; may be {@link Long#MAX_VALUE}
   * @param stamping if it forbids the time, nothing is stored, and UNAVAILABLE is thrown
   * @return the record that was stored
   * @throws KmsException {@link Kind#BAD_REQUEST} where the key or the validity is out of range;
   *     {@link StoreFullException} if this write would exceed one of the {@link StoreLimits}.
   *     Nothing that can be read has changed then
   */
  public DataRecord put(AppId app, String key, byte[] ciphertext, long ttlMs, Stamping stamping) {
    requireValid(key, ciphertext, ttlMs);
    return namespace(app)
        .put(key, ciphertext, ttlMs, stamping, clock.millis(), forgetting.millis());
  }

  /** Stores a key record without a claim, as {@link #put} stores a value. */
  public void putKeyRecord(KeyRecordName name, byte[] ciphertext) {
    namespaces
        .computeIfAbsent(LedgerKeys.NAMESPACE, create)
        .put(name.key(), ciphertext, 0, Stamping.ANY, clock.millis(), forgetting.millis());
  }

  /** Returns the time that a write of {@code key} would get now. */
  public long nextStamp(AppId app, String key) {
    return namespace(app).nextStamp(key, clock.millis());
  }

  /**
   * Stores a local write again with the later time {@code timeMs}, and passes it on. If the key has
   * an even later record by now, that record stays and is passed on in its place.
   *
   * @return the write with its new time and clock
   */
  public DataRecord restamp(AppId app, DataRecord write, long timeMs) {
    return namespace(app).restamp(write, timeMs, clock.millis(), forgetting.millis());
  }

  /**
   * Throws what {@link #put} would throw if the app had {@code pendingBytes} more of live values,
   * and stores nothing.
   *
   * @return the bytes that this write adds, to be included in the next call's {@code pendingBytes}
   */
  public long requireRoom(AppId app, String key, byte[] ciphertext, long ttlMs, long pendingBytes) {
    requireValid(key, ciphertext, ttlMs);
    return namespace(app)
        .requireRoom(key, ciphertext, ttlMs, pendingBytes, clock.millis(), forgetting.millis());
  }

  private static void requireValid(String key, byte[] ciphertext, long ttlMs) {
    Objects.requireNonNull(ciphertext, "ciphertext");
    try {
      KeyText.requireValid(key);
    } catch (IllegalArgumentException e) {
      throw new KmsException(Kind.BAD_REQUEST, e.getMessage(), e);
    }
    if (ttlMs < 0) {
      throw KmsException.badRequest("ttl_ms must not be negative");
    }
  }

  /**
   * Deletes a value. Throws UNAVAILABLE and stores nothing if {@code stamping} forbids the time.
   *
   * @return the tombstone that was stored; empty where there was no value
   */
  public Optional<DataRecord> delete(AppId app, String key, Stamping stamping) {
    return ask(app, known -> known.delete(key, stamping, clock.millis(), forgetting.millis()));
  }

  /**
   * Repeats a deletion that this node made and that no majority of the members is known to have, as
   * its app was told that it was not replicated, or not told anything yet.
   *
   * @return the tombstone that was stored in the place of the former one; empty where there is a
   *     value, or no such deletion
   */
  public Optional<DataRecord> deleteAgain(AppId app, String key, Stamping stamping) {
    return ask(app, known -> known.deleteAgain(key, stamping, clock.millis(), forgetting.millis()));
  }

  /** The value of {@code key}; empty where there is none, or it was deleted or has expired. */
  public Optional<DataRecord> get(AppId app, String key) {
    return ask(app, known -> known.get(key, clock.millis()));
  }

  /** What is held under {@code key}: a tombstone and an expired value, too. */
  public Optional<DataRecord> record(AppId app, String key) {
    return ask(app, known -> known.record(key));
  }

  /**
   * The keys that have a value, sorted. A key that is written or deleted meanwhile may be there or
   * not; every other one is there if and only if it has a value. Takes O(n log n).
   */
  public List<String> keys(AppId app) {
    return ask(app, known -> Optional.of(known.keys(clock.millis()))).orElse(List.of());
  }

  /**
   * Returns the first {@code limit} keys that have a value, start with {@code prefix} and sort
   * after {@code after}, in the order of their UTF-8 bytes. Takes O(log n + limit), however many
   * deleted and expired records the app has.
   */
  public List<String> keys(AppId app, String prefix, Optional<String> after, int limit) {
    return ask(app, known -> Optional.of(known.keys(prefix, after, limit, clock)))
        .orElse(List.of());
  }

  /**
   * Merges a record of another node. The caller has to check its size, its time and its ciphertext.
   *
   * <p>It is passed on in the feed if it changed anything. Where the content is the same, clocks
   * are joined, and that is no change. One that is of no more use on arrival, since it expired or
   * was deleted too long ago, is merged like any other, but is passed on, and kept a while, only
   * where it replaces one that was.
   *
   * @param from the peer that sent it, to which it need not go back
   * @throws StoreFullException where there is no room for it; nothing has changed then
   */
  public MergeOutcome merge(AppId app, DataRecord record, Wallet from) {
    return namespace(app, record).merge(record, from, forgetting.millis());
  }

  /**
   * As {@link #merge}, for a store whose log is not open. The caller must write the store to a new
   * log before it opens that.
   */
  public MergeOutcome mergeUnlogged(AppId app, DataRecord record, Wallet from) {
    return namespace(app, record).mergeUnlogged(record, from, forgetting.millis());
  }

  /** Moves the record of {@code key} to the end of the feed, so that all peers get it again. */
  public void passOnAgain(AppId app, String key) {
    Optional.ofNullable(namespaces.get(app))
        .ifPresent(known -> known.passOnAgain(key, forgetting.millis()));
  }

  /**
   * The log of this store is about to be read from its beginning: {@link #replay} gets each record
   * of it, and then {@link #notReplayed} has what it lacks. Nothing else is stored meanwhile.
   */
  public void beginReplay() {
    namespaces.values().forEach(Namespace::beginReplay);
  }

  /**
   * Merges a record that a log gave back, without writing it to the log. It replaces a tombstone or
   * a value with a TTL from the same log even if it is older: the log's writer can only have stored
   * it after forgetting that record.
   */
  public void replay(AppId app, DataRecord logged) {
    namespace(app, logged).replay(logged, forgetting.millis());
  }

  /** Forgets the record that the writer of a log forgot, if it is held. */
  public void replay(Forgotten logged) {
    Optional.ofNullable(namespaces.get(logged.app())).ifPresent(known -> known.replay(logged));
  }

  /**
   * What is held, and the log did not give back: what came of two records that were joined, and
   * what was here before the log was read, where that failed to write it.
   */
  public List<Change> notReplayed() {
    List<Change> all =
        namespaces.values().stream()
            .flatMap(namespace -> namespace.notReplayed().stream())
            .toList();
    requireOpen();
    return all;
  }

  /**
   * Runs {@code action} where exactly {@code record} is held of its key, under the lock that orders
   * the changes of that key.
   */
  public void ifHeld(AppId app, DataRecord record, Runnable action) {
    Namespace namespace = namespaces.get(app);
    requireOpen();
    if (namespace != null) {
      namespace.ifHeld(record, action);
    }
  }

  /**
   * Returns where this still is the store of its secret.
   *
   * @throws KmsException {@link Kind#UNAVAILABLE} where it is not
   */
  public void requireOpen() {
    if (closed) {
      throw emptied();
    }
  }

  /** Returns the usage of {@code app}. */
  public AppStorage storage(AppId app) {
    return ask(app, known -> Optional.of(known.storage(clock)))
        .orElseGet(() -> new AppStorage(app, 0, 0));
  }

  /** Returns the usage of every app that has a record. Ledgers belong to no app's usage. */
  public List<AppStorage> storage() {
    return namespaces.keySet().stream()
        .filter(app -> !LedgerKeys.isNamespace(app))
        .map(this::storage)
        .filter(usage -> usage.bytes() > 0)
        .toList();
  }

  /** Returns a walk over all records, including tombstones and expired values. */
  public StoreWalk walk() {
    return new StoreWalk(List.copyOf(namespaces.values()));
  }

  /**
   * Returns the digest of the records under the secret of {@code under}; empty while it is
   * incomplete, because a part of a store must not pass for the whole.
   */
  public Optional<StoreDigest> digest(SecretHash under) {
    return Optional.of(build(under)).filter(DigestBuild::isComplete).map(built -> built.digest);
  }

  /**
   * Adds a bounded number of records to an incomplete digest, and returns whether it is complete.
   *
   * @param hash see {@link StoreDigest}; asked for once for each secret
   */
  public boolean buildDigest(SecretHash under, Supplier<? extends ToLongFunction<byte[]>> hash) {
    DigestBuild current = build(under);
    return current.isComplete() || current.step(hash);
  }

  /** Synchronized with {@link #rotate}, so that no secret is paired with another's digest. */
  private synchronized DigestBuild build(SecretHash under) {
    if (!isUnder(under)) {
      throw emptied();
    }
    return build;
  }

  /** Keeps all records under the continued secret of {@code hash}, and begins a new digest. */
  synchronized void rotate(SecretHash hash) {
    secret = hash;
    build = new DigestBuild(build.digest.successor(), this::walk);
  }

  int collect() {
    long now = clock.millis();
    long forget = forgetting.millis();
    return namespaces.values().stream().mapToInt(namespace -> namespace.collect(now, forget)).sum();
  }

  /** See {@link Namespace#settle}. */
  void settle() {
    long now = clock.millis();
    namespaces.values().forEach(namespace -> namespace.settle(now));
  }

  /** Whether the records are those under {@code hash}, or no secret is bound yet. */
  boolean isUnder(SecretHash hash) {
    return secret == null || secret.equals(hash);
  }

  /** Binds the store to a secret, where none is bound yet. */
  void bind(SecretHash hash) {
    secret = hash;
  }

  /** The hash of that secret; null where it is not known yet. */
  SecretHash secret() {
    return secret;
  }

  /**
   * Gives up every record, for good; in the order of the feed, and after that those that were not
   * in it. No write changes anything after this returns.
   */
  List<Entry> close() {
    closed = true;
    // A namespace that is made after this one was flagged sees the flag before its first write.
    List<Entry> all =
        namespaces.values().stream()
            .flatMap(namespace -> namespace.empty().stream())
            .sorted(Comparator.comparing(Entry::isNotFed).thenComparingLong(e -> e.sequence))
            .toList();
    namespaces.clear();
    return all;
  }

  /** Stores records that were set aside. */
  void restore(List<Entry> entries) {
    long forget = forgetting.millis();
    entries.forEach(entry -> namespace(entry.app, entry.record).restore(entry.record, forget));
  }

  static KmsException emptied() {
    return new KmsException(
        Kind.UNAVAILABLE, "the master secret of the cluster has changed: ask again");
  }

  /** What {@code question} finds in what is stored of {@code app}; empty where nothing is. */
  private <T> Optional<T> ask(AppId app, Function<Namespace, Optional<T>> question) {
    Optional<T> found = Optional.ofNullable(namespaces.get(app)).flatMap(question);
    requireOpen();
    return found;
  }

  /** Returns the namespace for a record that was made elsewhere, which may be a ledger. */
  private Namespace namespace(AppId app, DataRecord record) {
    boolean isLedger = LedgerKeys.isNamespace(app) && LedgerKeys.isValid(record.key());
    return isLedger ? namespaces.computeIfAbsent(app, create) : namespace(app);
  }

  private Namespace namespace(AppId app) {
    if (app.equals(AppId.CLUSTER)) {
      throw KmsException.badRequest("app id 0 belongs to the cluster and stores nothing");
    }
    Namespace known = namespaces.get(app);
    return known != null ? known : namespaces.computeIfAbsent(app, create);
  }
}
