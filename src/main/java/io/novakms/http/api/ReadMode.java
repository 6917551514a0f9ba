package io.novakms.http.api;

import io.novakms.http.guard.AppRequest;
import io.novakms.http.message.Fields;
import io.novakms.sync.read.Reader;

/** How recent the result of a read or a list must be. */
enum ReadMode {
  /** The node's own copy. */
  LOCAL,
  /** Confirmed by a majority if the cluster can do that, and otherwise the node's own copy. */
  DEFAULT,
  /** Decided by a majority, or the request fails. */
  CONSISTENT;

  /** The field of a response that says that a majority has confirmed it. */
  static final String FRESH = "fresh";

  /**
   * Returns the mode of an entry of a batch. The Java client of release 1.11.0 sends {@code
   * "consistent": false} for a default read, so the own copy has a field of its own.
   */
  static ReadMode of(Fields entry) {
    boolean isLocal = entry.flag("local");
    if (entry.flag("consistent")) {
      return CONSISTENT;
    }
    return isLocal ? LOCAL : DEFAULT;
  }

  /** Returns {@code request} as the reader of a fresh read or list in this mode, if it may wait. */
  Reader reader(AppRequest request) {
    request.reserveWait();
    return new Reader(request.secret(), request.app(), this == CONSISTENT, !request.isInGrace());
  }
}
