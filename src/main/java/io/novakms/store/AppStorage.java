package io.novakms.store;

import io.novakms.model.AppId;

/**
 * What one app stores at this node.
 *
 * @param values the number of values that can be read, including secrets
 * @param liveBytes the memory of these values, which counts against the app's quota
 * @param historyBytes the memory of its tombstones, expired values and long vector clocks
 * @param maxHistoryBytes how large the history may become at present
 */
public record AppStorage(
    AppId app, long values, long liveBytes, long historyBytes, long maxHistoryBytes) {
  /** Creates the storage of an app without history. */
  public AppStorage(AppId app, long values, long liveBytes) {
    this(app, values, liveBytes, 0, 0);
  }

  /** Returns the memory of the values and the history together. */
  public long bytes() {
    return liveBytes + historyBytes;
  }
}
