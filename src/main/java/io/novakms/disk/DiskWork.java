package io.novakms.disk;

import java.io.IOException;

/** Work that reads or writes files, and may therefore block for any time. */
@FunctionalInterface
public interface DiskWork<T> {
  /** Does the work, and returns its result. */
  T run() throws IOException;

  /** Work without a result. */
  @FunctionalInterface
  interface Action {
    /** Does the work. */
    void run() throws IOException;
  }

  /** Returns the work that does {@code action}. */
  static DiskWork<Void> of(Action action) {
    return () -> {
      action.run();
      return null;
    };
  }
}
