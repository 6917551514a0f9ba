package io.novakms.crypto;

import io.novakms.model.Hex;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import javax.crypto.SecretKey;
import org.bouncycastle.jcajce.io.MacOutputStream;
import tools.jackson.databind.JsonNode;

/**
 * The signature of {@code /sync}: HMAC-SHA256 over the canonical JSON of the envelope, under a key
 * that only holders of the master secret can derive (protocol, section 7). Safe for use by many
 * threads.
 */
public final class SyncMac {
  private final HmacSha256 hmac;
  private final SecretKey key;
  private final String keyId;

  SyncMac(CryptoProviders providers, SecretKey key) {
    this.hmac = new HmacSha256(providers);
    this.key = key;
    this.keyId = signStatement("NovaKMS:SyncKeyId");
  }

  /** Returns a value that is equal for two instances only if they have the same key. */
  public String keyId() {
    return keyId;
  }

  /**
   * Signs a text that begins with {@code NovaKMS:}, which the JSON of an envelope never does.
   *
   * @return 64 lower-case hex digits
   */
  public String signStatement(String text) {
    return Hex.encode(hmac.with(key, mac -> mac.doFinal(text.getBytes(StandardCharsets.UTF_8))));
  }

  /** Returns whether {@code signature} is that of {@code text}, compared in constant time. */
  public boolean verifyStatement(String text, String signature) {
    return MessageDigest.isEqual(
        signStatement(text).getBytes(StandardCharsets.UTF_8),
        signature.getBytes(StandardCharsets.UTF_8));
  }

  /**
   * Signs {@code envelope}.
   *
   * @return 64 lower-case hex digits, for {@code x-sync-signature}
   */
  public String sign(JsonNode envelope) {
    return Hex.encode(mac(envelope));
  }

  /**
   * Whether {@code signature} is that of {@code envelope}; compared in constant time.
   *
   * @param signature hex in any form, or null
   * @throws io.novakms.model.KmsException of kind BAD_REQUEST where the envelope has no canonical
   *     form
   */
  public boolean verify(JsonNode envelope, String signature) {
    byte[] claimed;
    try {
      claimed = Hex.decode(signature, HmacSha256.BYTES);
    } catch (IllegalArgumentException e) {
      return false;
    }
    return MessageDigest.isEqual(claimed, mac(envelope));
  }

  @Override
  public String toString() {
    return "(hidden)";
  }

  private byte[] mac(JsonNode envelope) {
    return hmac.with(
        key,
        mac -> {
          CanonicalJson.write(envelope, new MacOutputStream(mac));
          return mac.doFinal();
        });
  }
}
