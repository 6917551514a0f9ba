package io.novakms.crypto;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.security.DigestInputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import org.bouncycastle.crypto.digests.SHAKEDigest;
import org.bouncycastle.crypto.io.DigestOutputStream;

/** Computes the digests whose signatures equal those of the messages behind them. */
public final class MessageDigests {
  private static final int SHAKE_STRENGTH = 256;

  /** Marks pure ML-DSA, and a context of no bytes (FIPS 204, algorithm 2). */
  private static final byte[] PURE_WITHOUT_CONTEXT = {0, 0};

  private MessageDigests() {}

  /** Returns the SHA-384 of {@code message}. */
  public static byte[] sha384(byte[] message) {
    return instance("SHA-384").digest(message);
  }

  /** Returns whether {@link #of} supports {@code algorithm}. */
  public static boolean supports(SigningAlgorithm algorithm) {
    // Ed25519 reads a message twice, and EIP-191 needs its length first.
    return algorithm != SigningAlgorithm.ED25519 && algorithm != SigningAlgorithm.SECP256K1;
  }

  /**
   * Reads {@code message} to its end in constant memory, and returns its digest for {@link
   * SigningKey#signDigest}.
   *
   * @param publicKey the signer's public key, on which the digest of ML-DSA depends
   * @throws IllegalArgumentException if the algorithm is not {@linkplain #supports supported}
   */
  public static byte[] of(SigningAlgorithm algorithm, byte[] publicKey, InputStream message)
      throws IOException {
    return switch (algorithm) {
      case P256 -> hash(instance("SHA-256"), message);
      case P384 -> hash(instance("SHA-384"), message);
      case ML_DSA_65, ML_DSA_87 -> mu(publicKey, message);
      case SECP256K1, ED25519 ->
          throw new IllegalArgumentException(algorithm.word() + " can't sign a stream");
    };
  }

  private static byte[] hash(MessageDigest digest, InputStream message) throws IOException {
    new DigestInputStream(message, digest).transferTo(OutputStream.nullOutputStream());
    return digest.digest();
  }

  private static byte[] mu(byte[] publicKey, InputStream message) throws IOException {
    SHAKEDigest shake = new SHAKEDigest(SHAKE_STRENGTH);
    shake.update(publicKey, 0, publicKey.length);
    byte[] keyHash = finish(shake);
    shake.update(keyHash, 0, keyHash.length);
    shake.update(PURE_WITHOUT_CONTEXT, 0, PURE_WITHOUT_CONTEXT.length);
    message.transferTo(new DigestOutputStream(shake));
    return finish(shake);
  }

  /** Returns the output, and resets {@code shake}. */
  private static byte[] finish(SHAKEDigest shake) {
    byte[] output = new byte[MlDsaScheme.MU_BYTES];
    shake.doFinal(output, 0, output.length);
    return output;
  }

  static MessageDigest instance(String name) {
    try {
      return MessageDigest.getInstance(name);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("this Java lacks " + name, e);
    }
  }
}
