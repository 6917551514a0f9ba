package io.novakms.crypto;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.Optional;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Writes format 2 of the clients' ciphertexts, and reads both formats (docs/reference/clients.md,
 * "The ciphertext format"). Only the command decrypts them, never a node. Safe for use by many
 * threads.
 */
public final class ClientCiphertexts {
  /** The number of bytes by which a new ciphertext is longer than its plaintext. */
  public static final int OVERHEAD_BYTES = CiphertextHeader.length(2) + Aes256Gcm.TAG_BYTES;

  private final CryptoProviders providers;
  private final Hkdf hkdf;

  /** Creates an instance that uses the ciphers of {@code providers}. */
  public ClientCiphertexts(CryptoProviders providers) {
    this.providers = providers;
    this.hkdf = new Hkdf(providers);
  }

  /**
   * Returns a salt that is a keyed hash of all inputs (as in RFC 5297), so that a message's key
   * repeats only together with the whole message.
   */
  byte[] syntheticSalt(byte[] key, byte[] request, byte[] plaintext, byte[] associatedData) {
    return new HmacSha256(providers)
        .mac(Hkdf.hmacKey(key), Sha256.of(request), Sha256.of(associatedData), plaintext);
  }

  /**
   * Returns the salt of a new message. It also depends on the content, because a restored snapshot
   * may repeat {@code random}, which must stay secret.
   */
  public byte[] salt(byte[] random, byte[] plaintext, byte[] associatedData) {
    return syntheticSalt(random, new byte[0], plaintext, associatedData);
  }

  /** Returns a salt that nobody can choose, and that also depends on {@code request}. */
  public byte[] newSalt(byte[] request) {
    return Sha256.of(providers.randomBytes(CiphertextHeader.SALT_BYTES), request);
  }

  /**
   * Returns the ciphertext, which begins with {@code header}.
   *
   * @param key the derived key that the header selects, followed by any erasable key's seed
   * @param erasableKey that erasable key's name, or the empty string
   */
  public byte[] encrypt(
      byte[] key,
      String erasableKey,
      CiphertextHeader header,
      byte[] plaintext,
      byte[] associatedData) {
    return seal(keyAndNonce(key, erasableKey, header), header, plaintext, associatedData);
  }

  /** As {@link #encrypt}, with a result of {@link #keyAndNonce}, which it wipes. */
  public byte[] seal(
      byte[] material, CiphertextHeader header, byte[] plaintext, byte[] associatedData) {
    byte[] start = header.encode();
    byte[] output = Arrays.copyOf(start, start.length + plaintext.length + Aes256Gcm.TAG_BYTES);
    try {
      cipher(Cipher.ENCRYPT_MODE, material, header, associatedData)
          .doFinal(plaintext, 0, plaintext.length, output, start.length);
      return output;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("AES-256-GCM could not encrypt", e);
    }
  }

  /** Returns the plaintext; empty unless the ciphertext was made with these keys and this data. */
  public Optional<byte[]> decrypt(
      byte[] key, String erasableKey, byte[] ciphertext, byte[] associatedData) {
    return CiphertextHeader.of(ciphertext)
        .flatMap(
            header ->
                open(keyAndNonce(key, erasableKey, header), header, ciphertext, associatedData));
  }

  /** As {@link #decrypt}, with a result of {@link #keyAndNonce}, which it wipes. */
  public Optional<byte[]> open(
      byte[] material, CiphertextHeader header, byte[] ciphertext, byte[] associatedData) {
    int start = CiphertextHeader.length(header.format());
    try {
      return Optional.of(
          cipher(Cipher.DECRYPT_MODE, material, header, associatedData)
              .doFinal(ciphertext, start, ciphertext.length - start));
    } catch (AEADBadTagException e) {
      return Optional.empty();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("AES-256-GCM could not decrypt", e);
    }
  }

  private Cipher cipher(int mode, byte[] material, CiphertextHeader header, byte[] associatedData)
      throws GeneralSecurityException {
    try {
      Cipher cipher = providers.aesGcm();
      cipher.init(
          mode,
          new SecretKeySpec(material, 0, Aes256Gcm.KEY_BYTES, "AES"),
          new GCMParameterSpec(
              Byte.SIZE * Aes256Gcm.TAG_BYTES,
              material,
              Aes256Gcm.KEY_BYTES,
              Aes256Gcm.NONCE_BYTES));
      cipher.updateAAD(header.encode());
      cipher.updateAAD(associatedData);
      return cipher;
    } finally {
      Arrays.fill(material, (byte) 0);
    }
  }

  /** Returns a message's AES key, followed by its nonce. The arguments are as for encrypting. */
  public byte[] keyAndNonce(byte[] key, String erasableKey, CiphertextHeader header) {
    byte[] info = (header.info() + erasableKey).getBytes(UTF_8);
    int length = Aes256Gcm.KEY_BYTES + Aes256Gcm.NONCE_BYTES;
    return hkdf.expand(hkdf.extract(header.salt(), key), info, length);
  }
}
