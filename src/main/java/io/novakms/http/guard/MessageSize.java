package io.novakms.http.guard;

import tools.jackson.databind.JsonNode;

/**
 * The size of a request and its response, in the unit of rate limits. The node's work grows with
 * the bytes that it decodes and encrypts, and with the number of JSON values, such as the keys of a
 * list or the members of typed data. Not thread-safe.
 */
final class MessageSize {
  private static final int BYTES_PER_REQUEST = 128 * 1024;
  private static final int VALUES_PER_REQUEST = 1_000;

  private long bytes;
  private long values;

  /** Adds the request's body as it was sent. */
  void addBody(int length) {
    bytes += length;
  }

  /** Adds the values of the request's plaintext, whose bytes are those of the body. */
  void addRequest(JsonNode plaintext) {
    values++;
    plaintext.forEach(this::addRequest);
  }

  /** Adds the values and texts of the response's plaintext. */
  void addResponse(JsonNode plaintext) {
    values++;
    if (plaintext.isString()) {
      bytes += plaintext.stringValue(null).length();
    }
    plaintext.forEach(this::addResponse);
  }

  /** Returns how many further requests this size counts as. An ordinary request has none. */
  long requests() {
    return bytes / BYTES_PER_REQUEST + values / VALUES_PER_REQUEST;
  }
}
