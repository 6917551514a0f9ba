package io.novakms.crypto;

import static org.bouncycastle.util.Arrays.concatenate;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import javax.crypto.SecretKey;
import org.bouncycastle.crypto.threshold.ShamirSecretSplitter;
import org.bouncycastle.crypto.threshold.ShamirSplitSecret;
import org.bouncycastle.crypto.threshold.ShamirSplitSecretShare;

/**
 * Splits a master secret so that {@code threshold} of its shares make it again, and fewer tell
 * nothing about it: Shamir's secret sharing (<i>How to share a secret</i>, 1979), byte by byte over
 * GF(2^8) with the polynomial of AES (x^8 + x^4 + x^3 + x + 1), the secret at 0 and share i at i.
 * Bouncy Castle does the arithmetic. Safe for use by many threads.
 *
 * <p>Nothing in a share tells whether it is right: what comes of {@link #combine} has to be
 * compared with the hash of the secret, and a share with its commitment.
 *
 * <p>A share always has 32 bytes. A secret with several generations is therefore encrypted under a
 * random key, and the key is split (Krawczyk, <i>Secret sharing made short</i>, 1993).
 */
public final class SecretSharing {
  /** The smallest threshold: with 1, each share would be the secret. */
  public static final int LEAST_THRESHOLD = 2;

  private static final ShamirSecretSplitter.Algorithm FIELD = ShamirSecretSplitter.Algorithm.AES;

  /**
   * A secret that was encrypted under a random key, and the shares of that key.
   *
   * @param ciphertext a 12-byte nonce, the secret under AES-256-GCM, and the tag
   * @param shares of the key, with the indices from 1
   */
  @SuppressWarnings("ArrayRecordComponent")
  public record Encrypted(byte[] ciphertext, List<SecretShare> shares) {
    /** How much longer the ciphertext is than the secret. */
    public static final int OVERHEAD = Aes256Gcm.NONCE_BYTES + Aes256Gcm.TAG_BYTES;
  }

  private final CryptoProviders providers;
  private final Aes256Gcm aes;

  /** A splitter; {@code providers} has its randomness, and what derives the keys of secrets. */
  public SecretSharing(CryptoProviders providers) {
    this.providers = providers;
    this.aes = new Aes256Gcm(providers);
  }

  /**
   * Splits {@code secret}, which must have 32 bytes, into shares with the indices from 1 to {@code
   * count}.
   *
   * @param threshold how many of them make the secret: at least 2, at most {@code count}
   * @param count at most 255
   * @throws IllegalArgumentException where either is out of range
   * @throws io.novakms.model.KmsException of kind UNAVAILABLE where the secret was destroyed
   */
  public List<SecretShare> split(MasterSecret secret, int threshold, int count) {
    return Wipe.after(secret.copy(), bytes -> sharesOf(bytes, threshold, count));
  }

  /**
   * Encrypts {@code secret} of any length under a new key, and {@linkplain #split splits} the key.
   */
  public Encrypted encryptAndSplit(MasterSecret secret, int threshold, int count) {
    return Wipe.after(
        providers.randomBytes(Aes256Gcm.KEY_BYTES),
        key -> new Encrypted(encrypt(secret, key), sharesOf(key, threshold, count)));
  }

  private byte[] encrypt(MasterSecret secret, byte[] key) {
    byte[] nonce = providers.randomBytes(Aes256Gcm.NONCE_BYTES);
    return concatenate(
        nonce, Wipe.after(secret.copy(), bytes -> aes.seal(Aes256Gcm.key(key), nonce, bytes)));
  }

  private List<SecretShare> sharesOf(byte[] bytes, int threshold, int count) {
    if (threshold < LEAST_THRESHOLD || threshold > count || count > SecretShare.MAX_INDEX) {
      throw new IllegalArgumentException("2 <= threshold <= shares <= 255");
    }
    try {
      ShamirSplitSecretShare[] parts =
          ShamirSecretSplitter.getInstance(FIELD, bytes.length, providers.random())
              .resplit(bytes, threshold, count)
              .getSecretShares();
      List<SecretShare> shares = new ArrayList<>(count);
      for (int i = 0; i < parts.length; i++) {
        int index = i + 1;
        shares.add(Wipe.after(parts[i].getEncoded(), part -> SecretShare.of(index, part)));
      }
      return List.copyOf(shares);
    } catch (IOException e) {
      throw new IllegalStateException("the secret could not be split", e);
    }
  }

  /**
   * What {@code shares} make. It is the secret only where they are as many as the threshold, and
   * all of one splitting; else it is some other value.
   *
   * @throws IllegalArgumentException where they are fewer than two or two have one index, and in
   *     the one case of 2^256 that they make zeros
   * @throws IllegalStateException where one was destroyed
   */
  public MasterSecret combine(Collection<SecretShare> shares) {
    return secretOf(combined(shares));
  }

  /**
   * Reverses {@link #encryptAndSplit}.
   *
   * @throws DecryptionException if the shares do not produce the key of the ciphertext
   * @throws IllegalArgumentException as {@link #combine}, or if the plaintext is not a master
   *     secret
   */
  public MasterSecret combineAndDecrypt(Collection<SecretShare> shares, byte[] ciphertext) {
    SecretKey key = Wipe.after(combined(shares), Aes256Gcm::key);
    return secretOf(aes.open(key, ciphertext, ciphertext, Aes256Gcm.NONCE_BYTES));
  }

  /** Wipes {@code secret}. */
  private MasterSecret secretOf(byte[] secret) {
    return Wipe.after(secret, bytes -> MasterSecret.of(bytes, providers));
  }

  private static byte[] combined(Collection<SecretShare> shares) {
    if (shares.size() < LEAST_THRESHOLD
        || shares.stream().mapToInt(SecretShare::index).distinct().count() < shares.size()) {
      throw new IllegalArgumentException("two shares or more are needed, each with its own index");
    }
    ShamirSplitSecretShare[] parts =
        shares.stream().map(SecretSharing::part).toArray(ShamirSplitSecretShare[]::new);
    try {
      return ShamirSplitSecret.getInstance(FIELD, parts).getSecret();
    } catch (IOException e) {
      throw new IllegalStateException("the shares could not be combined", e);
    }
  }

  private static ShamirSplitSecretShare part(SecretShare share) {
    return Wipe.after(share.copy(), bytes -> new ShamirSplitSecretShare(bytes, share.index()));
  }
}
