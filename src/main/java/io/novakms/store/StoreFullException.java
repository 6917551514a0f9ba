package io.novakms.store;

import io.novakms.model.KmsException;

/**
 * A record finds no room in the store. Nothing has changed then. It has no stack trace: a member
 * may send any number of records that cause it.
 */
public final class StoreFullException extends KmsException {
  private static final long serialVersionUID = 1L;

  private static final String HISTORY_FULL =
      "the history of this app is full: the cluster remembers each deleted or expired key for"
          + " TOMBSTONE_RETENTION_MS, and for longer while a member is away. Deleting keys does not"
          + " help. Create fewer new keys, or ask the operator to ";

  private final boolean ofApp;

  private StoreFullException(boolean ofApp, String message) {
    super(Kind.STORAGE_FULL, message);
    this.ofApp = ofApp;
  }

  /** The app has no room for a record that it writes. */
  static StoreFullException ofApp(long maxBytes) {
    return new StoreFullException(
        true,
        ("the storage of this app is full: its keys and values, with %s bytes more for each, may"
                + " take %s bytes together; delete some, or write smaller ones")
            .formatted(RecordCost.BASE_BYTES, maxBytes));
  }

  /** The app's values fit its quota, but its history leaves no room for the write. */
  static StoreFullException ofHistory() {
    return new StoreFullException(true, HISTORY_FULL + "raise KMS_MAX_HISTORY_BYTES");
  }

  /** The app has no room for a record that a member sends. */
  static StoreFullException ofAppForMembers() {
    return new StoreFullException(true, "the app has no storage left for records from other nodes");
  }

  /** The node has no room for records of any app. */
  static StoreFullException ofNode() {
    return new StoreFullException(
        false, "the storage of this node is full: no app can store more until values are deleted");
  }

  /** Whether the one app has no room; false where the whole node has none. */
  public boolean isOfApp() {
    return ofApp;
  }

  @Override
  public synchronized Throwable fillInStackTrace() {
    return this;
  }
}
