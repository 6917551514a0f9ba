package io.novakms.http.guard;

import io.novakms.model.TeePublicKey;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.MissingNode;

/**
 * The body of a request before it is opened.
 *
 * @param key the caller's key for envelopes
 * @param json the body as it was sent; missing if it has not been read
 */
record SealedBody(TeePublicKey key, JsonNode json) {
  /** Returns the stand-in for a body that has not been read. */
  static SealedBody unread(TeePublicKey key) {
    return new SealedBody(key, MissingNode.getInstance());
  }

  /** Hides the body, which a faulty caller may have sent as plaintext. */
  @Override
  public String toString() {
    return "SealedBody[body hidden]";
  }
}
