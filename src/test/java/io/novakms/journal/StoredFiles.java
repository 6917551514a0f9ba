package io.novakms.journal;

import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.MasterSecret;
import io.novakms.crypto.StoredValues;
import io.novakms.disk.FileDisk;
import io.novakms.model.Wallet;
import io.novakms.store.Change;
import io.novakms.store.DataRecord;
import io.novakms.store.KeyRecordName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Reads all records of a journal or a backup, for the tests of other packages. */
public final class StoredFiles {
  private StoredFiles() {}

  /** Returns the records in the order in which they were written. Changes the directory. */
  public static List<Change> ofJournal(Path directory, Wallet node, MasterSecret secret)
      throws IOException {
    List<Change> records = new ArrayList<>();
    JournalSetup setup = Fixtures.setup(new FileDisk(directory), Runnable::run, 1);
    Journal.open(setup, node, secret, records::add).close().join();
    return records;
  }

  /** Returns the last value that each key record had, even if it was deleted afterwards. */
  public static Map<KeyRecordName, byte[]> keyRecords(List<Change> changes, MasterSecret secret) {
    StoredValues cipher = new StoredValues(CryptoProviders.available());
    Map<KeyRecordName, byte[]> values = new HashMap<>();
    for (Change change : changes) {
      DataRecord record = change.record();
      if (KeyRecordName.isKeyRecord(change.app(), record.key()) && !record.isTombstone()) {
        values.put(
            KeyRecordName.parse(record.key()).orElseThrow(),
            cipher.open(secret.keys().dataKey(change.app()), record.ciphertext()));
      }
    }
    return values;
  }

  /** Returns the records of a backup, which must be complete. */
  public static List<Change> ofBackup(Path file, MasterSecret secret) throws IOException {
    return ofBackup(Files.readAllBytes(file), secret);
  }

  /** Returns the records of a backup with these bytes. */
  public static List<Change> ofBackup(byte[] bytes, MasterSecret secret) throws IOException {
    List<Change> records = new ArrayList<>();
    FileWindow file = new FileWindow();
    file.write(0, bytes, 0, bytes.length);
    try (BackupFile backup = BackupFile.open("the backup", file, secret, false)) {
      backup.read(records::add);
    }
    return records;
  }
}
