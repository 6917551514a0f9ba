package io.novakms.journal;

import static io.novakms.testing.Refusals.assertRefusedAs;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.novakms.crypto.MasterSecret;
import io.novakms.journal.BackupCalls.Restored;
import io.novakms.model.KmsException;
import io.novakms.model.KmsException.Kind;
import io.novakms.secret.TestGenerations;
import io.novakms.secret.TestSecrets;
import io.novakms.store.DataStore;
import io.novakms.store.StoreLimits;
import io.novakms.store.TestStores;
import io.novakms.testing.ManualTime;
import io.novakms.testing.TestParts;
import io.novakms.wiring.server.ExecutorScheduler;
import java.time.Duration;
import java.util.Optional;
import java.util.Random;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

/** Backups from before and after a rotation of the master secret. */
class BackupRotationTest {

  private static final MasterSecret OLD = TestGenerations.secret(0);
  private static final MasterSecret NEW = TestGenerations.secret(2);
  private static final Duration TIME = Duration.ofSeconds(30);

  private final SimulatedDisk disk = new SimulatedDisk();
  private final ManualTime time = new ManualTime();

  @Test
  void olderGenerationsFileNeedsConsent() throws Exception {
    String file = backup(OLD);
    Node node = new Node(NEW);

    assertNeedsConsent(
        () -> Restored.of(node.backups.read(NEW, file, new BackupUse(true, false), TIME)));
    assertThat(node.store.totals().records()).isZero();

    assertThat(Restored.of(node.backups.read(NEW, file, new BackupUse(true, true), TIME)))
        .isEqualTo(new Restored(1, 1));
  }

  @Test
  void olderGenerationsUploadNeedsConsent() throws Exception {
    byte[] bytes = disk.content(backup(TestGenerations.secret(1)));
    Node node = new Node(NEW);

    assertNeedsConsent(() -> node.upload(bytes, false));
    assertThat(node.store.totals().records()).isZero();

    assertThat(node.upload(bytes, true)).isEqualTo(new Restored(1, 1));
  }

  @Test
  void newBackupNeedsNoConsentAndTheOldSecretCannotReadIt() throws Exception {
    String file = backup(NEW);

    assertThat(new Node(NEW).backups.read(NEW, file, new BackupUse(true, false), TIME).records())
        .isEqualTo(1);
    assertRefusedAs(
        Kind.BAD_REQUEST,
        () -> new Node(OLD).backups.read(OLD, file, new BackupUse(true, true), TIME));
  }

  @Test
  void consentDoesNotAdmitAnotherClustersBackup() throws Exception {
    String file = backup(TestSecrets.secret(9));

    assertRefusedAs(
        Kind.BAD_REQUEST,
        () -> new Node(NEW).backups.read(NEW, file, new BackupUse(true, true), TIME));
  }

  @Test
  void rotationEndsABackupThatIsBeingWrittenUnderTheOldKey() {
    Node node = new Node(OLD);
    disk.meanwhileAt(2, () -> node.store.rotate(NEW.earlierHashes(), NEW.hash()));

    assertRefusedAs(
        Kind.UNAVAILABLE, () -> node.backups.write(BackupCalls.complete(node.store, OLD), TIME));
    assertThat(disk.files()).isEmpty();
  }

  private static void assertNeedsConsent(ThrowingCallable restore) {
    assertThatExceptionOfType(KmsException.class)
        .isThrownBy(restore)
        .withMessageContainingAll("nothing was merged", "forged", "--older-generation")
        .extracting(KmsException::code)
        .isEqualTo("older_generation");
  }

  private String backup(MasterSecret secret) throws InterruptedException {
    Node node = new Node(secret);
    TestStores.put(node.store, Fixtures.APP, "key", new byte[] {1}, 0);
    return node.backups.write(BackupCalls.complete(node.store, secret), TIME).file();
  }

  private final class Node {
    final DataStore store;
    final Backups backups;
    private final BackupTransfers transfers;
    private final MasterSecret secret;

    Node(MasterSecret secret) {
      this.secret = secret;
      ExecutorScheduler threads = TestParts.scheduler(Runnable::run);
      DurableLog log = DurableLog.none(threads);
      Random random = new Random(1);
      StoreLimits limits = TestStores.limits(1 << 20, 1 << 20, Duration.ofDays(1));
      store = TestStores.inMemory(Fixtures.WALLET, limits, time, random);
      store.switchTo(secret.hash());
      backups =
          new Backups(
              Optional.of(disk),
              new Backups.DiskThreads(Runnable::run, threads),
              random,
              time,
              () -> Fixtures.WALLET,
              store,
              log);
      transfers = new BackupTransfers(backups, store, log, () -> Fixtures.WALLET, random, 1 << 10);
    }

    Restored upload(byte[] bytes, boolean allowsOlder) {
      BackupUse use = new BackupUse(true, allowsOlder);
      String transfer = transfers.beginUpload(secret, use);
      return Restored.of(transfers.upload(secret, transfer, use, 0, bytes, true));
    }
  }
}
