package io.novakms.journal;

import io.novakms.model.AppId;
import io.novakms.store.Change;
import java.util.Optional;

/**
 * What to do with the records of a backup.
 *
 * @param merges whether to merge them; otherwise they are only compared with the store
 * @param allowsOlder whether the operator allows a backup of an older generation, which anyone with
 *     that generation could have forged
 * @param selection the values to return in {@link BackupReport#selected}
 */
public record BackupUse(boolean merges, boolean allowsOlder, Optional<Selection> selection) {
  /** Creates a use that selects no values. */
  public BackupUse(boolean merges, boolean allowsOlder) {
    this(merges, allowsOlder, Optional.empty());
  }

  /**
   * Some of the values that an app had when the backup was made.
   *
   * @param prefix the beginning of the wanted keys
   * @param excluded the beginning of keys that are not wanted all the same
   */
  public record Selection(AppId app, String prefix, String excluded) {
    boolean includes(Change change) {
      String key = change.record().key();
      return change.app().equals(app) && key.startsWith(prefix) && !key.startsWith(excluded);
    }
  }
}
