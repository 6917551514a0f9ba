package io.novakms.client;

import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PublicKey;
import java.security.interfaces.ECPrivateKey;
import java.security.interfaces.ECPublicKey;
import java.security.spec.X509EncodedKeySpec;
import java.util.Arrays;
import org.bouncycastle.asn1.x9.X9ECParameters;
import org.bouncycastle.crypto.digests.SHA256Digest;
import org.bouncycastle.crypto.ec.CustomNamedCurves;
import org.bouncycastle.math.ec.FixedPointCombMultiplier;

/** Public keys on P-384, as the registry and envelopes have them: SubjectPublicKeyInfo. */
final class TeeKeys {
  /** Of an uncompressed point: 04, x, y. */
  static final int POINT_BYTES = 97;

  private static final byte[] SPKI_HEAD =
      Hex.decode("3076301006072a8648ce3d020106052b81040022036200");

  private TeeKeys() {}

  /**
   * The SubjectPublicKeyInfo of a key that is given as one, or as its uncompressed point.
   *
   * @throws IllegalArgumentException where it is neither
   */
  static String normal(String hex) {
    byte[] bytes = Hex.decode(hex);
    byte[] spki = bytes.length == POINT_BYTES ? concat(SPKI_HEAD, bytes) : bytes;
    boolean isOnP384 =
        spki.length == SPKI_HEAD.length + POINT_BYTES
            && Arrays.equals(SPKI_HEAD, Arrays.copyOf(spki, SPKI_HEAD.length));
    if (!isOnP384) {
      throw new IllegalArgumentException("the key is not a P-384 public key");
    }
    parse(spki);
    return Hex.encode(spki);
  }

  /** The key in a SubjectPublicKeyInfo. */
  static PublicKey parse(byte[] spki) {
    try {
      PublicKey key = KeyFactory.getInstance("EC").generatePublic(new X509EncodedKeySpec(spki));
      if (key instanceof ECPublicKey) {
        return key;
      }
    } catch (GeneralSecurityException e) {
      throw new IllegalArgumentException("the key is not a P-384 public key", e);
    }
    throw new IllegalArgumentException("the key is not a P-384 public key");
  }

  /** The SubjectPublicKeyInfo of a private key's other half. */
  static byte[] of(ECPrivateKey key) {
    X9ECParameters curve = CustomNamedCurves.getByName("secp384r1");
    if (!key.getParams().getOrder().equals(curve.getN())) {
      throw new IllegalArgumentException("the TEE's key has to be on P-384");
    }
    return concat(
        SPKI_HEAD,
        new FixedPointCombMultiplier().multiply(curve.getG(), key.getS()).getEncoded(false));
  }

  /** The uncompressed point at the end of a SubjectPublicKeyInfo. */
  static byte[] point(byte[] spki) {
    return Arrays.copyOfRange(spki, spki.length - POINT_BYTES, spki.length);
  }

  static byte[] concat(byte[]... parts) {
    int length = Arrays.stream(parts).mapToInt(part -> part.length).sum();
    byte[] all = new byte[length];
    int end = 0;
    for (byte[] part : parts) {
      System.arraycopy(part, 0, all, end, part.length);
      end += part.length;
    }
    return all;
  }

  /** Returns the hex SHA-256 by which signed statements name a public key that is given in hex. */
  static String sha256(String publicKey) {
    byte[] der = Hex.decode(normal(publicKey));
    SHA256Digest digest = new SHA256Digest();
    byte[] hash = new byte[digest.getDigestSize()];
    digest.update(der, 0, der.length);
    digest.doFinal(hash, 0);
    return Hex.encode(hash);
  }
}
