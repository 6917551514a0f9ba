package io.novakms.journal;

import io.novakms.crypto.MasterSecret;
import io.novakms.disk.DiskWork;
import io.novakms.model.KmsException;
import io.novakms.model.KmsException.Kind;
import io.novakms.model.SecretHash;
import io.novakms.model.Wallet;
import io.novakms.store.DataStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HexFormat;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * Sends and receives backups in chunks, without a disk and in bounded memory. The bytes are those
 * of the files that {@link Backups} writes. A node has one download and one upload at a time. A new
 * one replaces the former, so an abandoned transfer never blocks the next. A download does not end
 * an upload, so a scheduled backup can't interrupt a restore. Safe for use by many threads.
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
  private final Slot<BackupDownload> downloads = new Slot<>();
  private final Slot<BackupUpload> uploads = new Slot<>();

  /**
   * A part of a downloaded backup.
   *
   * @param transfer names the download in later requests
   * @param file the name under which {@link Backups} would have saved it
   * @param bytes the next bytes of the file
   * @param records the number of records in the whole file, if {@code isLast}
   * @param isLast whether the file ends with these bytes
   * @param missing why the backup may lack acknowledged writes; empty if it is complete
   */
  @SuppressWarnings("ArrayRecordComponent")
  public record Chunk(
      String transfer,
      String file,
      byte[] bytes,
      long records,
      boolean isLast,
      Optional<String> missing) {}

  private record Transfer<S>(String id, SecretHash secret, String file, S state) {}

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
  public String beginDownload(BackupSource source) {
    return downloads.exclusively(
        () -> {
          String name = backups.newName(source);
          FileWindow window = new FileWindow();
          BackupFile file = backups.create(name, window, source);
          return downloads.begin(
              source.secret(), name, new BackupDownload(window, file, store.feed(), source));
        });
  }

  /**
   * Returns the chunk at {@code offset}. The latest request may be repeated.
   *
   * @throws KmsException CONFLICT if the download has been replaced
   */
  public Chunk download(MasterSecret secret, String transfer, long offset) {
    return downloads.exclusively(
        () -> {
          Transfer<BackupDownload> found = downloads.find(secret, transfer);
          BackupDownload download = found.state();
          byte[] bytes = download.read(offset, CHUNK_BYTES);
          // A record that is written after a rotation must not leave under the older key.
          store.under(secret.hash());
          boolean isLast = download.endsAt(offset + bytes.length);
          Optional<String> missing = download.source().missing();
          return new Chunk(transfer, found.file(), bytes, download.records(), isLast, missing);
        });
  }

  /**
   * Records that the receiver has saved all {@code bytes} of a download.
   *
   * @throws KmsException BAD_REQUEST if the file has another length; CONFLICT if the download has
   *     been replaced
   */
  public void saved(MasterSecret secret, String transfer, long bytes) {
    downloads.exclusively(
        () -> {
          BackupDownload download = downloads.find(secret, transfer).state();
          if (!download.endsAt(bytes)) {
            throw KmsException.badRequest("the backup does not end at " + bytes);
          }
          backups.saved(download.source());
          return download;
        });
  }

  /**
   * Begins an upload and returns its name. A merge ends a download, which would miss a part of it.
   */
  public String beginUpload(MasterSecret secret, BackupUse use) {
    if (use.merges()) {
      downloads.current = null;
    }
    BackupReading reading = new BackupReading(store, secret.hash(), self.get(), use);
    return uploads.exclusively(
        () -> uploads.begin(secret, "", new BackupUpload(maxRecordBytes, reading)));
  }

  /**
   * Checks the first chunk of an upload, and changes nothing.
   *
   * @throws KmsException BAD_REQUEST as {@link #upload}
   */
  public BackupReport preview(
      MasterSecret secret, boolean allowsOlder, byte[] bytes, boolean isLast) {
    BackupUse use = new BackupUse(false, allowsOlder);
    BackupReading reading = new BackupReading(store, secret.hash(), self.get(), use);
    return uploads.exclusively(
        () -> new BackupUpload(maxRecordBytes, reading).append(secret, 0, bytes, isLast));
  }

  /**
   * Takes the chunk at {@code offset}, and returns the totals so far once they are durable. The
   * latest request may be repeated.
   *
   * @param use the use with which the upload began
   * @throws KmsException BAD_REQUEST if the backup is damaged or belongs to another master secret;
   *     CONFLICT if the upload has been replaced
   */
  public BackupReport upload(
      MasterSecret secret,
      String transfer,
      BackupUse use,
      long offset,
      byte[] bytes,
      boolean isLast) {
    store.under(secret.hash());
    BackupUpload upload = uploads.find(secret, transfer).state();
    if (!upload.use().equals(use)) {
      throw KmsException.badRequest("all chunks of an upload must have the same options");
    }
    BackupReport report = uploads.exclusively(() -> upload.append(secret, offset, bytes, isLast));
    if (use.merges()) {
      log.awaitDurable();
    }
    return report;
  }

  /** The current transfer in one direction. */
  private final class Slot<S> {
    private final AtomicBoolean isBusy = new AtomicBoolean();
    private volatile Transfer<S> current;

    String begin(MasterSecret secret, String file, S state) {
      String id = HexFormat.of().toHexDigits(random.nextLong());
      current = new Transfer<>(id, secret.hash(), file, state);
      return id;
    }

    Transfer<S> find(MasterSecret secret, String transfer) {
      Transfer<S> found = current;
      if (found == null || !found.id().equals(transfer) || !found.secret().equals(secret.hash())) {
        throw new KmsException(
            Kind.CONFLICT,
            "this transfer has ended: another one began, the node restarted, or the master secret"
                + " changed. Start again");
      }
      return found;
    }

    <T> T exclusively(DiskWork<T> step) {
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
}
