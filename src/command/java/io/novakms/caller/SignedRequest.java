package io.novakms.caller;

import java.util.Optional;

/**
 * One attempt of a call, ready to be sent.
 *
 * @param route the encoded path and query
 * @param opener opens the response
 */
record SignedRequest(
    String method,
    String route,
    String nonce,
    String timestamp,
    String signature,
    Optional<byte[]> body,
    ResponseOpener opener) {
  @Override
  public String toString() {
    return "SignedRequest[" + method + "]";
  }
}
