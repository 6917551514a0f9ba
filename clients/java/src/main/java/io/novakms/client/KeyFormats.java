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
import org.bouncycastle.crypto.Digest;
import org.bouncycastle.crypto.digests.SHA256Digest;
import org.bouncycastle.crypto.digests.SHA384Digest;
import org.bouncycastle.crypto.digests.SHAKEDigest;

/** Converts a signing key's public key to the formats of standard tools. */
final class KeyFormats {
  private static final int PEM_COLUMNS = 64;

  private KeyFormats() {}

  static java.security.PublicKey javaKey(PublicKey key) {
    String type =
        switch (key.algorithm()) {
          case SECP256K1, P256, P384 -> "EC";
          case ED25519 -> "Ed25519";
          case ML_DSA_65, ML_DSA_87 -> "ML-DSA";
        };
    try {
      return KeyFactory.getInstance(type)
          .generatePublic(new X509EncodedKeySpec(subjectPublicKeyInfo(key)));
    } catch (GeneralSecurityException e) {
      if (key.algorithm().isMlDsa()) {
        return MlDsa.of(key.algorithm()).javaKey(raw(key));
      }
      throw new IllegalStateException(
          "this JVM's security providers can't read the key as " + key.algorithm().wireName(), e);
    }
  }

  /** Returns the hash whose result, signed as a digest, gives the signature of its input. */
  static Digest messageHash(PublicKey key) {
    return switch (key.algorithm()) {
      case P256 -> new SHA256Digest();
      case P384 -> new SHA384Digest();
      case ML_DSA_65, ML_DSA_87 -> mu(raw(key));
      case SECP256K1, ED25519 ->
          throw new IllegalArgumentException(
              "a stream needs a key of Algorithm.P256, P384, ML_DSA_65 or ML_DSA_87, not "
                  + key.algorithm());
    };
  }

  /** Starts mu for an empty context (FIPS 204, algorithms 2 and 7). SHAKE256 gives 64 bytes. */
  private static Digest mu(byte[] publicKey) {
    Digest shake = new SHAKEDigest(256);
    shake.update(publicKey, 0, publicKey.length);
    byte[] prefix = new byte[shake.getDigestSize() + 2];
    shake.doFinal(prefix, 0);
    shake.update(prefix, 0, prefix.length);
    return shake;
  }

  static int coordinateBytes(Algorithm curve) {
    return curve == Algorithm.P384 ? 48 : 32;
  }

  static String pem(PublicKey key) {
    Base64.Encoder lines = Base64.getMimeEncoder(PEM_COLUMNS, new byte[] {'\n'});
    return "-----BEGIN PUBLIC KEY-----\n"
        + lines.encodeToString(subjectPublicKeyInfo(key))
        + "\n-----END PUBLIC KEY-----\n";
  }

  static Map<String, Object> jwk(PublicKey key) {
    String algorithm = jwsAlgorithm(key.algorithm());
    byte[] raw = raw(key);
    Map<String, Object> members = new TreeMap<>();
    if (key.algorithm().isMlDsa()) {
      members.putAll(Map.of("kty", "AKP", "alg", algorithm, "pub", base64Url(raw)));
    } else if (key.algorithm() == Algorithm.ED25519) {
      members.putAll(Map.of("kty", "OKP", "crv", "Ed25519", "x", base64Url(raw)));
    } else {
      int size = coordinateBytes(key.algorithm());
      members.putAll(Map.of("kty", "EC", "crv", "P-" + size * Byte.SIZE));
      members.put("x", base64Url(Arrays.copyOfRange(raw, 1, 1 + size)));
      members.put("y", base64Url(Arrays.copyOfRange(raw, 1 + size, raw.length)));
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
      case P384 -> "ES384";
      case ED25519 -> "EdDSA";
      case ML_DSA_65 -> "ML-DSA-65";
      case ML_DSA_87 -> "ML-DSA-87";
      case SECP256K1 ->
          throw new IllegalArgumentException(
              "a JWT or a JWK needs a key of Algorithm.P256, P384, ED25519, ML_DSA_65 or ML_DSA_87,"
                  + " not SECP256K1");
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

  /** Returns the DER of RFC 5480, 8410 or 9881, in which all but the raw key is fixed. */
  private static byte[] subjectPublicKeyInfo(PublicKey key) {
    String prefix =
        switch (key.algorithm()) {
          case SECP256K1 -> "3056301006072a8648ce3d020106052b8104000a034200";
          case P256 -> "3059301306072a8648ce3d020106082a8648ce3d030107034200";
          case ED25519 -> "302a300506032b6570032100";
          case P384 -> "3076301006072a8648ce3d020106052b81040022036200";
          case ML_DSA_65 -> "308207b2300b0609608648016503040312038207a100";
          case ML_DSA_87 -> "30820a32300b060960864801650304031303820a2100";
        };
    return Hex.decode(prefix + Hex.encode(raw(key)));
  }

  private static byte[] raw(PublicKey key) {
    byte[] raw = Hex.decode(key.hex());
    int length =
        switch (key.algorithm()) {
          case SECP256K1, P256, P384 -> 1 + 2 * coordinateBytes(key.algorithm());
          case ED25519 -> 32;
          case ML_DSA_65 -> 1952;
          case ML_DSA_87 -> 2592;
        };
    if (raw.length != length) {
      throw new IllegalArgumentException(
          "a public key of " + key.algorithm().wireName() + " must have " + length + " bytes");
    }
    return raw;
  }
}
