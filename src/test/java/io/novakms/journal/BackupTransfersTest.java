package io.novakms.journal;

import static io.novakms.store.TestStores.recordsOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.crypto.MasterSecret;
import io.novakms.disk.Disk;
import io.novakms.disk.DiskAccessException;
import io.novakms.disk.FileDisk;
import io.novakms.journal.BackupCalls.Restored;
import io.novakms.journal.BackupTransfers.Chunk;
import io.novakms.model.KmsException;
import io.novakms.store.DataStore;
import io.novakms.store.StoreLimits;
import io.novakms.store.TestStores;
import io.novakms.testing.ManualTime;
import io.novakms.testing.TestParts;
import io.novakms.wiring.server.ExecutorScheduler;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BackupTransfersTest {
  private static final MasterSecret SECRET = Fixtures.SECRET;
  private static final Path RELEASED =
      Path.of("src/test/resources/released/backup", ReleasedJournal.BACKUP);

  @TempDir private Path directory;

  @Test
  void downloadIsABackupFileThatCanBeRestoredFromAReadOnlyDisk() throws Exception {
    Node source = new Node(Optional.empty());
    source.fill(3_000, 1_000);
    Files.write(directory.resolve("backup-1.backup"), source.download());
    Node target = new Node(Optional.of(readOnly(new FileDisk(directory))));

    Restored restored =
        Restored.of(
            target.backups.read(
                SECRET, "backup-1.backup", new BackupUse(true, false), Duration.ofMinutes(1)));

    assertThat(restored).isEqualTo(new Restored(3_000, 3_000));
    assertThat(recordsOf(target.store).get(Fixtures.APP, "key 7"))
        .isEqualTo(recordsOf(source.store).get(Fixtures.APP, "key 7"));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 7, 100, 1 << 19})
  void releasedBackupUploadsInChunksOfAnySize(int size) throws IOException {
    int records = ReleasedJournal.backup(directory).held().size();

    Restored restored = new Node(Optional.empty()).upload(Files.readAllBytes(RELEASED), size, true);

    assertThat(restored.records()).isEqualTo(records);
    assertThat(restored.changed()).isPositive();
  }

  @Test
  void checkRefusesEveryDamagedOrTruncatedFileAndMergesNothing() {
    Node source = new Node(Optional.empty());
    source.fill(2, 10);
    byte[] file = source.download();
    Node target = new Node(Optional.empty());

    for (int i = 0; i < file.length; i++) {
      byte[] damaged = file.clone();
      damaged[i] ^= 1;
      byte[] truncated = Arrays.copyOf(file, i);
      assertThatThrownBy(() -> target.upload(damaged, 64, false)).isInstanceOf(KmsException.class);
      assertThatThrownBy(() -> target.upload(truncated, 64, false))
          .isInstanceOf(KmsException.class);
    }

    assertThat(target.upload(file, 64, false)).isEqualTo(new Restored(2, 2));
    assertThat(recordsOf(target.store).keys(Fixtures.APP)).isEmpty();
  }

  @Test
  void uploadDoesNotCollectGarbageWithoutLimit() {
    Node node = new Node(Optional.empty());
    byte[] garbage = Arrays.copyOf(Arrays.copyOf(node.download(), SegmentHeader.BYTES), 9 << 20);
    String transfer = node.transfers.beginUpload(SECRET, BackupCalls.MERGE);

    assertThatThrownBy(
            () -> node.transfers.upload(SECRET, transfer, BackupCalls.MERGE, 0, garbage, false))
        .hasMessageContaining("damaged");
  }

  @Test
  void repeatedRequestGetsTheSameBytesAndAnEarlierOffsetIsRefused() {
    Node node = new Node(Optional.empty());
    node.fill(3_000, 1_000);
    String transfer = node.transfers.beginDownload(BackupCalls.complete(node.store, SECRET));
    int offset = node.transfers.download(SECRET, transfer, 0).bytes().length;
    byte[] second = node.transfers.download(SECRET, transfer, offset).bytes();
    node.fill(3_000, 999);

    assertThat(node.transfers.download(SECRET, transfer, offset).bytes()).isEqualTo(second);
    assertThatThrownBy(() -> node.transfers.download(SECRET, transfer, 0))
        .hasMessageContaining("'offset'");
    assertThat(node.backups.lastCompleted()).isEmpty();
  }

  @Test
  void newTransferEndsTheFormerOne() {
    Node node = new Node(Optional.empty());
    String first = node.transfers.beginDownload(BackupCalls.complete(node.store, SECRET));
    node.transfers.beginUpload(SECRET, BackupCalls.MERGE);

    assertThatThrownBy(() -> node.transfers.download(SECRET, first, 0))
        .hasMessageContaining("Start again");
  }

  @Test
  void downloadDoesNotEndAnUpload() {
    Node node = new Node(Optional.empty());
    node.fill(2, 10);
    String upload = node.transfers.beginUpload(SECRET, BackupCalls.MERGE);

    byte[] file = node.download();

    assertThat(node.transfers.upload(SECRET, upload, BackupCalls.MERGE, 0, file, true).records())
        .isEqualTo(2);
  }

  @Test
  void checkCountsWhatAMergeThenChanges() {
    Node source = new Node(Optional.empty());
    source.fill(3, 10);
    byte[] file = source.download();
    Node target = new Node(Optional.empty());
    target.fill(1, 20);
    target.fill(1, 21);

    assertThat(target.upload(file, 64, false)).isEqualTo(new Restored(3, 2));
    assertThat(target.upload(file, 64, true)).isEqualTo(new Restored(3, 2));
  }

  /** Permissions do not bind root, so the disk itself refuses to open a file for writing. */
  private static Disk readOnly(Disk disk) {
    return (Disk)
        Proxy.newProxyInstance(
            Disk.class.getClassLoader(),
            new Class<?>[] {Disk.class},
            (proxy, method, arguments) -> {
              if (method.getName().equals("open")) {
                throw new DiskAccessException("it is read-only", null);
              }
              return method.invoke(disk, arguments);
            });
  }

  private static final class Node {
    private final DataStore store;
    private final Backups backups;
    private final BackupTransfers transfers;

    Node(Optional<Disk> disk) {
      ManualTime time = new ManualTime();
      Random random = new Random(47);
      ExecutorScheduler threads = TestParts.scheduler(Runnable::run);
      DurableLog log = DurableLog.none(threads);
      StoreLimits limits = TestStores.limits(1 << 26, 1 << 27, Duration.ofDays(1));
      store = new DataStore(() -> Fixtures.WALLET, limits, time, time, random, log);
      store.switchTo(SECRET.hash());
      Backups.DiskThreads diskThreads = new Backups.DiskThreads(threads, threads);
      backups = new Backups(disk, diskThreads, random, time, () -> Fixtures.WALLET, store, log);
      transfers = new BackupTransfers(backups, store, log, () -> Fixtures.WALLET, random, 1_024);
    }

    void fill(int records, int bytes) {
      for (int i = 0; i < records; i++) {
        TestStores.put(store, Fixtures.APP, "key " + i, new byte[bytes], 0);
      }
    }

    byte[] download() {
      ByteArrayOutputStream file = new ByteArrayOutputStream();
      String transfer = transfers.beginDownload(BackupCalls.complete(store, SECRET));
      Chunk chunk;
      do {
        chunk = transfers.download(SECRET, transfer, file.size());
        assertThat(chunk.bytes().length).isLessThanOrEqualTo(BackupTransfers.CHUNK_BYTES);
        file.writeBytes(chunk.bytes());
      } while (!chunk.isLast());
      return file.toByteArray();
    }

    /** Sends every chunk twice, as a client does whose responses are lost. */
    Restored upload(byte[] file, int size, boolean merges) {
      BackupUse use = new BackupUse(merges, false);
      String transfer = transfers.beginUpload(SECRET, use);
      for (int offset = 0; ; offset += size) {
        boolean isLast = offset + size > file.length;
        byte[] chunk = Arrays.copyOfRange(file, offset, Math.min(file.length, offset + size));
        transfers.upload(SECRET, transfer, use, offset, chunk, isLast);
        Restored totals =
            Restored.of(transfers.upload(SECRET, transfer, use, offset, chunk, isLast));
        if (isLast) {
          return totals;
        }
      }
    }
  }
}
