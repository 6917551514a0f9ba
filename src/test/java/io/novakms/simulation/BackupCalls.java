package io.novakms.simulation;

import io.novakms.admin.RemoteAdmin;
import io.novakms.crypto.MasterSecret;
import io.novakms.journal.BackupReport;
import io.novakms.journal.BackupSource;
import io.novakms.journal.BackupTransfers;
import io.novakms.journal.BackupUse;
import io.novakms.journal.StoredFiles;
import io.novakms.node.GatePermit;
import io.novakms.store.DataRecord;
import io.novakms.wiring.NodeGraph;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Downloads and uploads backups at a simulated node. Call it in the node's own process. */
final class BackupCalls {
  private BackupCalls() {}

  /**
   * A downloaded backup.
   *
   * @param missing why the node says that it may lack writes; empty if it reported success
   * @param records the latest record at each place, as read from the file
   */
  @SuppressWarnings("ArrayRecordComponent")
  record Backup(
      String name, byte[] file, Optional<String> missing, Map<String, DataRecord> records) {}

  /** Downloads and confirms a backup, as {@code nova-kms node backup} does. */
  static Backup download(NodeGraph node) {
    try {
      BackupSource source = node.backupPreparation().prepare();
      String transfer = node.transfers().beginDownload(source);
      ByteArrayOutputStream file = new ByteArrayOutputStream();
      BackupTransfers.Chunk chunk;
      do {
        chunk = node.transfers().download(source.secret(), transfer, file.size());
        file.writeBytes(chunk.bytes());
      } while (!chunk.isLast());
      node.transfers().saved(source.secret(), transfer, file.size());
      Map<String, DataRecord> records = new TreeMap<>();
      StoredFiles.ofBackup(file.toByteArray(), source.secret())
          .forEach(
              change -> records.put(change.app() + "/" + change.record().key(), change.record()));
      return new Backup(chunk.file(), file.toByteArray(), chunk.missing(), records);
    } catch (IOException | InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Does what precedes the merge of a restore's first chunk, and returns the upload's name. */
  static String beginRestore(NodeGraph node, Backup backup) {
    try (GatePermit permit = node.gate().enterAsPeer()) {
      MasterSecret secret = permit.secret().secret();
      node.bean(RemoteAdmin.class)
          .prepareRestore(
              () -> node.transfers().preview(secret, false, backup.file(), true), false);
      return node.transfers().beginUpload(secret, new BackupUse(true, false));
    }
  }

  /** Merges {@code backup}, as {@code nova-kms node restore} does. */
  static BackupReport restore(NodeGraph node, Backup backup) {
    try (GatePermit permit = node.gate().enterAsPeer()) {
      MasterSecret secret = permit.secret().secret();
      BackupUse use = new BackupUse(true, false);
      String transfer = beginRestore(node, backup);
      BackupReport report = node.transfers().upload(secret, transfer, use, 0, backup.file(), true);
      node.maintenance().pushNow(Duration.ofSeconds(30));
      return report;
    }
  }
}
