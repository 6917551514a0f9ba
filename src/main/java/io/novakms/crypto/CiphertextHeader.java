package io.novakms.crypto;

import io.novakms.model.Hex;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;

/**
 * The first bytes of a {@linkplain ClientCiphertexts client's ciphertext}, which select its key.
 * Only a successful decryption shows that they are true.
 *
 * @param format 1 if all messages share a root key, or 2 if each has its own derived key
 * @param generation the generation of the derived key
 * @param isErasable whether the seed of an erasable key is needed too; only in format 2
 * @param salt {@value #SALT_BYTES} bytes that no other message has
 */
public record CiphertextHeader(int format, int generation, boolean isErasable, byte[] salt) {
  /** The length of a salt. */
  public static final int SALT_BYTES = 32;

  private static final byte[] MAGIC = {'N', 'K', 'E'};

  /** Creates the header of a new message, which always has format 2. */
  public CiphertextHeader(int generation, boolean isErasable, byte[] salt) {
    this(2, generation, isErasable, salt);
  }

  /** Returns the header; empty if the bytes are too few for a ciphertext, or of no known format. */
  public static Optional<CiphertextHeader> of(byte[] ciphertext) {
    if (ciphertext.length < length(1)
        || !Arrays.equals(ciphertext, 0, MAGIC.length, MAGIC, 0, MAGIC.length)) {
      return Optional.empty();
    }
    ByteBuffer fields = ByteBuffer.wrap(ciphertext).position(MAGIC.length);
    int format = fields.get();
    int generation = Byte.toUnsignedInt(fields.get());
    int flag = format == 1 ? 0 : Byte.toUnsignedInt(fields.get());
    boolean isKnown = (format == 1 || format == 2) && flag <= 1;
    if (!isKnown || fields.remaining() < SALT_BYTES + Aes256Gcm.TAG_BYTES) {
      return Optional.empty();
    }
    byte[] salt = new byte[SALT_BYTES];
    fields.get(salt);
    return Optional.of(new CiphertextHeader(format, generation, flag == 1, salt));
  }

  /** Returns whether a secret's stored value has the form of a secret with a policy. */
  public static boolean isSecretWithPolicy(byte[] stored) {
    return of(stored).filter(header -> !header.isErasable()).isPresent();
  }

  /** Returns the path of the derived key. */
  public String path() {
    return format == 1 ? info() : info() + "/" + Hex.encode(salt);
  }

  /** Returns the start of the HKDF info. */
  String info() {
    return "nova-kms/encrypt/v" + format;
  }

  byte[] encode() {
    ByteBuffer bytes = ByteBuffer.allocate(length(format));
    bytes.put(MAGIC).put((byte) format).put((byte) generation);
    if (format != 1) {
      bytes.put((byte) (isErasable ? 1 : 0));
    }
    return bytes.put(salt).array();
  }

  static int length(int format) {
    return MAGIC.length + (format == 1 ? 2 : 3) + SALT_BYTES;
  }
}
