package io.novakms.keys;

import io.novakms.diagnostics.LogContext;
import io.novakms.model.AppId;
import io.novakms.model.KmsException;
import io.novakms.peer.Failures;
import io.novakms.secret.VerifiedSecret;
import io.novakms.store.KeyRecordName;
import java.lang.System.Logger.Level;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Adds the locks of a restored backup to those that were set after a loss of data. The restore
 * keeps only one record for each app, and sets the other aside for this class. Thread-safe.
 */
public final class DisplacedLocks {
  private static final System.Logger LOG = LogContext.logger("io.novakms.sync");

  private final KeyRecords records;
  private final KeyLocks locks;
  private final Set<KeyRecordName> underWay = ConcurrentHashMap.newKeySet();
  private final Set<KeyRecordName> withoutRoom = ConcurrentHashMap.newKeySet();

  /** Creates the upkeep of {@code locks}. */
  public DisplacedLocks(KeyRecords records, KeyLocks locks) {
    this.records = records;
    this.locks = locks;
  }

  /** Starts the changes that are due, and waits for nothing. The next tick repeats a failed one. */
  public void tick(VerifiedSecret secret) {
    for (KeyRecordName name : records.names(secret, KeyRecordName.DISPLACED_KIND)) {
      try {
        records.local(secret, name).ifPresent(value -> recover(secret, name, value));
      } catch (KmsException e) {
        logDelay(e);
      }
    }
  }

  private void recover(VerifiedSecret secret, KeyRecordName name, byte[] value) {
    AppLocks displaced = AppLocks.decode(value);
    Optional<AppLocks> joined = locks.local(secret, name.app()).recovering(displaced);
    if (joined.isEmpty()) {
      records.unmark(secret, name);
    } else if (joined.get().encode().length > KeyRecords.MAX_BYTES - LockHistory.MAX_ENTRY_BYTES) {
      if (withoutRoom.add(name)) {
        LOG.log(
            Level.WARNING,
            "the locks of app {0} in a restored backup are not enforced, because they do not fit"
                + " beside its present ones. Lift some with ''nova-kms key enable''",
            name.app());
      }
    } else if (underWay.add(name)) {
      records
          .updateInBackground(
              secret,
              KeyRecordName.of(KeyRecordName.LOCKS_KIND, name.app()),
              decided -> joined(name.app(), AppLocks.decode(decided), displaced))
          .whenComplete(
              (done, failure) -> {
                underWay.remove(name);
                if (failure != null) {
                  logDelay(Failures.cause(failure));
                }
              });
    }
  }

  private Optional<byte[]> joined(AppId app, AppLocks present, AppLocks displaced) {
    return present
        .recovering(displaced)
        .map(next -> locks.branches().assign(app, present, next).encode())
        .filter(value -> value.length <= KeyRecords.MAX_BYTES);
  }

  private static void logDelay(Throwable failure) {
    LOG.log(Level.DEBUG, "the locks of a backup will be added later: {0}", failure.getMessage());
  }
}
