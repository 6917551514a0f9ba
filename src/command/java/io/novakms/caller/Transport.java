package io.novakms.caller;

import io.novakms.peer.PeerHttp;
import java.time.Duration;

/** Sends one HTTP request to a node. Implementations are safe for use by many threads. */
@FunctionalInterface
public interface Transport {
  /**
   * Returns the complete response, whatever its status.
   *
   * @throws CallException with the code {@link CallException#NO_ANSWER} if there is none in time
   */
  PeerHttp.Answer send(PeerHttp.Request request, Duration limit);
}
