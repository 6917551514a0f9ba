package io.novakms.crypto;

import io.novakms.model.Hex;
import io.novakms.model.TeePublicKey;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * A master secret on its way to one peer, the {@code sealed} object of protocol section 7; or a
 * share of it for one custodian, which is as long.
 *
 * @param ephemeralPublicKey the key that was made for this one sealing
 * @param nonce 12 bytes
 * @param ciphertext the encrypted secret or share, 32 bytes per generation, and its tag
 */
@SuppressWarnings("ArrayRecordComponent")
public record SealedSecret(TeePublicKey ephemeralPublicKey, byte[] nonce, byte[] ciphertext)
    implements Sealed {
  static final String KEY = "ephemeral_pubkey";
  private static final String NONCE = "nonce";
  static final String DATA = "encrypted_data";
  private static final String DATA_ALIAS = "ciphertext";

  /** Checks the lengths. */
  public SealedSecret {
    if (nonce.length != Aes256Gcm.NONCE_BYTES
        || !MasterSecret.isValidLength(ciphertext.length - Aes256Gcm.TAG_BYTES)) {
      throw new IllegalArgumentException(
          "a sealed secret must have a nonce of 12 bytes and 48 bytes of data, plus 32 for each rotation");
    }
  }

  /**
   * Reads the JSON form; {@code ciphertext} is another name of {@code encrypted_data}.
   *
   * @throws IllegalArgumentException where a field is missing or malformed
   */
  public static SealedSecret parse(JsonNode json) {
    JsonNode data = json.has(DATA) ? json.path(DATA) : json.path(DATA_ALIAS);
    return new SealedSecret(
        TeePublicKey.parse(json.path(KEY).stringValue(null)),
        Hex.decode(json.path(NONCE).stringValue(null)),
        Hex.decode(data.stringValue(null)));
  }

  @Override
  public ObjectNode toJson() {
    return JsonNodeFactory.instance
        .objectNode()
        .put(KEY, ephemeralPublicKey.hex())
        .put(NONCE, Hex.encode(nonce))
        .put(DATA, Hex.encode(ciphertext));
  }
}
