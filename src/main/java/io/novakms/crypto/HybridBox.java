package io.novakms.crypto;

import io.novakms.model.Base64Url;
import io.novakms.model.HybridPublicKey;
import io.novakms.model.TeePublicKey;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * A master secret or a share that {@link Hpke} has sealed (protocol, section 21).
 *
 * @param enc the encapsulation: an ML-KEM ciphertext, and a fresh P-384 point
 * @param ciphertext the encrypted share or secret, 32 bytes per generation, and its tag
 */
@SuppressWarnings("ArrayRecordComponent")
public record HybridBox(byte[] enc, byte[] ciphertext) implements Sealed {
  private static final String ENC = "enc";
  private static final String CIPHERTEXT = "ciphertext";

  /** Checks the lengths and the point. */
  public HybridBox {
    HybridPublicKey.pointOf(enc);
    if (!MasterSecret.isValidLength(ciphertext.length - Aes256Gcm.TAG_BYTES)) {
      throw new IllegalArgumentException(
          "a sealed secret must have 48 bytes of data, plus 32 for each rotation");
    }
  }

  /**
   * Reads the JSON form.
   *
   * @throws IllegalArgumentException if a field is missing or malformed
   */
  public static HybridBox parse(JsonNode json) {
    return new HybridBox(
        Base64Url.decode(json.path(ENC).stringValue(null)),
        Base64Url.decode(json.path(CIPHERTEXT).stringValue(null)));
  }

  @Override
  public TeePublicKey ephemeralPublicKey() {
    return HybridPublicKey.pointOf(enc);
  }

  @Override
  public ObjectNode toJson() {
    return JsonNodeFactory.instance
        .objectNode()
        .put(ENC, Base64Url.encode(enc))
        .put(CIPHERTEXT, Base64Url.encode(ciphertext));
  }
}
