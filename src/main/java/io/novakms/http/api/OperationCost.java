package io.novakms.http.api;

import io.novakms.crypto.SigningAlgorithm;
import tools.jackson.databind.JsonNode;

/**
 * What operations count against a rate limit, in hundredths of a request.
 *
 * <p>A request takes a node about 400 microseconds of CPU time, so a hundredth stands for 4. Each
 * weight is the measured time to derive a key and use it, rounded down. {@code
 * docs/reference/routes.md} has the times.
 */
final class OperationCost {
  /** The cost of a derived key, such as that of an encrypted row. */
  static final int DERIVATION = 3;

  /** The cost of any other operation that uses no signing key. */
  static final int ORDINARY = 10;

  private static final int PER_REQUEST = 100;

  private OperationCost() {}

  /** Returns the cost of a signature. {@code body} has the fields of its request. */
  static int ofSignature(JsonNode body) {
    return switch (algorithm(body)) {
      case SECP256K1, ED25519 -> ORDINARY;
      case P256 -> 30;
      case P384 -> 90;
      case ML_DSA_65 -> 230;
      case ML_DSA_87 -> 280;
    };
  }

  /** Returns the cost of a public key. {@code body} has the fields of its request. */
  static int ofPublicKey(JsonNode body) {
    return switch (algorithm(body)) {
      case SECP256K1, ED25519 -> ORDINARY;
      case P256 -> 20;
      case ML_DSA_65 -> 50;
      case P384, ML_DSA_87 -> 70;
    };
  }

  /** Returns how many requests {@code hundredths} count as, rounded up. */
  static int requests(int hundredths) {
    return (hundredths + PER_REQUEST - 1) / PER_REQUEST;
  }

  /** An operation with an invalid algorithm fails before it uses a key. */
  private static SigningAlgorithm algorithm(JsonNode body) {
    return SigningAlgorithm.of(body.path("algorithm").asString(""))
        .orElse(SigningAlgorithm.SECP256K1);
  }
}
