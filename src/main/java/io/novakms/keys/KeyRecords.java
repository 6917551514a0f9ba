package io.novakms.keys;

import io.novakms.crypto.DecryptionException;
import io.novakms.crypto.StoredValues;
import io.novakms.model.KmsException;
import io.novakms.model.KmsException.Kind;
import io.novakms.model.Require;
import io.novakms.model.Wallet;
import io.novakms.secret.VerifiedSecret;
import io.novakms.store.DataRecord;
import io.novakms.store.DataStore;
import io.novakms.store.KeyRecordName;
import io.novakms.store.LedgerKeys;
import io.novakms.store.Stamping;
import io.novakms.sync.claim.LedgerRegisters;
import io.novakms.sync.claim.LedgerUpdate;
import io.novakms.sync.lookup.UndecidedException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;

/**
 * Reads and changes the key records (docs/design/keys.md). Each is a register that changes
 * atomically across the cluster, and is encrypted under a key that no app can derive. None is
 * written before the <em>start</em>, at which every member was known to run a release that keeps
 * them. Safe for use by many threads.
 */
public final class KeyRecords {
  /** The maximum length of a record's value. */
  public static final int MAX_BYTES = 120 << 10;

  /** The code of a refusal that ends once every member runs a release with key records. */
  public static final String UPGRADE_PENDING = "upgrade_pending";

  /** Sorts after the key of every ledger, and before that of every key record. */
  private static final Optional<String> AFTER_LEDGERS = Optional.of(":");

  private final DataStore store;
  private final LedgerRegisters registers;
  private final StoredValues values;
  private final KeyMembers members;
  private final AtomicBoolean isStarting = new AtomicBoolean();

  /** Computes the next value of a record. It may run, and take effect, more than once. */
  @FunctionalInterface
  public interface Change {
    /**
     * Returns the next value; empty or the present one to write nothing.
     *
     * @throws KmsException to end the update without a change
     */
    Optional<byte[]> apply(Optional<byte[]> present);
  }

  /** Reads this node's copy of records, and decodes each version of a record only once. */
  public final class View<T> {
    private final Function<byte[], T> decode;
    private final Map<KeyRecordName, Map.Entry<DataRecord, T>> decoded = new ConcurrentHashMap<>();

    private View(Function<byte[], T> decode) {
      this.decode = decode;
    }

    /** Returns the decoded value, or throws what decoding it throws. */
    public Optional<T> get(VerifiedSecret secret, KeyRecordName name) {
      Optional<DataRecord> record = stored(secret, name);
      if (record.isEmpty()) {
        decoded.remove(name);
        return Optional.empty();
      }
      Map.Entry<DataRecord, T> known = decoded.get(name);
      if (known == null || known.getKey() != record.get()) {
        known = Map.entry(record.get(), decode.apply(open(secret, record.get())));
        decoded.put(name, known);
      }
      return Optional.of(known.getValue());
    }
  }

  /** Creates the key records of the node that has {@code store}. */
  public KeyRecords(
      DataStore store, LedgerRegisters registers, StoredValues values, KeyMembers members) {
    this.store = store;
    this.registers = registers;
    this.values = values;
    this.members = members;
  }

  /** Returns whether this node holds any key record, which shows that the start has happened. */
  public boolean isStarted(VerifiedSecret secret) {
    return stored(secret, KeyRecordName.STARTED).isPresent()
        || !store.under(secret.hash()).keys(LedgerKeys.NAMESPACE, "", AFTER_LEDGERS, 1).isEmpty();
  }

  /**
   * Returns once the start has happened, and makes it happen if no tick has yet. It may wait for
   * the members.
   *
   * @throws KmsException CONFLICT with the code {@value #UPGRADE_PENDING} if a member prevents it
   */
  public void requireStarted(VerifiedSecret secret) {
    if (isStarted(secret)) {
      return;
    }
    Set<Wallet> pending = members.possiblyUnable(members.await(members.confirm(secret, List.of())));
    if (!pending.isEmpty()) {
      throw new KmsException(
          Kind.CONFLICT,
          UPGRADE_PENDING,
          "keys can be managed once every member runs release 2.0.0 or later, and these members"
              + (" run another or do not respond: " + pending)
              + ". Upgrade, start or remove them. Nothing was changed");
    }
    registers.update(secret, KeyRecordName.STARTED.key(), sealing(secret, this::startTime));
  }

  /** Begins to record the start if it is due, and waits for nothing. */
  public void tick(VerifiedSecret secret) {
    if (stored(secret, KeyRecordName.STARTED).isPresent()) {
      return;
    }
    boolean isStarted = isStarted(secret);
    if ((isStarted || members.notStating().isEmpty()) && isStarting.compareAndSet(false, true)) {
      // A member may have gone back to an outdated release since its last statement.
      CompletableFuture<Set<Wallet>> pending =
          isStarted
              ? CompletableFuture.completedFuture(Set.of())
              : members.confirm(secret, List.of());
      pending
          .thenCompose(
              wallets ->
                  wallets.isEmpty()
                      ? begin(secret, KeyRecordName.STARTED, this::startTime)
                      : CompletableFuture.completedFuture(null))
          .whenComplete((done, failure) -> isStarting.set(false));
    }
  }

  private Optional<byte[]> startTime(Optional<byte[]> present) {
    return present.or(
        () -> Optional.of(ByteBuffer.allocate(Long.BYTES).putLong(store.clock().millis()).array()));
  }

  /** Returns the value in this node's copy, which may lack the latest changes. */
  public Optional<byte[]> local(VerifiedSecret secret, KeyRecordName name) {
    return stored(secret, name).map(record -> open(secret, record));
  }

  /** Returns the names of one kind in this node's copy. */
  public List<KeyRecordName> names(VerifiedSecret secret, String kind) {
    return store
        .under(secret.hash())
        .keys(LedgerKeys.NAMESPACE, kind + "/", Optional.empty(), Integer.MAX_VALUE)
        .stream()
        .flatMap(key -> KeyRecordName.parse(key).stream())
        .toList();
  }

  /** Returns the encrypted size of all values of one kind in this node's copy. */
  public long totalBytes(VerifiedSecret secret, String kind) {
    return names(secret, kind).stream().mapToLong(name -> storedBytes(secret, name)).sum();
  }

  /** Returns a view for a path on which decrypting and decoding would cost too much. */
  public <T> View<T> view(Function<byte[], T> decode) {
    return new View<>(decode);
  }

  /** Returns the value that a majority has decided, and fails as {@link #update} does. */
  public Optional<byte[]> read(VerifiedSecret secret, KeyRecordName name) {
    return update(secret, name, present -> Optional.empty());
  }

  /**
   * Applies {@code change}, and returns the resulting value once a majority holds it.
   *
   * @throws UndecidedException if that takes too long; the change may still take effect
   * @throws KmsException as {@link #requireStarted}, or if the change throws it
   */
  public Optional<byte[]> update(VerifiedSecret secret, KeyRecordName name, Change change) {
    requireStarted(secret);
    return registers.update(secret, name.key(), sealing(secret, change));
  }

  /**
   * Starts {@code change}, and neither waits nor throws. The future completes once this node has
   * stored the outcome. It fails before the start, without a majority, or if the change throws.
   */
  public CompletableFuture<Void> updateInBackground(
      VerifiedSecret secret, KeyRecordName name, Change change) {
    try {
      return isStarted(secret)
          ? begin(secret, name, change)
          : CompletableFuture.failedFuture(
              new KmsException(Kind.CONFLICT, UPGRADE_PENDING, "not started yet"));
    } catch (KmsException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  /** Returns the encrypted size of the value in this node's copy; 0 if there is none. */
  public int storedBytes(VerifiedSecret secret, KeyRecordName name) {
    return stored(secret, name).map(DataRecord::ciphertextBytes).orElse(0);
  }

  /**
   * Stores a <em>marker</em> in this node's copy: an empty record that needs no claim, because only
   * its presence matters. It does nothing before the start, or if the marker is there.
   *
   * @return whether it was stored
   */
  public boolean mark(VerifiedSecret secret, KeyRecordName name) {
    if (isMarked(secret, name) || !isStarted(secret)) {
      return false;
    }
    byte[] sealed = values.seal(secret.keys().dataKey(LedgerKeys.NAMESPACE), new byte[0]);
    store.under(secret.hash()).putKeyRecord(name, sealed);
    return true;
  }

  /** Returns whether this node's copy has the marker. */
  public boolean isMarked(VerifiedSecret secret, KeyRecordName name) {
    return stored(secret, name).isPresent();
  }

  /** Deletes a marker from this node's copy. The next push takes that to the members. */
  public void unmark(VerifiedSecret secret, KeyRecordName name) {
    store.under(secret.hash()).delete(LedgerKeys.NAMESPACE, name.key(), Stamping.ANY);
  }

  /** Sends this node's copy of a record to all members; see {@link KeyMembers#sendToAny}. */
  public CompletableFuture<Void> sendToAnyMember(VerifiedSecret secret, KeyRecordName name) {
    return members.sendToAny(secret, asChanges(secret, name));
  }

  private List<io.novakms.store.Change> asChanges(VerifiedSecret secret, KeyRecordName name) {
    return stored(secret, name).stream()
        .map(held -> new io.novakms.store.Change(LedgerKeys.NAMESPACE, held))
        .toList();
  }

  /** Sends this node's copy of a record to all members, and returns those that do not hold it. */
  Set<Wallet> deliver(VerifiedSecret secret, KeyRecordName name) {
    return members.await(members.confirm(secret, asChanges(secret, name)));
  }

  private CompletableFuture<Void> begin(VerifiedSecret secret, KeyRecordName name, Change change) {
    return registers.start(secret, name.key(), sealing(secret, change));
  }

  private LedgerUpdate<Optional<byte[]>> sealing(VerifiedSecret secret, Change change) {
    return (record, agreedMs) -> {
      Optional<byte[]> present = record.map(held -> open(secret, held));
      Optional<byte[]> next = change.apply(present);
      if (next.isEmpty() || Arrays.equals(next.get(), present.orElse(null))) {
        return new LedgerUpdate.Keep<>(present);
      }
      Require.that(
          next.get().length <= MAX_BYTES, "a key record must have at most " + MAX_BYTES + " bytes");
      byte[] sealed = values.seal(secret.keys().dataKey(LedgerKeys.NAMESPACE), next.get());
      return new LedgerUpdate.Write<>(sealed, next);
    };
  }

  private Optional<DataRecord> stored(VerifiedSecret secret, KeyRecordName name) {
    return store.under(secret.hash()).get(LedgerKeys.NAMESPACE, name.key());
  }

  /** An unreadable record must not be taken for an absent one. */
  private byte[] open(VerifiedSecret secret, DataRecord record) {
    try {
      return values.open(secret.keys().dataKey(LedgerKeys.NAMESPACE), record.ciphertext());
    } catch (DecryptionException e) {
      throw new UndecidedException("this node cannot decrypt a key record: try another node");
    }
  }
}
