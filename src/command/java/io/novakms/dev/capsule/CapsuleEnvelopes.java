package io.novakms.dev.capsule;

import static io.novakms.dev.capsule.CapsuleJson.object;
import static io.novakms.dev.capsule.CapsuleJson.text;
import static io.novakms.dev.capsule.CapsuleJson.utf8;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.novakms.config.Pem;
import io.novakms.crypto.CryptoProviders;
import io.novakms.model.Hex;
import io.novakms.model.Parsing;
import io.novakms.model.Require;
import io.novakms.model.TeePublicKey;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.PublicKey;
import java.security.spec.X509EncodedKeySpec;
import java.util.Arrays;
import java.util.stream.Stream;
import javax.crypto.Cipher;
import javax.crypto.KDF;
import javax.crypto.KeyAgreement;
import javax.crypto.SecretKey;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.HKDFParameterSpec;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The {@code /v1/encryption} calls of the Capsule API, by the JDK's own cryptography, which shares
 * no code with the node's, so that each checks the other. A (key, nonce) pair is decrypted once.
 */
final class CapsuleEnvelopes {
  private static final byte[] INFO =
      "capsule-ecdh-aes256gcm-v1".getBytes(StandardCharsets.US_ASCII);
  private static final int NONCE_BYTES = 12;
  private static final int LEGACY_NONCE_BYTES = 32;
  private static final int KEY_BYTES = 32;
  private static final int TAG_BITS = 128;
  private static final int REMEMBERED = 1_000_000;

  private final KeyPair own;
  private final TeePublicKey ownPublic;
  private final Cache<TeePublicKey, byte[]> agreed =
      Caffeine.newBuilder().maximumSize(1_000).build();
  private final Cache<String, Boolean> decrypted =
      Caffeine.newBuilder().maximumSize(REMEMBERED).build();

  CapsuleEnvelopes(KeyPair own) {
    this.own = own;
    this.ownPublic = TeePublicKey.of(own.getPublic().getEncoded());
  }

  /** Answers {@code GET /v1/encryption/public_key}. */
  ObjectNode publicKey() {
    return object()
        .put("public_key_der", "0x" + ownPublic.hex())
        .put("public_key_pem", new Pem("PUBLIC KEY", ownPublic.spki()).text());
  }

  /** Answers {@code POST /v1/encryption/encrypt}. */
  ObjectNode encrypt(JsonNode request) throws GeneralSecurityException {
    byte[] nonce = CryptoProviders.available().randomBytes(NONCE_BYTES);
    byte[] plaintext = utf8(text(request, "plaintext"));
    Cipher cipher = cipher(Cipher.ENCRYPT_MODE, client(request), nonce);
    return object()
        .put("encrypted_data", Hex.encode(cipher.doFinal(plaintext)))
        .put("enclave_public_key", ownPublic.hex())
        .put("nonce", Hex.encode(nonce));
  }

  /** Answers {@code POST /v1/encryption/decrypt}. */
  ObjectNode decrypt(JsonNode request) throws GeneralSecurityException {
    TeePublicKey client = client(request);
    byte[] nonce = nonce(request);
    byte[] ciphertext = Hex.decode(text(request, "encrypted_data"));
    byte[] plaintext = cipher(Cipher.DECRYPT_MODE, client, nonce).doFinal(ciphertext);
    if (decrypted.asMap().putIfAbsent(client.hex() + Hex.encode(nonce), true) != null) {
      throw new IllegalArgumentException("this nonce was decrypted before");
    }
    return Parsing.utf8(plaintext)
        .map(text -> object().put("plaintext", text))
        .orElseThrow(() -> new IllegalArgumentException("the plaintext is not UTF-8"));
  }

  private Cipher cipher(int mode, TeePublicKey client, byte[] nonce)
      throws GeneralSecurityException {
    Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding", "SunJCE");
    cipher.init(mode, key(client, nonce), new GCMParameterSpec(TAG_BITS, nonce));
    return cipher;
  }

  /** HKDF-SHA256, whose salt is both points in their order, and then the nonce. */
  private SecretKey key(TeePublicKey client, byte[] nonce) throws GeneralSecurityException {
    HKDFParameterSpec.Builder input = HKDFParameterSpec.ofExtract();
    Stream.of(ownPublic.sec1(), client.sec1())
        .sorted(Arrays::compareUnsigned)
        .forEach(input::addSalt);
    input.addSalt(nonce).addIKM(agreed.get(client, this::agree));
    return KDF.getInstance("HKDF-SHA256", "SunJCE")
        .deriveKey("AES", input.thenExpand(INFO, KEY_BYTES));
  }

  private byte[] agree(TeePublicKey client) {
    try {
      PublicKey other =
          KeyFactory.getInstance("EC", "SunEC")
              .generatePublic(new X509EncodedKeySpec(client.spki()));
      KeyAgreement agreement = KeyAgreement.getInstance("ECDH", "SunEC");
      agreement.init(own.getPrivate());
      agreement.doPhase(other, true);
      return agreement.generateSecret();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("no agreement", e);
    }
  }

  private static TeePublicKey client(JsonNode request) {
    byte[] key = Hex.decode(text(request, "client_public_key"));
    Require.that(
        key.length == TeePublicKey.SPKI_BYTES,
        "client_public_key must be a DER SubjectPublicKeyInfo of 120 bytes, not " + key.length);
    return TeePublicKey.of(key);
  }

  /** The runtime still accepts the longer nonces of older SDKs, and uses their first 12 bytes. */
  private static byte[] nonce(JsonNode request) {
    byte[] nonce = Hex.decode(text(request, "nonce"));
    if (nonce.length != NONCE_BYTES && nonce.length != LEGACY_NONCE_BYTES) {
      throw new IllegalArgumentException("nonce must have 12 or 32 bytes, not " + nonce.length);
    }
    return Arrays.copyOf(nonce, NONCE_BYTES);
  }
}
