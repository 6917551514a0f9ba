package io.novakms.keys;

import io.novakms.model.AppId;
import java.time.Clock;
import java.util.HashMap;
import java.util.Map;

/**
 * Assigns this process's changes of locks to branches of their {@link LockHistory}. A restore or an
 * accepted loss can take a record back to an earlier revision, after which revisions repeat. A
 * process therefore continues only its own branch, and only in a record that has seen its latest
 * change. Safe for use by many threads.
 */
final class LockBranches {
  private final Clock clock;
  private final Map<AppId, Proposed> latest = new HashMap<>();

  private record Proposed(long branch, long revision) {}

  LockBranches(Clock clock) {
    this.clock = clock;
  }

  /** Returns {@code next}, which is to replace {@code present}, as a change of this process. */
  synchronized AppLocks assign(AppId app, AppLocks present, AppLocks next) {
    Proposed own = latest.get(app);
    long branch;
    if (own != null && present.seenOf(own.branch()) == own.revision()) {
      branch = own.branch();
    } else {
      branch = Math.max(clock.millis(), own == null ? 1 : own.branch() + 1);
      while (next.seenOf(branch) > 0) {
        branch++;
      }
    }
    latest.put(app, new Proposed(branch, next.revision()));
    return next.inBranch(branch, present);
  }
}
