package io.novakms.journal;

import io.novakms.crypto.JournalKey;
import io.novakms.disk.DiskFile;
import io.novakms.disk.FileDisk;
import io.novakms.model.AppId;
import io.novakms.model.Wallet;
import io.novakms.store.Change;
import io.novakms.store.DataRecord;
import io.novakms.store.VectorClock;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Writes journals and a backup as a node does, with fixed keys and salts: the same bytes each time,
 * as long as the formats are the same.
 */
final class ReleasedJournal implements CurrentRecords {
  static final String BACKUP = "backup-20270115-080000-000-ccee1b3c.backup";

  /** The incarnations of the three processes that wrote the closed journal. */
  static final List<IncarnationMark> INCARNATIONS =
      List.of(
          new IncarnationMark(Fixtures.NOW_MS, false, Map.of(), Fixtures.NOW_MS),
          new IncarnationMark(
              Fixtures.NOW_MS + 1, true, Map.of(Fixtures.wallet(2), 7L), Fixtures.NOW_MS),
          new IncarnationMark(
              Fixtures.NOW_MS + 2, true, Map.of(Fixtures.wallet(3), 8L), Fixtures.NOW_MS));

  private static final AppId LARGE = new AppId(BigInteger.TWO.pow(200));
  private static final Wallet PEER = Fixtures.wallet(2);

  private final Map<String, Change> held = new TreeMap<>();
  private Journal journal;
  private long counter;

  /** What is in a journal or a backup, by app and key. */
  Map<String, Change> held() {
    return held;
  }

  /** A journal whose first process crashed, with all kinds of frames; the last one closed it. */
  static ReleasedJournal closed(Path directory, Path scratch) throws IOException {
    ReleasedJournal writer = new ReleasedJournal();
    writer.crash(scratch, directory);
    for (int incarnation = 1; incarnation < INCARNATIONS.size(); incarnation++) {
      writer.start(directory, INCARNATIONS.get(incarnation), incarnation);
      writer.put(Fixtures.APP, "life", "of process " + incarnation, 0);
      writer.journal.close();
    }
    return writer;
  }

  /** One whose process crashed in the middle of a write. */
  static ReleasedJournal torn(Path directory, Path scratch) throws IOException {
    ReleasedJournal writer = new ReleasedJournal();
    writer.crash(scratch, directory);
    return writer;
  }

  /** A backup of the same records. */
  static ReleasedJournal backup(Path directory) throws IOException {
    ReleasedJournal writer = new ReleasedJournal();
    writer.fill();
    byte[] salt = new byte[JournalKey.SALT_BYTES];
    new Random(9).nextBytes(salt);
    JournalIdentity identity = new JournalIdentity(Fixtures.WALLET, Fixtures.SECRET.hash());
    JournalKey key = Fixtures.SECRET.keys().journalKey();
    DiskFile file = new FileDisk(directory).create(BACKUP, 0);
    SegmentHeader header =
        new SegmentHeader(
            SegmentHeader.Purpose.BACKUP, 0, 0, identity, salt, SegmentHeader.FIRST_FORMAT);
    try (BackupFile backup = BackupFile.create(BACKUP, file, header, key)) {
      for (Change change : writer.held.values()) {
        backup.add(change);
      }
      backup.seal();
    }
    return writer;
  }

  private void crash(Path scratch, Path directory) throws IOException {
    start(scratch, INCARNATIONS.get(0), 0);
    fill();
    for (int i = 0; i < 60; i++) {
      journal.maintain(this, 2_000, Long.MAX_VALUE);
      put(Fixtures.APP, "busy", "value " + i, 0);
    }
    Map<String, Change> whole = new TreeMap<>(held);
    put(Fixtures.APP, "torn", "never answered", 0);
    held.clear();
    held.putAll(whole);
    Files.createDirectories(directory);
    try (Stream<Path> files = Files.list(scratch)) {
      for (Path file : files.filter(one -> one.toString().endsWith(".segment")).sorted().toList()) {
        Files.write(directory.resolve(file.getFileName()), Files.readAllBytes(file));
      }
    }
    tear(directory);
  }

  /** The last bytes that the last batch wrote are lost. */
  private static void tear(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      for (Path file : files.sorted((one, other) -> other.compareTo(one)).toList()) {
        byte[] bytes = Files.readAllBytes(file);
        int end = Fixtures.endOf(bytes);
        if (end > SegmentHeader.BYTES) {
          Arrays.fill(bytes, end - 20, end, (byte) 0);
          Files.write(file, bytes);
          return;
        }
      }
    }
  }

  private void start(Path directory, IncarnationMark incarnation, long seed) throws IOException {
    journal = Fixtures.open(new FileDisk(directory), Runnable::run, seed);
    journal.append(incarnation);
  }

  private void fill() {
    for (int i = 0; i < 12; i++) {
      put(Fixtures.APP, "key-" + i, "value of ".repeat(i) + i, i % 3 * 86_400_000L);
    }
    put(LARGE, "a key/with \u00fcml\u00e4uts \ud83d\udd11 and more", "another app's", 0);
    put(Fixtures.APP, "key-3", "replaced", 0);
    put(Fixtures.APP, "key-4", null, 0);
  }

  private void put(AppId app, String key, String value, long ttlMs) {
    VectorClock version = VectorClock.of(Map.of(Fixtures.WALLET, ++counter, PEER, 3L));
    byte[] bytes = value == null ? null : value.getBytes(StandardCharsets.UTF_8);
    DataRecord record =
        new DataRecord(key, bytes, version, Fixtures.NOW_MS + counter, bytes == null ? 0 : ttlMs);
    held.put(app + "/" + key, new Change(app, record));
    if (journal != null) {
      journal.append(app, record);
    }
  }

  @Override
  public void ifCurrent(AppId app, DataRecord record, Runnable copy) {
    Change now = held.get(app + "/" + record.key());
    if (now != null && now.record().equals(record)) {
      copy.run();
    }
  }

  @Override
  public long journalBytes() {
    return 100L * held.size();
  }
}
