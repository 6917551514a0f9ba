package io.novakms.journal;

import io.novakms.crypto.MasterSecret;
import io.novakms.store.RecordsUnderSecret;
import java.time.Instant;
import java.util.Optional;

/**
 * The records from which a backup is made, and what is known about them.
 *
 * @param secret the master secret that seals the backup
 * @param records the store that was checked. The backup fails if the node replaces it
 * @param begunAt when the check began
 * @param missing why the store may lack a write that was acknowledged before that time; empty if it
 *     is known to lack none
 */
public record BackupSource(
    MasterSecret secret, RecordsUnderSecret records, Instant begunAt, Optional<String> missing) {
  public boolean isComplete() {
    return missing.isEmpty();
  }

  BackupLabel label() {
    return new BackupLabel(begunAt, isComplete());
  }
}
