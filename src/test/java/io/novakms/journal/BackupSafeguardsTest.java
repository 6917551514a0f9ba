package io.novakms.journal;

import static io.novakms.journal.BackupCalls.MERGE;
import static io.novakms.journal.Fixtures.APP;
import static io.novakms.store.TestStores.recordsOf;
import static io.novakms.testing.Refusals.assertRefusedAs;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.crypto.MasterSecret;
import io.novakms.disk.DiskFullException;
import io.novakms.model.AppId;
import io.novakms.model.KmsException.Kind;
import io.novakms.secret.TestGenerations;
import io.novakms.store.Change;
import io.novakms.store.DataRecord;
import io.novakms.store.DataStore;
import io.novakms.store.TestStores;
import io.novakms.testing.EncryptionStrength;
import io.novakms.testing.SettableClock;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.RejectedExecutionException;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Backups and their transfers when they are interrupted, misdirected or altered. */
class BackupSafeguardsTest {
  private static final MasterSecret OLD = TestGenerations.secret(0);
  private static final MasterSecret NEW = TestGenerations.secret(1);
  private static final BackupUse CHECK = new BackupUse(false, false);
  private static final Duration TIME = Duration.ofSeconds(30);
  private static final int QUOTA = 10_000;

  private final SimulatedDisk disk = new SimulatedDisk();
  private final DiskWatch watched = disk.watch();
  private final DiskScheduler threads = new DiskScheduler();
  private final SettableClock clock = new SettableClock(Fixtures.NOW_MS);
  private final Random random = new Random(1);
  private final DurableLog log = DurableLog.closed(threads, Optional::empty);
  private final DataStore store =
      TestStores.inMemory(
          Fixtures.WALLET, TestStores.limits(QUOTA, 1 << 24, Duration.ofDays(1)), clock, random);
  private final Backups backups =
      new Backups(
          Optional.of(disk),
          new Backups.DiskThreads(this::execute, threads),
          random,
          clock,
          () -> Fixtures.WALLET,
          store,
          log);
  private final BackupTransfers transfers =
      new BackupTransfers(backups, store, log, () -> Fixtures.WALLET, random, QUOTA);
  private boolean rejectsTasks;

  @BeforeEach
  void storeARecord() {
    log.open(Fixtures.open(new SimulatedDisk(), Runnable::run, 1));
    store.switchTo(OLD.hash());
    TestStores.put(store, APP, "key", new byte[1], 0);
  }

  @Test
  void backupsOfTheSameMomentHaveDifferentKeys() {
    EncryptionStrength strength = new EncryptionStrength();

    strength.assertFresh(Fixtures.saltOf(download()), 32);
    strength.assertFresh(Fixtures.saltOf(download()), 32);
  }

  @Test
  void backupIsSyncedBeforeItGetsItsNameAndAfterOldDraftsAreDeleted() throws Exception {
    disk.create("backup-1.backup.new", 1).close();
    disk.create("note.new", 1).close();

    String draft = write() + ".new";

    assertThat(watched.take("(delete|sync|rename) .*"))
        .containsExactly(
            "delete backup-1.backup.new", "sync " + draft, "rename " + draft, "sync .");
    assertThat(watched.openFiles()).isEmpty();
    assertThat(backups.lastCompleted()).contains(clock.instant());
  }

  @ParameterizedTest
  @ValueSource(ints = {0, SegmentHeader.BYTES + 20})
  void backupThatTheDiskDidNotKeepIsNeitherNamedNorCounted(int damagedByte) {
    watched.before("open .*", () -> disk.flip(disk.files().get(0), damagedByte));

    assertRefusedAs(Kind.UNAVAILABLE, this::write);

    assertThat(disk.files()).isEmpty();
    assertThat(backups.lastCompleted()).isEmpty();
  }

  @Test
  void fullDiskRefusesABackupAndKeepsTheEarlierOne() throws Exception {
    String earlier = write();
    watched.fail("write .*", new DiskFullException("full", null));

    assertRefusedAs(Kind.STORAGE_FULL, this::write);

    assertThat(disk.files()).containsExactly(earlier);
  }

  @Test
  void backupDoesNotReplaceOneOfTheSameName() throws Exception {
    write();

    assertRefusedAs(Kind.UNAVAILABLE, () -> backups.write(source(), TIME));
    write();
    assertThat(disk.files()).hasSize(2);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void onlyACompleteBackupIsNamedLabelledAndCountedAsOne(boolean isComplete) throws Exception {
    Optional<String> missing = isComplete ? Optional.empty() : Optional.of("a member is down");
    BackupSource source = new BackupSource(OLD, store.under(OLD.hash()), clock.instant(), missing);

    String name = backups.write(source, TIME).file();

    assertThat(name.contains("incomplete")).isNotEqualTo(isComplete);
    assertThat(backups.lastCompleted().isPresent()).isEqualTo(isComplete);
    assertThat(saved(disk.content(name)))
        .contains(new SavedBackup(OLD.hash(), new BackupLabel(clock.instant(), isComplete)));
  }

  @ParameterizedTest
  @CsvSource({"9, 3", "11, 0", "16, -1", "23, 0", "24, -1"})
  void fileWithAnotherHeaderIsNotALabelledBackup(int offset, int value) throws IOException {
    byte[] altered = Forgery.withHeaderBytes(download(), offset, 1, value);

    assertThat(saved(altered)).isEmpty();
    assertRefusedAs(Kind.BAD_REQUEST, () -> upload(altered, CHECK));
  }

  @ParameterizedTest
  @ValueSource(ints = {0, SegmentHeader.BYTES - 1})
  void fileThatEndsWithinItsHeaderIsNotALabelledBackup(int length) throws IOException {
    assertThat(saved(Arrays.copyOf(download(), length))).isEmpty();
  }

  @Test
  void backupWithAForgedTimeIsRefused() throws IOException {
    byte[] file = download();
    byte[] forged = Forgery.withHeaderBytes(file, 26, 1, 2);

    assertThat(saved(forged).orElseThrow().label().begunAt()).isAfter(clock.instant());
    assertRefusedAs(Kind.BAD_REQUEST, () -> upload(forged, CHECK));
    assertThat(upload(file, CHECK).records()).isOne();
  }

  @Test
  void sealedSegmentIsNotABackup() {
    Journal.open(Fixtures.setup(disk, Runnable::run, 1), Fixtures.WALLET, OLD, any -> {}).close();
    byte[] segment = disk.content(disk.segments().get(0));

    assertRefusedAs(
        Kind.BAD_REQUEST,
        () -> upload(Arrays.copyOf(segment, segment.length - Frame.MARK_BYTES), CHECK));
  }

  @ParameterizedTest
  @ValueSource(ints = {-32, 1})
  void backupOfAnotherLengthMergesNothing(int difference) throws Exception {
    String name = write();
    disk.content(name, Arrays.copyOf(disk.content(name), disk.content(name).length + difference));
    emptyStore();

    assertRefusedAs(Kind.BAD_REQUEST, () -> backups.read(OLD, name, MERGE, TIME));
    assertRefusedAs(Kind.BAD_REQUEST, () -> upload(disk.content(name), CHECK));
    assertThat(recordsOf(store).keys(APP)).isEmpty();
  }

  @Test
  void storeThatWasEmptiedAfterItsCheckIsNotBackedUp() {
    BackupSource checked = source();
    String transfer = transfers.beginDownload(checked);
    emptyStore();

    assertRefusedAs(Kind.UNAVAILABLE, () -> backups.write(checked, TIME));
    assertRefusedAs(Kind.UNAVAILABLE, () -> transfers.download(OLD, transfer, 0));
    assertThat(disk.files()).isEmpty();
  }

  @Test
  void backupThatTimedOutBlocksOthersUntilItEndsWithoutAFile() throws Exception {
    threads.isSlow = true;
    assertRefusedAs(Kind.UNAVAILABLE, this::write);
    threads.isSlow = false;

    assertRefusedAs(Kind.UNAVAILABLE, this::write).hasMessageContaining("under way");
    threads.disk.runAll();
    String name = write();
    assertThat(disk.files()).containsExactly(name);
  }

  @Test
  void rejectedOrFailedBackupDoesNotBlockTheNext() throws Exception {
    rejectsTasks = true;
    assertThatThrownBy(this::write).isInstanceOf(RejectedExecutionException.class);
    rejectsTasks = false;
    watched.fail("write .*", new IOException());
    assertRefusedAs(Kind.UNAVAILABLE, this::write).hasMessageContaining("check the disk");

    String name = write();

    assertThat(disk.files()).containsExactly(name);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void readingThatTimedOutStopsAtTheFirstRecord(boolean merges) throws Exception {
    String name = write();
    emptyStore();
    threads.isSlow = true;
    assertRefusedAs(
        Kind.UNAVAILABLE, () -> backups.read(OLD, name, new BackupUse(merges, false), TIME));

    threads.disk.runAll();

    assertThat(recordsOf(store).keys(APP)).isEmpty();
    assertThat(watched.take("read " + name)).as("the header and the first records").hasSize(2);
  }

  @Test
  void mergeIsConfirmedOnlyIfItIsDurable() throws Exception {
    String name = write();
    assertThat(backups.read(OLD, name, MERGE, TIME).records()).isEqualTo(1);
    log.shut();

    assertRefusedAs(Kind.UNAVAILABLE, () -> backups.read(OLD, name, MERGE, TIME));
    assertRefusedAs(Kind.UNAVAILABLE, () -> upload(disk.content(name), MERGE));
    assertThat(backups.read(OLD, name, CHECK, TIME)).isEqualTo(upload(disk.content(name), CHECK));
  }

  @Test
  void emptyBackupDisplacesNoneThatMayHaveRecords() throws Exception {
    String full = write();
    emptyStore();
    String unreadable = write();
    write();
    String latest = write();
    watched.fail("open " + unreadable, new IOException());

    backups.prune(OLD, latest, 1, TIME);

    assertThat(disk.files()).containsExactly(full, unreadable, latest);
  }

  @Test
  void rotationEndsTransfersUnderEitherSecret() {
    String upload = transfers.beginUpload(OLD, CHECK);
    String download = transfers.beginDownload(source());
    store.rotate(NEW.earlierHashes(), NEW.hash());

    assertRefusedAs(Kind.UNAVAILABLE, () -> transfers.download(OLD, download, 0));
    assertRefusedAs(Kind.CONFLICT, () -> transfers.download(NEW, download, 0));
    assertRefusedAs(
        Kind.UNAVAILABLE, () -> transfers.upload(OLD, upload, CHECK, 0, new byte[1], false));
  }

  @Test
  void downloadCountsOnlyIfAllOfTheCurrentOneWasSaved() {
    String replaced = transfers.beginDownload(source());
    String transfer = transfers.beginDownload(source());
    transfers.beginUpload(OLD, CHECK);
    assertRefusedAs(Kind.BAD_REQUEST, () -> transfers.saved(OLD, transfer, SegmentHeader.BYTES));
    int length = transfers.download(OLD, transfer, 0).bytes().length;

    assertRefusedAs(Kind.BAD_REQUEST, () -> transfers.saved(OLD, transfer, length - 1));
    assertRefusedAs(Kind.CONFLICT, () -> transfers.saved(OLD, replaced, length));
    assertThat(backups.lastCompleted()).isEmpty();
    transfers.saved(OLD, transfer, length);
    assertThat(backups.lastCompleted()).isPresent();
  }

  @Test
  void downloadHoldsOnlyTheBytesAroundItsOffset() {
    for (int i = 0; i < 10; i++) {
      merge(APP, Fixtures.value("large " + i, 1, "x".repeat(200_000)));
    }
    String transfer = transfers.beginDownload(source());

    assertThat(transfers.download(OLD, transfer, 1).records()).isLessThan(10);
    assertRefusedAs(Kind.BAD_REQUEST, () -> transfers.download(OLD, transfer, 0));
    assertRefusedAs(Kind.BAD_REQUEST, () -> transfers.download(OLD, transfer, 1 << 21));
  }

  @Test
  void transferDoesNotBeginWhileAnotherStepRuns() {
    List<Runnable> meanwhile = new ArrayList<>();
    RandomGenerator ids =
        () -> {
          if (!meanwhile.isEmpty()) {
            meanwhile.remove(0).run();
          }
          return 1;
        };
    BackupTransfers busy =
        new BackupTransfers(backups, store, log, () -> Fixtures.WALLET, ids, QUOTA);
    meanwhile.add(() -> assertRefusedAs(Kind.UNAVAILABLE, () -> busy.beginDownload(source())));

    busy.beginDownload(source());

    assertThat(meanwhile).isEmpty();
  }

  @Test
  void uploadRefusesAChunkWithOtherOptionsOrAfterAGap() {
    byte[] file = download();
    emptyStore();
    String transfer = transfers.beginUpload(OLD, MERGE);

    assertRefusedAs(Kind.BAD_REQUEST, () -> transfers.upload(OLD, transfer, CHECK, 0, file, true));
    assertRefusedAs(Kind.BAD_REQUEST, () -> transfers.upload(OLD, transfer, MERGE, 1, file, false));
    assertThat(transfers.upload(OLD, transfer, MERGE, 0, file, true).changed()).isEqualTo(1);
  }

  @Test
  void selectionHasOnlyTheAppsLiveValuesWithThePrefix() {
    DataRecord wanted = Fixtures.value("a/wanted", 1, "value");
    merge(APP, wanted);
    merge(APP, Fixtures.value("a/secret/excluded", 1, "value"));
    merge(APP, Fixtures.tombstone("a/deleted", 1));
    merge(AppId.of(8), Fixtures.value("a/foreign", 1, "value"));

    assertThat(upload(download(), selecting()).selected()).containsExactly(wanted);
  }

  @Test
  void selectionBeyondTheQuotaIsRefused() {
    merge(APP, Fixtures.value("a/1", 1, "x".repeat(QUOTA / 2)));
    assertThat(upload(download(), selecting()).selected()).hasSize(1);
    merge(APP, Fixtures.value("a/2", 1, "x".repeat(QUOTA / 2)));

    assertRefusedAs(Kind.CONFLICT, () -> upload(download(), selecting()));
  }

  @Test
  void recordThatIsLargerThanTheWriteBufferIsBackedUp() {
    merge(APP, Fixtures.value("large", 1, "x".repeat(1 << 20)));
    String transfer = transfers.beginDownload(source());

    assertThat(transfers.download(OLD, transfer, 0).records()).isEqualTo(2);
  }

  @Test
  void selectionHasOnlyTheLastRecordOfAKeyThatChangedDuringTheBackup() throws IOException {
    FileWindow bytes = new FileWindow();
    BackupFile file = backups.create("backup", bytes, source());
    file.add(new Change(APP, Fixtures.value("a/1", 1, "x".repeat(QUOTA / 2))));
    file.add(new Change(APP, Fixtures.value("a/1", 2, "x".repeat(QUOTA / 2))));
    file.add(new Change(APP, Fixtures.tombstone("a/1", 3)));
    file.seal();

    assertThat(upload(bytes.first(Integer.MAX_VALUE), selecting()).selected()).isEmpty();
  }

  @Test
  void reportTellsChangedRecordsFromSupersededOnes() {
    List.of("same", "newer", "older").forEach(key -> merge(APP, Fixtures.value(key, 2, "saved")));
    byte[] file = download();
    emptyStore();
    merge(APP, Fixtures.value("same", 2, "saved"));
    merge(APP, Fixtures.value("newer", 3, "held"));
    merge(APP, Fixtures.value("older", 1, "held"));

    assertThat(upload(file, CHECK).apps())
        .containsExactly(new BackupReport.AppTotals(APP, 4, 2, 1));
  }

  private static BackupUse selecting() {
    return new BackupUse(
        false, false, Optional.of(new BackupUse.Selection(APP, "a/", "a/secret/")));
  }

  private static Optional<SavedBackup> saved(byte[] file) throws IOException {
    return SavedBackup.read(new ByteArrayInputStream(file));
  }

  private void merge(AppId app, DataRecord record) {
    recordsOf(store).merge(app, record, JournaledNode.PEER);
  }

  private void emptyStore() {
    store.setAside();
    store.discard(OLD.hash());
    store.switchTo(OLD.hash());
  }

  private BackupSource source() {
    return BackupCalls.complete(store, OLD);
  }

  private String write() throws InterruptedException {
    clock.advance(1);
    return backups.write(source(), TIME).file();
  }

  private byte[] download() {
    return transfers.download(OLD, transfers.beginDownload(source()), 0).bytes();
  }

  private BackupReport upload(byte[] file, BackupUse use) {
    return transfers.upload(OLD, transfers.beginUpload(OLD, use), use, 0, file, true);
  }

  private void execute(Runnable task) {
    if (rejectsTasks) {
      throw new RejectedExecutionException();
    }
    threads.disk.execute(task);
  }
}
