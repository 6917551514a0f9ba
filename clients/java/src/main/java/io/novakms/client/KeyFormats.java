package io.novakms.client;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.spec.X509EncodedKeySpec;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import org.bouncycastle.crypto.digests.SHA256Digest;

/** Converts a signing key's public key to the formats of standard tools. */
final class KeyFormats {
  static final int COORDINATE_BYTES = 32;

  private static final int PEM_COLUMNS = 64;

  private KeyFormats() {}

  static java.security.PublicKey javaKey(PublicKey key) {
    try {
      return KeyFactory.getInstance(key.algorithm() == Algorithm.ED25519 ? "Ed25519" : "EC")
          .generatePublic(new X509EncodedKeySpec(subjectPublicKeyInfo(key)));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(
          "this JVM's security providers can't read the key as " + key.algorithm().wireName(), e);
    }
  }

  static String pem(PublicKey key) {
    Base64.Encoder lines = Base64.getMimeEncoder(PEM_COLUMNS, new byte[] {'\n'});
    return "-----BEGIN PUBLIC KEY-----\n"
        + lines.encodeToString(subjectPublicKeyInfo(key))
        + "\n-----END PUBLIC KEY-----\n";
  }

  static Map<String, Object> jwk(PublicKey key) {
    String algorithm = jwsAlgorithm(key.algorithm());
    byte[] point = point(key);
    Map<String, Object> members = new TreeMap<>();
    if (key.algorithm() == Algorithm.P256) {
      members.putAll(Map.of("kty", "EC", "crv", "P-256"));
      members.put("x", base64Url(Arrays.copyOfRange(point, 1, 1 + COORDINATE_BYTES)));
      members.put("y", base64Url(Arrays.copyOfRange(point, 1 + COORDINATE_BYTES, point.length)));
    } else {
      members.putAll(Map.of("kty", "OKP", "crv", "Ed25519", "x", base64Url(point)));
    }
    byte[] required =
        Json.canonical(JavaValues.json("jwk", members)).getBytes(StandardCharsets.UTF_8);
    members.put("kid", base64Url(sha256(required)));
    members.putAll(Map.of("alg", algorithm, "use", "sig"));
    return Collections.unmodifiableMap(members);
  }

  /** Returns the name in a token's {@code alg} header. */
  static String jwsAlgorithm(Algorithm algorithm) {
    return switch (algorithm) {
      case P256 -> "ES256";
      case ED25519 -> "EdDSA";
      case SECP256K1 ->
          throw new IllegalArgumentException(
              "a JWT or a JWK needs a key of Algorithm.P256 or ED25519, not SECP256K1");
    };
  }

  static String base64Url(byte[] bytes) {
    return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
  }

  private static byte[] sha256(byte[] bytes) {
    SHA256Digest digest = new SHA256Digest();
    byte[] hash = new byte[digest.getDigestSize()];
    digest.update(bytes, 0, bytes.length);
    digest.doFinal(hash, 0);
    return hash;
  }

  /** Returns the DER of RFC 5480 or RFC 8410, in which all but the point has a fixed value. */
  private static byte[] subjectPublicKeyInfo(PublicKey key) {
    String prefix =
        switch (key.algorithm()) {
          case SECP256K1 -> "3056301006072a8648ce3d020106052b8104000a034200";
          case P256 -> "3059301306072a8648ce3d020106082a8648ce3d030107034200";
          case ED25519 -> "302a300506032b6570032100";
        };
    return Hex.decode(prefix + Hex.encode(point(key)));
  }

  private static byte[] point(PublicKey key) {
    byte[] point = Hex.decode(key.hex());
    int length = key.algorithm() == Algorithm.ED25519 ? COORDINATE_BYTES : 1 + 2 * COORDINATE_BYTES;
    if (point.length != length) {
      throw new IllegalArgumentException(
          "a public key of " + key.algorithm().wireName() + " must have " + length + " bytes");
    }
    return point;
  }
}
