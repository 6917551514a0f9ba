package io.novakms.http.api;

import io.novakms.crypto.SigningAlgorithm;
import io.novakms.http.message.Fields;
import io.novakms.model.KmsException;

/** A signing key of an app: the body of {@code POST /kms/public-key} (protocol, section 6). */
record PublicKeyRequest(String key, SigningAlgorithm algorithm) {
  /**
   * Reads the body of a request; the algorithm is secp256k1 where it names none.
   *
   * @throws KmsException BAD_REQUEST where the key is missing or can't be one, or there is no such
   *     algorithm
   */
  static PublicKeyRequest of(Fields fields) {
    String key = fields.key("key");
    return SigningAlgorithm.of(fields.text("algorithm", SigningAlgorithm.SECP256K1.word()))
        .map(algorithm -> new PublicKeyRequest(key, algorithm))
        .orElseThrow(
            () -> KmsException.badRequest("'algorithm' has to be " + SigningAlgorithm.WORDS));
  }
}
