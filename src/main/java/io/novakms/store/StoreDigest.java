package io.novakms.store;

import io.novakms.model.AppId;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/**
 * What a store holds, in a form in which two stores can be compared with few bytes. Every record of
 * the change feed belongs to one of {@link #BUCKETS} buckets, by the hash of its app and key, and
 * has a hash of all that it is. The digest of a range of buckets is the sum of their records'
 * hashes, modulo 2^64: where two stores have the same sum they hold the same records there, but for
 * a chance of 2^-64. A change costs one or two hashes, whatever the size of the store; a record
 * takes some 25 bytes.
 *
 * <p>All versions of a key are in the same bucket. So whoever has read every bucket of another
 * store after some moment has read each key that the other held at that moment, in the state of
 * that moment or a later one, however much changed in between.
 *
 * <p>The hash has to be one that apps can't compute: they could make records whose hashes cancel
 * each other out, or fill one bucket. Until {@link RecordsUnderSecret#digest} brings it, the digest
 * is empty. A rotation changes the hash, so the store then {@linkplain #successor replaces} its
 * digest, and reading the replaced one fails. Thread-safe.
 */
public final class StoreDigest implements DigestView {
  /** How many buckets there are. */
  public static final int BUCKETS = 1 << 16;

  private static final int STRIPES = 256;
  private static final Entry[] NONE = {};
  private static final byte KEY = 0;
  private static final byte RECORD = 1;

  /**
   * A record in a bucket.
   *
   * @param app whose it is
   * @param record what is stored
   * @param hash the hash of both
   */
  public record Digested(AppId app, DataRecord record, long hash) {}

  private final Predicate<Entry> forgettable;
  private final Object[] locks = new Object[STRIPES];
  private final byte number;
  private volatile Tables tables;
  private volatile boolean isReplaced;

  private final LongAdder sumForBackups = new LongAdder();

  /** What exists only once the hash is known: sums, and the entries of each bucket from 0 on. */
  private record Tables(
      ToLongFunction<byte[]> hash, AtomicLongArray sums, Entry[][] entries, int[] sizes) {}

  /**
   * A digest without a hash.
   *
   * @param forgettable whether an entry is about to be forgotten
   */
  StoreDigest(Predicate<Entry> forgettable) {
    this(forgettable, Entry.NOT_DIGESTED + 1);
  }

  private StoreDigest(Predicate<Entry> forgettable, int number) {
    this.forgettable = forgettable;
    this.number = (byte) number;
    Arrays.setAll(locks, i -> new Object());
  }

  /** Returns the sum of all records that are not {@link KeyRecordName#isDispensable}. */
  public long sumForBackups() {
    long sum = sumForBackups.sum();
    requireCurrent();
    return sum;
  }

  @Override
  public long sum(int from, int to) {
    AtomicLongArray sums = tables.sums();
    long sum = 0;
    for (int bucket = from; bucket < to; bucket++) {
      sum += sums.get(bucket);
    }
    requireCurrent();
    return sum;
  }

  /**
   * The records in {@code bucket}, in no order, without those that are about to be forgotten: nodes
   * do that at different moments.
   */
  @Override
  public List<Digested> records(int bucket) {
    Entry[] entries;
    synchronized (lock(bucket)) {
      entries = Arrays.copyOf(tables.entries()[bucket], tables.sizes()[bucket]);
    }
    List<Digested> records = new ArrayList<>(entries.length);
    for (Entry entry : entries) {
      if (!forgettable.test(entry)) {
        records.add(new Digested(entry.app, entry.record, entry.digest));
      }
    }
    requireCurrent();
    return records;
  }

  /** Checked after reading, because the successor overwrites the hashes in the entries. */
  private void requireCurrent() {
    VarHandle.acquireFence();
    if (isReplaced) {
      throw RecordsUnderSecret.emptied();
    }
  }

  /** Ends this digest, and returns an empty one without a hash. A store has at most 64 in all. */
  StoreDigest successor() {
    isReplaced = true;
    return new StoreDigest(forgettable, number + 1);
  }

  /** Starts to digest with {@code hash} what is added from now on. Called once. */
  void begin(ToLongFunction<byte[]> hash) {
    Entry[][] entries = new Entry[BUCKETS][];
    Arrays.fill(entries, NONE);
    tables = new Tables(hash, new AtomicLongArray(BUCKETS), entries, new int[BUCKETS]);
  }

  /**
   * Adds {@code entry}, where it is in the feed and not in here. The caller holds the lock of its
   * namespace.
   *
   * @param previous the entry of the same key before, which may be null
   */
  void add(Entry entry, Entry previous) {
    Tables now = tables;
    if (now == null || entry.sequence == Entry.NOT_FED || entry.digestNumber == number) {
      return;
    }
    boolean known = previous != null && previous.digestNumber == number;
    entry.bucket = known ? previous.bucket : bucket(now, entry);
    long hash = now.hash().applyAsLong(text(RECORD, entry, entry.record.contentBytes()));
    // A hash of 0 would not show in a sum.
    entry.digest = hash == 0 ? 1 : hash;
    entry.digestNumber = number;
    synchronized (lock(entry.bucket)) {
      int size = now.sizes()[entry.bucket]++;
      Entry[] held = now.entries()[entry.bucket];
      if (size == held.length) {
        held = Arrays.copyOf(held, size + Math.max(1, size / 4));
        now.entries()[entry.bucket] = held;
      }
      held[size] = entry;
      addToSum(now, entry, entry.digest);
    }
  }

  /** Removes {@code entry}, where it is in here. The caller holds the lock of its namespace. */
  void remove(Entry entry) {
    if (entry.digestNumber != number) {
      return;
    }
    Tables now = tables;
    synchronized (lock(entry.bucket)) {
      Entry[] held = now.entries()[entry.bucket];
      int last = --now.sizes()[entry.bucket];
      int at = last;
      while (held[at] != entry) {
        at--;
      }
      held[at] = held[last];
      held[last] = null;
      addToSum(now, entry, -entry.digest);
    }
  }

  private void addToSum(Tables now, Entry entry, long hash) {
    now.sums().addAndGet(entry.bucket, hash);
    if (!KeyRecordName.isDispensable(entry.app, entry.record.key())) {
      sumForBackups.add(hash);
    }
  }

  private Object lock(int bucket) {
    return locks[bucket % STRIPES];
  }

  private static int bucket(Tables now, Entry entry) {
    return (int) (now.hash().applyAsLong(text(KEY, entry, new byte[0])) & BUCKETS - 1);
  }

  private static byte[] text(byte kind, Entry entry, byte[] content) {
    byte[] app = entry.app.value().toByteArray();
    byte[] key = entry.record.key().getBytes(StandardCharsets.UTF_8);
    return ByteBuffer.allocate(2 + app.length + Integer.BYTES + key.length + content.length)
        .put(kind)
        .put((byte) app.length)
        .put(app)
        .putInt(key.length)
        .put(key)
        .put(content)
        .array();
  }
}
