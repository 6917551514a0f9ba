package io.novakms.sync.snapshot;

/** What a node has without a snapshot, which decides whether it may open if no member gives one. */
public enum OwnData {
  /** It has its journal, or the cluster is new, or an operator has accepted a loss. */
  KEPT,
  /** It started empty, and its settings allow it to open so. */
  EMPTY,
  /** Acknowledged writes may be missing, so it must not open only because no member serves. */
  LOST,
  /** A complete backup has replaced lost data, and stands in for a snapshot. */
  RESTORED
}
