package io.novakms.http.api;

import io.novakms.crypto.SigningAlgorithm;
import tools.jackson.databind.JsonNode;

/**
 * What operations count against a rate limit, in tenths of a request.
 *
 * <p>A request takes a node about 400 microseconds of CPU time, so a tenth stands for 40. Each
 * weight is the measured time to derive a key and use it, rounded down to that unit. {@code
 * docs/reference/routes.md} has the times.
 */
final class OperationCost {
  /** The cost of any operation that uses no signing key. */
  static final int ORDINARY = 1;

  private static final int TENTHS_PER_REQUEST = 10;

  private OperationCost() {}

  /** Returns the cost of a signature. {@code body} has the fields of its request. */
  static int ofSignature(JsonNode body) {
    return switch (algorithm(body)) {
      case SECP256K1, ED25519 -> ORDINARY;
      case P256 -> 3;
      case P384 -> 9;
      case ML_DSA_65 -> 23;
      case ML_DSA_87 -> 28;
    };
  }

  /** Returns the cost of a public key. {@code body} has the fields of its request. */
  static int ofPublicKey(JsonNode body) {
    return switch (algorithm(body)) {
      case SECP256K1, ED25519 -> ORDINARY;
      case P256 -> 2;
      case ML_DSA_65 -> 5;
      case P384, ML_DSA_87 -> 7;
    };
  }

  /** Returns how many requests {@code tenths} count as, rounded up. */
  static int requests(int tenths) {
    return (tenths + TENTHS_PER_REQUEST - 1) / TENTHS_PER_REQUEST;
  }

  /** An operation with an invalid algorithm fails before it uses a key. */
  private static SigningAlgorithm algorithm(JsonNode body) {
    return SigningAlgorithm.of(body.path("algorithm").asString(""))
        .orElse(SigningAlgorithm.SECP256K1);
  }
}
