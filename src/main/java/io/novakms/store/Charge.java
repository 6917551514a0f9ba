package io.novakms.store;

/**
 * The bytes that records count against each limit, or a change of them.
 *
 * @param memory all that they take
 * @param ofApp the part of {@code memory} that counts for their app, as values or as history
 * @param live the part of {@code ofApp} that counts against the app's quota
 */
record Charge(long memory, long ofApp, long live) {
  static final Charge NONE = new Charge(0, 0, 0);

  /** Returns the charge of a record that has not expired. */
  static Charge of(DataRecord record) {
    return of(record, record.chargedBytes(), false);
  }

  static Charge of(Entry entry, boolean hasExpired) {
    return entry.isOverdue
        ? new Charge(entry.chargedBytes, 0, 0)
        : of(entry.record, entry.chargedBytes, hasExpired);
  }

  private static Charge of(DataRecord record, int bytes, boolean hasExpired) {
    boolean isLive = !hasExpired && !record.isTombstone();
    return new Charge(bytes, bytes, isLive ? bytes - RecordCost.ofClock(record.version()) : 0);
  }

  /** Returns the bytes of tombstones, expired values and long vector clocks. */
  long history() {
    return ofApp - live;
  }

  /** Returns the bytes of {@linkplain Entry#isOverdue overdue} records. */
  long overdue() {
    return memory - ofApp;
  }

  Charge plus(Charge other) {
    return new Charge(memory + other.memory, ofApp + other.ofApp, live + other.live);
  }

  Charge minus(Charge other) {
    return new Charge(memory - other.memory, ofApp - other.ofApp, live - other.live);
  }
}
