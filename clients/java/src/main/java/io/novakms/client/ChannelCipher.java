package io.novakms.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.Base64;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.Mac;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Encrypts the bodies of a channel, each under a key of its own (protocol, section 22). */
final class ChannelCipher {
  static final int SALT_BYTES = 16;

  private static final String FIELD = "in_channel";
  private static final int TAG_BYTES = 16;
  private static final int NONCE_BYTES = 12;
  private static final byte FOR_SALT = 1;
  private static final byte FOR_KEY = 2;

  private final byte[] key;

  ChannelCipher(byte[] key) {
    this.key = key.clone();
  }

  /**
   * Returns the body that holds {@code plaintext}. Its key depends on the plaintext, so a restored
   * snapshot that repeats {@code random} never uses one key for two plaintexts.
   */
  ObjectNode seal(String context, String plaintext, byte[] random) {
    byte[] bytes = plaintext.getBytes(UTF_8);
    try {
      byte[] salt = Arrays.copyOf(hmac(FOR_SALT, random, bytes), SALT_BYTES);
      byte[] sealed = cipher(Cipher.ENCRYPT_MODE, salt, context).doFinal(bytes);
      return Json.object()
          .put(FIELD, Base64.getEncoder().encodeToString(TeeKeys.concat(salt, sealed)));
    } catch (GeneralSecurityException e) {
      throw unavailable(e);
    }
  }

  /**
   * Returns the plaintext of {@code body}.
   *
   * @throws IllegalArgumentException if it was not sealed in this channel for {@code context}
   */
  String open(String context, JsonNode body) {
    byte[] bytes = Base64.getDecoder().decode(Json.text(body, FIELD));
    if (bytes.length < SALT_BYTES + TAG_BYTES) {
      throw new IllegalArgumentException("the body is too short");
    }
    try {
      Cipher cipher = cipher(Cipher.DECRYPT_MODE, Arrays.copyOf(bytes, SALT_BYTES), context);
      return new String(cipher.doFinal(bytes, SALT_BYTES, bytes.length - SALT_BYTES), UTF_8);
    } catch (AEADBadTagException e) {
      throw new IllegalArgumentException("the body was not sealed for this request", e);
    } catch (GeneralSecurityException e) {
      throw unavailable(e);
    }
  }

  private Cipher cipher(int mode, byte[] salt, String context) throws GeneralSecurityException {
    Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
    cipher.init(
        mode,
        new SecretKeySpec(hmac(FOR_KEY, salt, context.getBytes(UTF_8)), "AES"),
        new GCMParameterSpec(TAG_BYTES * Byte.SIZE, new byte[NONCE_BYTES]));
    return cipher;
  }

  private byte[] hmac(byte purpose, byte[] first, byte[] second) throws GeneralSecurityException {
    Mac mac = Mac.getInstance("HmacSHA256");
    mac.init(new SecretKeySpec(key, "HmacSHA256"));
    mac.update(purpose);
    mac.update(first);
    return mac.doFinal(second);
  }

  private static IllegalStateException unavailable(GeneralSecurityException cause) {
    return new IllegalStateException("this JVM's providers lack AES-GCM or HMAC-SHA256", cause);
  }
}
