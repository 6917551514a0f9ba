package io.novakms.crypto;

import static org.bouncycastle.util.Arrays.concatenate;

import io.novakms.model.Require;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import javax.crypto.SecretKey;
import org.bouncycastle.crypto.SecretWithEncapsulation;

/**
 * The cryptography of channels (protocol, section 22): the agreement on a key, messages and
 * tickets. It keeps no state of a channel. Safe for use by many threads.
 */
public final class ChannelCipher {
  /** The length of the secret that a caller sends inside the opening envelope. */
  public static final int SECRET_BYTES = 32;

  private static final int SALT_BYTES = 16;

  /** How much longer a sealed message is than its plaintext. */
  public static final int OVERHEAD_BYTES = SALT_BYTES + Aes256Gcm.TAG_BYTES;

  private static final byte[] INFO = "NovaKMS:Channel:1".getBytes(StandardCharsets.US_ASCII);
  private static final byte[] FOR_SALT = {1};
  private static final byte[] FOR_KEY = {2};
  private static final byte[] ZERO_NONCE = new byte[Aes256Gcm.NONCE_BYTES];

  private final Hkdf hkdf;
  private final HmacSha256 hmac;
  private final Aes256Gcm aes;
  private final CryptoProviders providers;

  /** The node's result of an opening: the key, and the ciphertext that gives it to the caller. */
  @SuppressWarnings("ArrayRecordComponent")
  public record Accepted(ChannelKey key, byte[] kemCiphertext) {}

  /** The content of a ticket: a channel's key, and what else the node put there. */
  public record Unwrapped(ChannelKey key, ByteBuffer details) {}

  /** Uses the libraries and the random numbers of {@code providers}. */
  public ChannelCipher(CryptoProviders providers) {
    this.hkdf = new Hkdf(providers);
    this.hmac = new HmacSha256(providers);
    this.aes = new Aes256Gcm(providers);
    this.providers = providers;
  }

  /** Returns a random key, such as the one that seals a process's tickets. */
  public ChannelKey randomKey() {
    return new ChannelKey(providers.randomBytes(ChannelKey.BYTES));
  }

  /**
   * Performs the node's half of an opening.
   *
   * @throws IllegalArgumentException if the public key or the secret is not valid
   */
  public Accepted accept(ChannelExchange exchange, byte[] kemPublicKey, byte[] secret) {
    SecretWithEncapsulation kem = MlKem1024.encapsulate(kemPublicKey, providers.random());
    byte[] ciphertext = kem.getEncapsulation();
    return new Accepted(
        derive(exchange.salt(kemPublicKey, ciphertext), kem.getSecret(), secret), ciphertext);
  }

  /**
   * Performs the caller's half of an opening.
   *
   * @throws IllegalArgumentException if the ciphertext or the secret has the wrong length
   */
  public ChannelKey complete(
      ChannelExchange exchange, MlKem1024 kem, byte[] kemCiphertext, byte[] secret) {
    return derive(
        exchange.salt(kem.publicKey(), kemCiphertext), kem.decapsulate(kemCiphertext), secret);
  }

  private ChannelKey derive(byte[] salt, byte[] kemSecret, byte[] secret) {
    Require.that(secret.length == SECRET_BYTES, "the secret must have " + SECRET_BYTES + " bytes");
    byte[] both = concatenate(kemSecret, secret);
    return new ChannelKey(hkdf.expand(hkdf.extract(salt, both), INFO, ChannelKey.BYTES));
  }

  /**
   * Encrypts a message under a key of its own, which depends on {@code context}. That key also
   * depends on the plaintext, so repeated random numbers never give two plaintexts the same key.
   */
  public byte[] seal(ChannelKey key, String context, byte[] plaintext) {
    byte[] salt = hmac.mac(key.forHmac(), FOR_SALT, providers.randomBytes(SALT_BYTES), plaintext);
    byte[] sealed = new byte[plaintext.length + OVERHEAD_BYTES];
    System.arraycopy(salt, 0, sealed, 0, SALT_BYTES);
    aes.seal(messageKey(key, sealed, context), ZERO_NONCE, plaintext, sealed, SALT_BYTES);
    return sealed;
  }

  /**
   * Decrypts a message.
   *
   * @throws DecryptionException unless it was sealed with this key and context
   */
  public byte[] open(ChannelKey key, String context, byte[] sealed) {
    return aes.open(messageKey(key, sealed, context), ZERO_NONCE, sealed, SALT_BYTES);
  }

  /** Seals the key {@code channel} and {@code details} as a ticket. */
  public byte[] wrap(ChannelKey ticketKey, String context, ChannelKey channel, byte[] details) {
    return seal(ticketKey, context, concatenate(channel.forHmac().getEncoded(), details));
  }

  /**
   * Opens a ticket.
   *
   * @throws DecryptionException unless {@link #wrap} made it with this key and context
   */
  public Unwrapped unwrap(ChannelKey ticketKey, String context, byte[] ticket) {
    byte[] key = new byte[ChannelKey.BYTES];
    ByteBuffer details = ByteBuffer.wrap(open(ticketKey, context, ticket)).get(key);
    return new Unwrapped(new ChannelKey(key), details);
  }

  private SecretKey messageKey(ChannelKey key, byte[] sealed, String context) {
    byte[] salt = Arrays.copyOf(sealed, SALT_BYTES);
    return Aes256Gcm.key(
        hmac.mac(key.forHmac(), FOR_KEY, salt, context.getBytes(StandardCharsets.UTF_8)));
  }
}
