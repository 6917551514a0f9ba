package io.novakms.journal;

import io.novakms.crypto.MasterSecret;
import io.novakms.model.KmsException;
import io.novakms.model.KmsException.Kind;
import io.novakms.model.SecretHash;
import io.novakms.model.Wallet;
import io.novakms.store.Change;
import io.novakms.store.DataStore;
import io.novakms.store.RecordsUnderSecret;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HexFormat;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * Sends and receives backups in chunks, without a disk and in bounded memory. The bytes are those
 * of the files that {@link Backups} writes. A node has one transfer at a time, and a new one
 * replaces it, so an abandoned transfer never blocks the next. Safe for use by many threads.
 */
public final class BackupTransfers {
  /** The size of a chunk. In an envelope it is well within the limits of an enclave's runtime. */
  public static final int CHUNK_BYTES = 512 * 1024;

  /** Leaves space for backups from nodes that accept larger values than this one. */
  private static final long MIN_RECORD_LIMIT = 8 << 20;

  private final Backups backups;
  private final DataStore store;
  private final DurableLog log;
  private final Supplier<Wallet> self;
  private final RandomGenerator random;
  private final long maxRecordBytes;
  private final AtomicBoolean isBusy = new AtomicBoolean();
  private volatile Transfer current;

  /**
   * A part of a downloaded backup.
   *
   * @param transfer names the download in later requests
   * @param file the name under which {@link Backups} would have saved it
   * @param bytes the next bytes of the file
   * @param records the number of records in the whole file, if {@code isLast}
   * @param isLast whether the file ends with these bytes
   */
  @SuppressWarnings("ArrayRecordComponent")
  public record Chunk(String transfer, String file, byte[] bytes, long records, boolean isLast) {}

  private record Transfer(String id, SecretHash secret, String file, Object state) {}

  private interface Step<T> {
    T run() throws IOException;
  }

  /** Transfers the records of {@code store}, whose values have up to {@code maxValueBytes}. */
  public BackupTransfers(
      Backups backups,
      DataStore store,
      DurableLog log,
      Supplier<Wallet> self,
      RandomGenerator random,
      int maxValueBytes) {
    this.backups = backups;
    this.store = store;
    this.log = log;
    this.self = self;
    this.random = random;
    // A record from a native node may have a key as long as its value.
    this.maxRecordBytes = MIN_RECORD_LIMIT + 2L * maxValueBytes;
  }

  /** Begins a download and returns its name. */
  public String beginDownload(MasterSecret secret) {
    return exclusively(
        () -> {
          String name = backups.newName(secret);
          FileWindow window = new FileWindow();
          BackupFile file = backups.create(name, window, secret);
          RecordsUnderSecret held = store.under(secret.hash());
          return begin(secret, name, new BackupDownload(window, file, store.feed(), held));
        });
  }

  /**
   * Returns the chunk at {@code offset}. The latest request may be repeated.
   *
   * @throws KmsException CONFLICT if the download is no longer the current transfer
   */
  public Chunk download(MasterSecret secret, String transfer, long offset) {
    return exclusively(
        () -> {
          BackupDownload download = state(secret, transfer, BackupDownload.class);
          byte[] bytes = download.read(offset, CHUNK_BYTES);
          // A record that is written after a rotation must not leave under the older key.
          store.under(secret.hash());
          boolean isLast = download.endsAt(offset + bytes.length);
          if (isLast) {
            backups.completed();
          }
          return new Chunk(transfer, current.file(), bytes, download.records(), isLast);
        });
  }

  /**
   * Begins an upload and returns its name.
   *
   * @param allowsOlder whether the operator allows a backup of an older generation
   */
  public String beginUpload(MasterSecret secret, boolean allowsOlder) {
    return exclusively(() -> begin(secret, "", new BackupUpload(maxRecordBytes, allowsOlder)));
  }

  /**
   * Takes the chunk at {@code offset}, and returns the totals so far once they are durable. The
   * latest request may be repeated.
   *
   * @param merges whether to merge the records; otherwise they are only checked
   * @throws KmsException BAD_REQUEST if the backup is damaged or belongs to another master secret;
   *     CONFLICT if the upload is no longer the current transfer
   */
  public Backups.Restored upload(
      MasterSecret secret,
      String transfer,
      long offset,
      byte[] bytes,
      boolean merges,
      boolean isLast) {
    RecordsUnderSecret held = store.under(secret.hash());
    Predicate<Change> merge =
        change -> merges && held.merge(change.app(), change.record(), self.get()).isMerged();
    Backups.Restored totals =
        exclusively(
            () ->
                state(secret, transfer, BackupUpload.class)
                    .append(secret, offset, bytes, isLast, merge));
    log.awaitDurable();
    return totals;
  }

  private String begin(MasterSecret secret, String file, Object state) {
    current =
        new Transfer(HexFormat.of().toHexDigits(random.nextLong()), secret.hash(), file, state);
    return current.id();
  }

  private <T> T state(MasterSecret secret, String transfer, Class<T> type) {
    Transfer found = current;
    if (found == null
        || !found.id().equals(transfer)
        || !found.secret().equals(secret.hash())
        || !type.isInstance(found.state())) {
      throw new KmsException(
          Kind.CONFLICT,
          "this transfer has ended: another one began, the node restarted, or the master secret"
              + " changed. Start again");
    }
    return type.cast(found.state());
  }

  private <T> T exclusively(Step<T> step) {
    if (!isBusy.compareAndSet(false, true)) {
      throw new KmsException(Kind.UNAVAILABLE, "another chunk is being transferred. Try again");
    }
    try {
      return step.run();
    } catch (DamagedException e) {
      current = null;
      throw new KmsException(
          Kind.BAD_REQUEST, e.getMessage() + ". Use another backup, or another copy of it", e);
    } catch (IOException e) {
      throw new UncheckedIOException("a transfer in memory failed", e);
    } finally {
      isBusy.set(false);
    }
  }
}
