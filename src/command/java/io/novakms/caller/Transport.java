package io.novakms.caller;

import io.novakms.peer.PeerHttp;
import java.net.URI;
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

  /** Sends a GET for {@code path} under a node's {@code base} URL, as {@link #send} does. */
  default PeerHttp.Answer get(URI base, String path, Duration limit) {
    return send(PeerHttp.Request.get(URI.create(base + path)), limit);
  }
}
