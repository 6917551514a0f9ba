package io.novakms.journal;

import io.novakms.model.AppId;
import io.novakms.model.Wallet;
import io.novakms.store.Change;
import io.novakms.store.DataRecord;
import io.novakms.store.Forgotten;
import io.novakms.store.KeyRecordName;
import io.novakms.store.LedgerKeys;
import io.novakms.store.VectorClock;
import java.math.BigInteger;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.bouncycastle.util.Arrays;

/** A record of an app, to and from the plaintext of a frame (docs/design/journal.md). */
final class EntryCodec {
  private static final byte FORMAT = 1;

  /** The same layout, for a key record. Release 1.11.0 would ignore a lock, so it must refuse. */
  private static final byte KEY_RECORD_FORMAT = 2;

  /** Another layout, for a {@link ClaimEntry}. Release 2.0.0 refuses it. */
  private static final byte CLAIM_FORMAT = 3;

  private static final byte VALUE = 0;
  private static final byte TOMBSTONE = 1;
  private static final int CLOCK_ENTRY_BYTES = Wallet.BYTES + Long.BYTES;

  /** What a record with one counter takes beyond its key and value. */
  private static final int RECORD_BYTES = 96;

  /**
   * The record that older releases see in place of a ledger. They refuse a journal or backup with a
   * record of app 0, but ignore what follows a tombstone. This one loses to every real record.
   */
  private static final DataRecord LEDGER_COVER =
      DataRecord.tombstone("budget ledger", VectorClock.EMPTY, 0);

  /** The record that releases before 1.6.0 see in place of a {@link Forgotten}, in the same way. */
  private static final DataRecord FORGOTTEN_COVER =
      DataRecord.tombstone("forgotten", VectorClock.EMPTY, 0);

  /** The content of an entry: a record that was stored or forgotten, or a change of the claims. */
  @FunctionalInterface
  interface Content {
    void deliverTo(JournalReader reader);
  }

  private EntryCodec() {}

  static byte[] encode(Forgotten record) {
    AppId app = record.app();
    AppId owner = LedgerKeys.isNamespace(app) ? LedgerKeys.owner(record.key()).orElse(app) : app;
    byte[] mark = ByteBuffer.allocate(Long.BYTES).putLong(record.mark()).array();
    DataRecord name =
        new DataRecord(record.key(), mark, VectorClock.EMPTY, record.updatedAtMs(), 0);
    return Arrays.concatenate(encodePlain(owner, FORGOTTEN_COVER), encodePlain(app, name));
  }

  static byte[] encode(AppId app, DataRecord record) {
    byte[] entry = encodePlain(app, record);
    Optional<AppId> owner =
        LedgerKeys.isNamespace(app) ? LedgerKeys.owner(record.key()) : Optional.empty();
    return owner.map(id -> Arrays.concatenate(encodePlain(id, LEDGER_COVER), entry)).orElse(entry);
  }

  static byte[] encode(ClaimEntry entry) {
    // Without a record, a tombstone carries the key.
    DataRecord record =
        entry.record().orElseGet(() -> DataRecord.tombstone(entry.key(), VectorClock.EMPTY, 0));
    byte[] rest = encodePlain(entry.app(), record);
    return ByteBuffer.allocate(3 + Integer.BYTES + entry.content().length + rest.length)
        .put(CLAIM_FORMAT)
        .put((byte) entry.kind().ordinal())
        .put((byte) (entry.record().isPresent() ? 1 : 0))
        .putInt(entry.content().length)
        .put(entry.content())
        .put(rest)
        .array();
  }

  private static byte[] encodePlain(AppId app, DataRecord record) {
    byte[] id = app.value().toByteArray();
    byte[] key = record.key().getBytes(StandardCharsets.UTF_8);
    byte[] value = record.isTombstone() ? new byte[0] : record.ciphertext();
    VectorClock version = record.version();
    int fixed = 3 + 2 * Long.BYTES + 2 * Integer.BYTES;
    ByteBuffer buffer =
        ByteBuffer.allocate(
            fixed + id.length + version.size() * CLOCK_ENTRY_BYTES + key.length + value.length);
    buffer.put(formatOf(app, record.key())).put(record.isTombstone() ? TOMBSTONE : VALUE);
    buffer.put((byte) id.length).put(id);
    buffer.putLong(record.updatedAtMs()).putLong(record.ttlMs());
    buffer.putInt(version.size());
    version.forEach((wallet, counter) -> buffer.put(wallet.bytes()).putLong(counter));
    buffer.putInt(key.length).put(key).put(value);
    return buffer.array();
  }

  /**
   * About how many bytes records take in the journal.
   *
   * @param contentBytes those of their keys and values
   */
  static long frameBytes(long records, long contentBytes) {
    return records * RECORD_BYTES + contentBytes;
  }

  /**
   * Reads a stored record.
   *
   * @throws IllegalArgumentException where it is anything else
   */
  static Change decode(byte[] plaintext) {
    ByteBuffer buffer = ByteBuffer.wrap(plaintext);
    return uncovered(decodePlain(buffer), buffer);
  }

  /** Reads any entry of a journal, and throws as {@link #decode} does. */
  static Content decodeAny(byte[] plaintext) {
    ByteBuffer buffer = ByteBuffer.wrap(plaintext);
    if (buffer.remaining() > 3 + Integer.BYTES && plaintext[0] == CLAIM_FORMAT) {
      ClaimEntry entry = decodeClaim(buffer.position(1));
      return reader -> reader.claimed(entry);
    }
    Change first = decodePlain(buffer);
    if (buffer.hasRemaining() && first.record().equals(FORGOTTEN_COVER)) {
      Change second = decodePlain(buffer);
      DataRecord name = second.record();
      return reader ->
          reader.forgot(new Forgotten(second.app(), name.key(), name.updatedAtMs(), name.mark()));
    }
    Change change = uncovered(first, buffer);
    return reader -> reader.stored(change);
  }

  private static ClaimEntry decodeClaim(ByteBuffer buffer) {
    ClaimEntry.Kind[] kinds = ClaimEntry.Kind.values();
    int kind = Byte.toUnsignedInt(buffer.get());
    int records = Byte.toUnsignedInt(buffer.get());
    if (kind >= kinds.length || records > 1) {
      throw new IllegalArgumentException("a claim entry of a later version");
    }
    byte[] content = take(buffer, buffer.getInt());
    Change named = decodePlain(buffer);
    Optional<DataRecord> record = Optional.of(named.record()).filter(_ -> records == 1);
    return new ClaimEntry(kinds[kind], named.app(), named.record().key(), content, record);
  }

  private static Change uncovered(Change first, ByteBuffer buffer) {
    return buffer.hasRemaining() && first.record().equals(LEDGER_COVER)
        ? decodePlain(buffer)
        : first;
  }

  private static Change decodePlain(ByteBuffer buffer) {
    try {
      byte format = buffer.get();
      byte kind = buffer.get();
      if (format != FORMAT && format != KEY_RECORD_FORMAT || kind != VALUE && kind != TOMBSTONE) {
        throw new IllegalArgumentException("a record of a later version");
      }
      AppId app = new AppId(new BigInteger(take(buffer, buffer.get())));
      long updatedAtMs = buffer.getLong();
      long ttlMs = buffer.getLong();
      VectorClock version = clock(buffer);
      String key = new String(take(buffer, buffer.getInt()), StandardCharsets.UTF_8);
      if (format != formatOf(app, key)) {
        throw new IllegalArgumentException("a record of a later version");
      }
      byte[] ciphertext = kind == TOMBSTONE ? null : take(buffer, buffer.remaining());
      return new Change(app, new DataRecord(key, ciphertext, version, updatedAtMs, ttlMs));
    } catch (BufferUnderflowException | NumberFormatException e) {
      throw new IllegalArgumentException("a record that is too short", e);
    }
  }

  private static byte formatOf(AppId app, String key) {
    return KeyRecordName.isKeyRecord(app, key) ? KEY_RECORD_FORMAT : FORMAT;
  }

  private static VectorClock clock(ByteBuffer buffer) {
    int entries = buffer.getInt();
    if (entries < 0 || entries > buffer.remaining() / CLOCK_ENTRY_BYTES) {
      throw new IllegalArgumentException("a record that is too short");
    }
    Map<Wallet, Long> counters = new HashMap<>(2 * entries);
    for (int i = 0; i < entries; i++) {
      counters.put(Wallet.of(take(buffer, Wallet.BYTES)), buffer.getLong());
    }
    return VectorClock.of(counters);
  }

  /** The next {@code length} bytes; refuses a length that {@code buffer} does not have. */
  static byte[] take(ByteBuffer buffer, int length) {
    if (length < 0 || length > buffer.remaining()) {
      throw new IllegalArgumentException("a record that is too short");
    }
    byte[] bytes = new byte[length];
    buffer.get(bytes);
    return bytes;
  }
}
