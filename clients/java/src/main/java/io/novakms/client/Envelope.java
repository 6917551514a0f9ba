package io.novakms.client;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * A sealed text on its way (protocol, section 4). All in hex.
 *
 * @param senderTeePubkey whose it says it is
 * @param nonce 12 bytes, for this envelope only
 * @param encryptedData the ciphertext with its tag
 */
public record Envelope(String senderTeePubkey, String nonce, String encryptedData) {
  /**
   * Reads one.
   *
   * @throws IllegalArgumentException where a field is missing
   */
  static Envelope of(JsonNode json) {
    return new Envelope(
        Json.text(json, "sender_tee_pubkey"),
        Json.text(json, "nonce"),
        Json.text(json, "encrypted_data"));
  }

  ObjectNode json() {
    return Json.object()
        .put("sender_tee_pubkey", senderTeePubkey)
        .put("nonce", nonce)
        .put("encrypted_data", encryptedData);
  }
}
