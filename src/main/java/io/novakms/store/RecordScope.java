package io.novakms.store;

/** The records that a peer keeps, and may therefore be sent. */
public enum RecordScope {
  /** Only the apps' records: a native node. */
  APPS,

  /** Ledgers and {@linkplain KeyRecordName key records} too: a node of this project. */
  ALL
}
