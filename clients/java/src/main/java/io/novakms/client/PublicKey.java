package io.novakms.client;

import java.util.Map;
import java.util.Optional;

/**
 * The public half of a signing key.
 *
 * @param hex the uncompressed point, or the 32 bytes of Ed25519
 * @param address the Ethereum address, of secp256k1 only, in lower case
 */
public record PublicKey(Algorithm algorithm, String hex, Optional<String> address) {
  /** Returns the address with its EIP-55 checksum, which SIWE and many libraries require. */
  public Optional<String> checksumAddress() {
    return address.map(Wallets::checksummed);
  }

  /**
   * Returns the key for {@code java.security.Signature} and for JWT libraries. Its {@code
   * getEncoded()} is a SubjectPublicKeyInfo. The JDK itself verifies only P-256 ({@code
   * SHA256withECDSA}) and {@code Ed25519}.
   */
  public java.security.PublicKey toJavaKey() {
    return KeyFormats.javaKey(this);
  }

  /** Returns the key as a PEM block of the type {@code PUBLIC KEY}, as OpenSSL reads it. */
  public String pem() {
    return KeyFormats.pem(this);
  }

  /**
   * Returns the members of the JSON Web Key (RFC 7517). Its {@code kid} is its thumbprint (RFC
   * 7638), as in the other clients.
   *
   * @throws IllegalArgumentException for secp256k1, whose signatures are in Ethereum's format
   */
  public Map<String, Object> jwk() {
    return KeyFormats.jwk(this);
  }
}
