package io.novakms.journal;

import io.novakms.crypto.MasterSecret;
import io.novakms.disk.FileDisk;
import io.novakms.model.Wallet;
import io.novakms.store.Change;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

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
