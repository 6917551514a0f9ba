package io.novakms.client;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.bouncycastle.crypto.Digest;
import org.bouncycastle.crypto.io.DigestInputStream;

/**
 * The public half of a signing key.
 *
 * @param hex the uncompressed point, or the raw key of Ed25519 or ML-DSA
 * @param address the Ethereum address, of secp256k1 only, in lower case
 */
public record PublicKey(Algorithm algorithm, String hex, Optional<String> address) {
  /** Returns the address with its EIP-55 checksum, which SIWE and many libraries require. */
  public Optional<String> checksumAddress() {
    return address.map(Wallets::checksummed);
  }

  /**
   * Returns the key for {@code java.security.Signature} and for JWT libraries. Its {@code
   * getEncoded()} is a SubjectPublicKeyInfo. The JDK itself verifies {@code SHA256withECDSA}
   * (P-256), {@code SHA384withECDSA}, {@code Ed25519} and {@code ML-DSA}.
   */
  public java.security.PublicKey toJavaKey() {
    return KeyFormats.javaKey(this);
  }

  /** Returns the key as a PEM block of the type {@code PUBLIC KEY}, as OpenSSL reads it. */
  public String pem() {
    return KeyFormats.pem(this);
  }

  /**
   * Returns the members of the JSON Web Key (RFC 7517 and RFC 9964). Its {@code kid} is its
   * thumbprint (RFC 7638), as in the other clients.
   *
   * @throws IllegalArgumentException for secp256k1, whose signatures are in Ethereum's format
   */
  public Map<String, Object> jwk() {
    return KeyFormats.jwk(this);
  }

  /**
   * Reads a message of any size to its end, and returns its digest for {@link ToSign#digest}. This
   * key's signature of that digest is an ordinary signature of the message. The stream stays open.
   *
   * @return the SHA-256 for P-256, the SHA-384 for P-384, or mu for ML-DSA
   * @throws IllegalArgumentException for secp256k1 and Ed25519, or if the stream yields nothing, as
   *     one does that was already read
   */
  public byte[] digest(InputStream message) throws IOException {
    Digest hash = KeyFormats.messageHash(this);
    if (feed(hash, message) == 0) {
      throw new IllegalArgumentException(
          "the stream was already read, or is empty; pass a new stream, or the file's Path");
    }
    return finish(hash);
  }

  /** Returns the digest of a file, which may be empty, as {@link #digest(InputStream)} does. */
  public byte[] digest(Path file) throws IOException {
    Digest hash = KeyFormats.messageHash(this);
    try (InputStream message = Files.newInputStream(file)) {
      feed(hash, message);
    }
    return finish(hash);
  }

  private static long feed(Digest hash, InputStream message) throws IOException {
    return new DigestInputStream(message, hash).transferTo(OutputStream.nullOutputStream());
  }

  private static byte[] finish(Digest hash) {
    byte[] digest = new byte[hash.getDigestSize()];
    hash.doFinal(digest, 0);
    return digest;
  }
}
