package io.novakms.crypto;

import io.novakms.model.Wallet;
import java.util.Arrays;
import java.util.Optional;

/**
 * A key of an app that signs, and that nothing gives out. It is derived for one request, and wiped
 * when that ends ({@link #close}). Never printed. Not thread-safe.
 */
public final class SigningKey implements AutoCloseable {
  private final SigningScheme scheme;
  private final byte[] privateKey;

  /** The key that {@code material} makes, which the caller wipes. */
  SigningKey(SigningScheme scheme, byte[] material) {
    this.scheme = scheme;
    this.privateKey = scheme.privateKey(material);
  }

  /** Returns an uncompressed point (SEC 1), or the encoding of RFC 8032 or FIPS 204. */
  public byte[] publicKey() {
    return scheme.publicKey(privateKey);
  }

  /** The Ethereum address; empty where the key is not of secp256k1. */
  public Optional<Wallet> address() {
    if (!(scheme instanceof EthereumScheme)) {
      return Optional.empty();
    }
    byte[] point = publicKey();
    return Optional.of(WalletKey.walletOf(Arrays.copyOfRange(point, 1, point.length)));
  }

  /**
   * Signs {@code input}; the same input gives the same signature (RFC 6979, RFC 8032, FIPS 204).
   *
   * @param input for ECDSA a hash as long as the curve's order; otherwise the whole message
   * @return of secp256k1 r, s in the lower half, and v 27 or 28, 65 bytes; of P-256 and P-384 DER
   *     of r and s; otherwise the encoding of RFC 8032 or FIPS 204
   * @throws IllegalArgumentException where a hash has another length
   */
  public byte[] sign(byte[] input) {
    return scheme.sign(input, privateKey);
  }

  /**
   * Signs a digest that the caller computed: a hash for ECDSA, and the external mu for ML-DSA. The
   * result equals the signature of the message behind it. Ed25519 has no such form.
   *
   * @throws IllegalArgumentException unless it has {@link SigningAlgorithm#digestBytes} bytes
   */
  public byte[] signDigest(byte[] digest) {
    return scheme.signDigest(digest, privateKey);
  }

  /** Overwrites the private key. */
  @Override
  public void close() {
    Arrays.fill(privateKey, (byte) 0);
  }

  @Override
  public String toString() {
    return "(hidden)";
  }
}
