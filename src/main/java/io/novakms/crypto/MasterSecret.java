package io.novakms.crypto;

import io.novakms.model.KmsException;
import io.novakms.model.SecretHash;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import javax.security.auth.Destroyable;

/**
 * The cluster's master secret, from which every key is derived. It consists of one or more
 * generations of 32 bytes; each rotation appends one (extensions, section 14). It is copied in,
 * compared in constant time, never printed, and can be destroyed. Safe for use by many threads.
 */
public final class MasterSecret implements Destroyable {
  /** Length of one generation, and so of a secret that was never rotated. */
  public static final int BYTES = 32;

  /** The highest generation that a secret can have. The first one is 0. */
  public static final int MAX_GENERATION = 63;

  /** Length of a secret with all possible generations. */
  public static final int MAX_BYTES = BYTES * (MAX_GENERATION + 1);

  private final byte[] bytes;
  private final CryptoProviders providers;
  private final List<SecretHash> hashes;
  private final List<KeyDerivation> keys;
  private volatile boolean destroyed;

  private MasterSecret(byte[] bytes, CryptoProviders providers) {
    this.bytes = bytes;
    this.providers = providers;
    int generations = bytes.length / BYTES;
    this.hashes =
        IntStream.rangeClosed(1, generations).mapToObj(count -> hashOfFirst(bytes, count)).toList();
    this.keys =
        IntStream.range(0, generations)
            .mapToObj(generation -> new KeyDerivation(this, generation, providers))
            .toList();
  }

  private static SecretHash hashOfFirst(byte[] bytes, int generations) {
    return SecretHash.of(Wipe.after(Arrays.copyOf(bytes, generations * BYTES), Keccak::hash));
  }

  /** As {@link #of(byte[], CryptoProviders)}, with the fastest libraries at hand. */
  public static MasterSecret of(byte[] bytes) {
    return of(bytes, CryptoProviders.available());
  }

  /**
   * Returns the secret with these {@code bytes}, which are copied; the caller may wipe its own.
   *
   * @throws IllegalArgumentException if the length is not {@linkplain #isValidLength valid}, or if
   *     all bytes of a generation are zero
   */
  public static MasterSecret of(byte[] bytes, CryptoProviders providers) {
    if (!isValidLength(bytes.length)) {
      throw new IllegalArgumentException(
          "the master secret must be 32 bytes, and 32 more for each of at most 63 rotations, not "
              + bytes.length);
    }
    for (int from = 0; from < bytes.length; from += BYTES) {
      if (Arrays.equals(bytes, from, from + BYTES, new byte[BYTES], 0, BYTES)) {
        throw new IllegalArgumentException(
            "the master secret must not be all zeros"
                + (bytes.length == BYTES ? "" : " in generation " + from / BYTES));
      }
    }
    return new MasterSecret(bytes.clone(), providers);
  }

  /** Returns whether {@code length} bytes are a whole number of generations, from 1 to 64. */
  public static boolean isValidLength(int length) {
    return length >= BYTES && length <= MAX_BYTES && length % BYTES == 0;
  }

  /**
   * Returns a new secret that continues this one by one generation.
   *
   * @param fresh 32 random bytes, which are wiped
   * @throws IllegalArgumentException if this secret has the highest generation
   */
  public MasterSecret rotated(byte[] fresh) {
    byte[] longer = copyRange(0, bytes.length + BYTES);
    try {
      System.arraycopy(fresh, 0, longer, bytes.length, BYTES);
      return of(longer, providers);
    } finally {
      Arrays.fill(fresh, (byte) 0);
      Arrays.fill(longer, (byte) 0);
    }
  }

  /** Returns a copy of this secret without its newest generation; empty if it has only one. */
  public Optional<MasterSecret> beforeRotation() {
    return generation() == 0
        ? Optional.empty()
        : Optional.of(
            Wipe.after(copyRange(0, bytes.length - BYTES), shorter -> of(shorter, providers)));
  }

  /** Returns the hash of generation 0, which all rotations of a secret have in common. */
  public SecretHash firstHash() {
    return hashes.getFirst();
  }

  /** Returns the newest generation: 0 for a secret that was never rotated. */
  public int generation() {
    return hashes.size() - 1;
  }

  /** Returns the hash that this secret had in each generation, ending with {@link #hash}. */
  public List<SecretHash> hashes() {
    return hashes;
  }

  /** Returns the hashes that this secret had before its rotations, indexed by generation. */
  public List<SecretHash> earlierHashes() {
    return hashes.subList(0, generation());
  }

  /** Returns whether {@code other} is the hash of this secret, now or before a rotation. */
  public boolean continues(SecretHash other) {
    return hashes.contains(other);
  }

  /** The keccak256 of the secret, as {@code KMSRegistry} holds it: public (protocol, section 2). */
  public SecretHash hash() {
    return hashes.getLast();
  }

  /**
   * Returns the keys of the newest generation, from which the cluster's own keys come. Keys for
   * apps must come from {@link #keys(int)}, so that a rotation does not change them.
   */
  public KeyDerivation keys() {
    return keys(generation());
  }

  /**
   * Returns the keys of one generation: one object, with its caches, for all callers.
   *
   * @throws IndexOutOfBoundsException if this secret does not have that generation
   */
  public KeyDerivation keys(int generation) {
    return keys.get(generation);
  }

  /** Overwrites the secret. Nothing can be derived from it any more; its hash stays known. */
  @Override
  public void destroy() {
    synchronized (bytes) {
      destroyed = true;
      Arrays.fill(bytes, (byte) 0);
    }
    keys.forEach(KeyDerivation::forget);
  }

  @Override
  public boolean isDestroyed() {
    return destroyed;
  }

  /**
   * A copy of the secret, for {@link InsecureSecretAccess} and the derivation of keys.
   *
   * @throws KmsException of kind UNAVAILABLE where it was destroyed
   */
  byte[] copy() {
    return copyRange(0, bytes.length);
  }

  /** As {@link #copy()}, for the 32 bytes of one generation. */
  byte[] copy(int generation) {
    return copyRange(generation * BYTES, (generation + 1) * BYTES);
  }

  private byte[] copyRange(int from, int to) {
    synchronized (bytes) {
      requireIntact();
      return Arrays.copyOfRange(bytes, from, to);
    }
  }

  /** Throws what {@link #copy} throws, without a copy. */
  void requireIntact() {
    if (destroyed) {
      throw KmsException.unavailable("this node has just given up its secret; try again");
    }
  }

  /**
   * Whether both are the same secret, destroyed or not. Compares the hashes, which stand for the
   * secrets, and in constant time.
   */
  @Override
  public boolean equals(Object other) {
    return other instanceof MasterSecret secret
        && MessageDigest.isEqual(hash().bytes(), secret.hash().bytes());
  }

  @Override
  public int hashCode() {
    return hash().hashCode();
  }

  @Override
  public String toString() {
    return "(hidden)";
  }
}
