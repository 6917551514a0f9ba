package io.novakms.caller;

import io.novakms.auth.ChannelRoute;
import io.novakms.crypto.ChannelKey;
import java.util.Optional;

/**
 * One attempt of a call, ready to be sent.
 *
 * @param route the encoded path and query
 * @param channel empty if it travels in an envelope, whose response must also be signed
 */
record SignedRequest(
    String method,
    String route,
    String nonce,
    String timestamp,
    String signature,
    Optional<byte[]> body,
    Optional<InChannel> channel) {
  /** The key and the route with which the response in a channel is opened. */
  record InChannel(ChannelKey key, ChannelRoute route) {}

  @Override
  public String toString() {
    return "SignedRequest[" + method + "]";
  }
}
