package io.novakms.http.api;

import io.novakms.http.guard.AuthenticatedRequest;
import io.novakms.http.message.Fields;
import io.novakms.registry.AppCaller;
import io.novakms.sync.read.Reader;
import java.time.Duration;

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

  private static final String TOO_MANY =
      "too many of your reads are waiting for other members; read many keys in one batch, or ask"
          + " for the node's own copy with consistent=false";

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

  /** Returns {@code request} as the reader of a fresh read or list in this mode. */
  Reader reader(AuthenticatedRequest<AppCaller> request) {
    return new Reader(
        request.secret(),
        request.caller().appId(),
        this == CONSISTENT,
        !request.isInGrace(),
        request::reserveWait,
        () -> request.overload(TOO_MANY, Duration.ofSeconds(1)));
  }
}
