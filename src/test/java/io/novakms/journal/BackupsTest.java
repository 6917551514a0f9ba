package io.novakms.journal;

import static io.novakms.store.TestStores.recordsOf;
import static io.novakms.testing.Refusals.assertRefusedAs;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.crypto.MasterSecret;
import io.novakms.journal.BackupCalls.Restored;
import io.novakms.journal.Backups.Written;
import io.novakms.model.AppId;
import io.novakms.model.KmsException.Kind;
import io.novakms.model.Wallet;
import io.novakms.secret.TestSecrets;
import io.novakms.store.DataRecord;
import io.novakms.store.DataStore;
import io.novakms.store.LedgerKeys;
import io.novakms.store.StoreLimits;
import io.novakms.store.TestStores;
import io.novakms.store.VectorClock;
import io.novakms.testing.ManualTime;
import io.novakms.testing.TestParts;
import io.novakms.wiring.server.ExecutorScheduler;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Everything that a store holds, to a file and back. */
class BackupsTest {
  private static final AppId APP = Fixtures.APP;
  private static final Duration TIME = Duration.ofSeconds(30);
  private static final StoreLimits LIMITS = TestStores.limits(1 << 26, 1 << 27, Duration.ofDays(1));

  private final SimulatedDisk disk = new SimulatedDisk();
  private final ManualTime time = new ManualTime();
  private final ExecutorScheduler threads = TestParts.scheduler(Runnable::run);
  private final Node node = new Node(Fixtures.WALLET, Fixtures.SECRET);

  @Test
  void backupBringsAllRecordsBackToAnotherNode() throws Exception {
    for (int i = 0; i < 2_500; i++) {
      node.put("key " + i, "value " + i);
    }
    TestStores.delete(node.store, APP, "key 7");
    Written written = node.backup();
    assertThat(written.records()).isEqualTo(2_500);
    assertThat(written.bytes()).isEqualTo(disk.content(written.file()).length);

    Node other = new Node(Fixtures.wallet(2), Fixtures.SECRET);
    assertThat(other.restore(written.file())).isEqualTo(new Restored(2_500, 2_500));

    assertThat(other.value("key 2499")).contains("value 2499");
    assertThat(other.value("key 7")).isEmpty();
    assertThat(recordsOf(other.store).get(APP, "key 3"))
        .isEqualTo(recordsOf(node.store).get(APP, "key 3"));
    assertThat(other.store.totals().tombstones()).isEqualTo(1);
  }

  @Test
  void backupBringsLedgersBack() throws Exception {
    String key = LedgerKeys.of(APP, Fixtures.wallet(9));
    DataRecord ledger =
        new DataRecord(key, new byte[] {1, 2}, VectorClock.EMPTY.raised(Fixtures.WALLET, 1), 5, 0);
    recordsOf(node.store).merge(LedgerKeys.NAMESPACE, ledger, Fixtures.WALLET);
    Node other = new Node(Fixtures.wallet(2), Fixtures.SECRET);

    other.restore(node.backup().file());

    assertThat(recordsOf(other.store).get(LedgerKeys.NAMESPACE, key)).contains(ledger);
    assertThat(other.store.totals().records()).isEqualTo(1);
  }

  /** A record that changes moves to the end of the feed. */
  @Test
  void recordsThatChangeMeanwhileAreInTheBackup() throws Exception {
    String value = "x".repeat(1_200);
    for (int i = 0; i < 2_500; i++) {
      node.put("key " + i, value);
    }
    // When the file is there, and has its header, the first records are written.
    disk.meanwhileAt(
        3,
        () -> {
          for (int i = 1_500; i < 2_500; i++) {
            node.put("key " + i, "changed");
          }
        });

    assertThat(node.backup().records()).isEqualTo(2_500);
  }

  @Test
  void oldBackupUndoesNothing() throws Exception {
    node.put("changed", "old");
    node.put("deleted", "old");
    node.put("same", "same");
    Written written = node.backup();
    time.advance(Duration.ofSeconds(1));
    node.put("changed", "new");
    TestStores.delete(node.store, APP, "deleted");
    node.put("later", "new");

    assertThat(node.restore(written.file())).isEqualTo(new Restored(3, 0));

    assertThat(node.value("changed")).contains("new");
    assertThat(node.value("deleted")).isEmpty();
    assertThat(node.value("same")).contains("same");
    assertThat(node.value("later")).contains("new");
  }

  @Test
  void eachByteFlippedIsRefusedAndMergesNothing() throws Exception {
    String file = backupOfTwoRecords();
    byte[] bytes = disk.content(file).clone();

    for (int at = 0; at < bytes.length; at++) {
      byte[] flipped = bytes.clone();
      flipped[at] ^= (byte) (1 << at % 8);
      assertRefusedWhole(file, flipped);
    }
  }

  @Test
  void shortenedBackupWhoseEndMarkHasACorrectChecksumIsRefused() throws Exception {
    String file = backupOfTwoRecords();
    byte[] whole = disk.content(file);
    int first = SegmentHeader.BYTES;
    int end = first + FrameCodec.sizeAt(whole, first, first, whole.length);
    byte[] header = Arrays.copyOf(whole, first);
    // The checksum needs no secret, so any key gives a frame with a correct one.
    FrameCodec forger =
        new FrameCodec(
            file,
            SegmentHeader.decode(header).orElseThrow().number(),
            TestSecrets.secret(2).keys().journalKey().cipher(header));
    byte[] shortened = Arrays.copyOf(whole, end + Frame.MARK_BYTES);
    System.arraycopy(
        forger.single(FrameKind.CLOSED, end, new byte[0]), 0, shortened, end, Frame.MARK_BYTES);

    assertRefusedWhole(file, shortened);
  }

  @Test
  void eachTruncationAndAnyExtensionIsRefusedAndMergesNothing() throws Exception {
    String file = backupOfTwoRecords();
    byte[] bytes = disk.content(file).clone();

    for (int length = 0; length < bytes.length; length++) {
      assertRefusedWhole(file, Arrays.copyOf(bytes, length));
    }
    assertRefusedWhole(file, Arrays.copyOf(bytes, bytes.length + 8));
  }

  /** As a mail program, an editor or a transfer as text leaves it. */
  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5})
  void copyThatWasSavedAsTextIsRefusedAndMergesNothing(long seed) throws Exception {
    Random random = new Random(seed);
    for (int i = 0; i < 100; i++) {
      node.put("key " + random.nextInt(), "value " + random.nextInt());
    }
    Written written = node.backup();
    byte[] bytes = disk.content(written.file()).clone();
    String text = new String(bytes, StandardCharsets.ISO_8859_1);

    for (byte[] saved :
        List.of(
            Base64.getMimeEncoder().encode(bytes),
            text.getBytes(StandardCharsets.UTF_8),
            ("\u00ef\u00bb\u00bf" + text).getBytes(StandardCharsets.ISO_8859_1),
            (text + "\n").getBytes(StandardCharsets.ISO_8859_1),
            text.replace("\n", "\r\n").getBytes(StandardCharsets.ISO_8859_1))) {
      assertRefusedWhole(written.file(), saved);
    }
    disk.content(written.file(), bytes);
    assertThat(new Node(Fixtures.wallet(2), Fixtures.SECRET).restore(" '" + written.file() + "'\r"))
        .isEqualTo(new Restored(100, 100));
  }

  private String backupOfTwoRecords() throws InterruptedException {
    node.put("key", "value");
    node.put("other", "value");
    return node.backup().file();
  }

  private void assertRefusedWhole(String file, byte[] content) {
    disk.content(file, content);
    Node other = new Node(Fixtures.wallet(2), Fixtures.SECRET);
    assertRefusedAs(Kind.BAD_REQUEST, () -> other.restore(file))
        .hasMessageContainingAll("nothing was merged", file);
    assertThat(other.store.totals().records()).isZero();
  }

  @Test
  void backupOfAnotherSecretIsRefused() throws Exception {
    node.put("key", "value");
    String file = node.backup().file();
    Node other = new Node(Fixtures.WALLET, TestSecrets.secret(2));

    assertRefusedAs(Kind.BAD_REQUEST, () -> other.restore(file))
        .hasMessageContaining("another master secret");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "../backup-1.backup",
        "/etc/passwd",
        "backup-../1.backup",
        "backup-1.backup/..",
        "backup-1.backup\u0000",
        "backup-1\n.backup",
        "lock",
        "journal-0000000000000000-0000000000000000-000000000001.segment",
        "",
        "."
      })
  void nameThatCouldLeaveTheDirectoryIsRefused(String name) {
    long before = disk.operations();
    assertRefusedAs(Kind.BAD_REQUEST, () -> node.restore(name));
    assertThat(disk.operations()).isEqualTo(before);
  }

  @Test
  void missingBackupIsNotFound() {
    assertRefusedAs(Kind.NOT_FOUND, () -> node.restore("backup-1.backup"));
  }

  @Test
  void failingDiskLeavesNoBackup() throws Exception {
    node.put("key", "value");
    disk.failsAt(2, new Random(1));

    assertRefusedAs(Kind.UNAVAILABLE, node::backup);
    assertThat(disk.files()).isEmpty();
    assertThat(node.backup().records()).isEqualTo(1);
  }

  @Test
  void finishedBackupSurvivesAPowerFailure() throws Exception {
    node.put("key", "value");
    String file = node.backup().file();
    byte[] bytes = disk.content(file).clone();

    disk.powerFails(new Random(1));

    assertThat(disk.files()).isEqualTo(List.of(file));
    assertThat(disk.content(file)).isEqualTo(bytes);
  }

  private final class Node {
    final DurableLog log = DurableLog.none(threads);
    final DataStore store;
    final MasterSecret secret;
    final Backups backups;

    Node(Wallet wallet, MasterSecret secret) {
      this.secret = secret;
      this.store = new DataStore(() -> wallet, LIMITS, time, time, new Random(3), log);
      store.switchTo(secret.hash());
      this.backups =
          new Backups(
              Optional.of(disk),
              new Backups.DiskThreads(threads, threads),
              new Random(disk.operations()),
              time,
              () -> wallet,
              store,
              log);
    }

    Written backup() throws InterruptedException {
      time.advance(Duration.ofMillis(1));
      return backups.write(BackupCalls.complete(store, secret), TIME);
    }

    Restored restore(String name) throws InterruptedException {
      return Restored.of(backups.read(secret, name, new BackupUse(true, false), TIME));
    }

    void put(String key, String value) {
      TestStores.put(store, APP, key, value.getBytes(StandardCharsets.UTF_8), 0);
    }

    Optional<String> value(String key) {
      return recordsOf(store)
          .get(APP, key)
          .map(r -> new String(r.ciphertext(), StandardCharsets.UTF_8));
    }
  }
}
