package io.novakms.client;

import io.novakms.client.NovaKmsException.UnexpectedKey;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.SignatureException;
import java.util.Map;
import java.util.Optional;
import org.bouncycastle.asn1.ASN1Integer;
import org.bouncycastle.asn1.ASN1Sequence;
import org.bouncycastle.util.BigIntegers;
import tools.jackson.databind.node.ObjectNode;

/**
 * Issues JSON Web Tokens (RFC 7519) with a signing key that stays in the cluster:
 *
 * <pre>
 * var issuer = new JwtSigner(kms, "tokens-1");
 * String token = issuer.sign(Map.of("sub", "ada", "exp", Instant.now().plusSeconds(600)));
 * </pre>
 *
 * <p>For a key of a later generation, pass {@code kms.inGeneration(n)}. Each token takes one
 * request, and the first use takes one more for the public key. All methods can throw {@link
 * NovaKmsException}. Safe for use by many threads.
 */
public final class JwtSigner {
  private final NovaKms kms;
  private final String key;
  private final Algorithm algorithm;
  private final String jwsAlgorithm;
  private final Optional<Policy> policy;
  private volatile PublicKey publicKey;

  /** Signs with the P-256 key of this name, as {@code ES256}, which MicroProfile JWT accepts. */
  public JwtSigner(NovaKms kms, String key) {
    this(kms, key, Algorithm.P256);
  }

  /**
   * Signs as {@code ES256}, {@code ES384}, {@code EdDSA}, {@code ML-DSA-65} or {@code ML-DSA-87}
   * (RFC 9964). Check what your verifier accepts: MicroProfile JWT and the standard processor of
   * Nimbus reject {@code EdDSA}.
   *
   * @throws IllegalArgumentException for secp256k1
   */
  public JwtSigner(NovaKms kms, String key, Algorithm algorithm) {
    this(kms, key, algorithm, Optional.empty());
  }

  /** Signs with the key of this name, algorithm and policy. */
  public JwtSigner(NovaKms kms, String key, Algorithm algorithm, Policy policy) {
    this(kms, key, algorithm, Optional.of(policy));
  }

  private JwtSigner(NovaKms kms, String key, Algorithm algorithm, Optional<Policy> policy) {
    this.kms = kms;
    this.key = key;
    this.algorithm = algorithm;
    this.jwsAlgorithm = KeyFormats.jwsAlgorithm(algorithm);
    this.policy = policy;
  }

  /** Returns the key that verifies the tokens. Only the first call asks the cluster. */
  public PublicKey publicKey() {
    if (publicKey == null) {
      publicKey =
          policy.isPresent()
              ? kms.publicKey(key, algorithm, policy.get())
              : kms.publicKey(key, algorithm);
    }
    return publicKey;
  }

  /** Returns the public key as a JSON Web Key, to publish in a key set. */
  public Map<String, Object> jwk() {
    return publicKey().jwk();
  }

  /**
   * Returns a token with exactly these claims, so give it an {@code exp}.
   *
   * @param claims strings, numbers, booleans, collections and maps. An {@code Instant}, {@code
   *     Date}, {@code OffsetDateTime} or {@code ZonedDateTime} becomes whole seconds since 1970
   * @throws IllegalArgumentException for a value of another class, or if {@code exp}, {@code nbf}
   *     or {@code iat} is not a date or a finite number of seconds
   * @throws UnexpectedKey if the cluster signed with another key than {@link #publicKey}
   */
  public String sign(Map<String, ?> claims) {
    return sign(claims, Map.of());
  }

  /**
   * Returns a token with further members in its header, or another {@code typ} or {@code kid}.
   *
   * @throws IllegalArgumentException if {@code header} has another {@code alg} than the key
   */
  public String sign(Map<String, ?> claims, Map<String, ?> header) {
    return token(JwtClaims.json("header", header), JwtClaims.json("claims", claims));
  }

  /** Returns a token whose claims are this JSON object. */
  public String sign(String claims) {
    return token(Json.object(), Json.usersObject("the claims", claims));
  }

  private String token(ObjectNode given, ObjectNode claims) {
    if (given.has("alg") && !given.get("alg").asString("").equals(jwsAlgorithm)) {
      throw new IllegalArgumentException("'header.alg' must be " + jwsAlgorithm + " for this key");
    }
    JwtClaims.checkTimes(claims);
    String payload = encoded(claims);
    String kid = (String) jwk().get("kid");
    ObjectNode header = Json.object().put("alg", jwsAlgorithm).put("typ", "JWT").put("kid", kid);
    String message = encoded(header.setAll(given)) + "." + payload;
    ToSign content = ToSign.message(message);
    Signature signed =
        policy.isPresent()
            ? kms.sign(key, algorithm, content, policy.get())
            : kms.sign(key, algorithm, content);
    if (!verifies(message, signed.bytes())) {
      throw new UnexpectedKey(
          "the cluster did not sign with the key " + kid + "; the cluster or the app has changed");
    }
    boolean isDer = algorithm == Algorithm.P256 || algorithm == Algorithm.P384;
    byte[] signature = isDer ? sideBySide(signed.bytes()) : signed.bytes();
    return message + "." + KeyFormats.base64Url(signature);
  }

  private static String encoded(ObjectNode part) {
    String json = Json.write(part);
    if (!StandardCharsets.UTF_8.newEncoder().canEncode(json)) {
      throw new IllegalArgumentException("a token must not contain half of a surrogate pair");
    }
    return KeyFormats.base64Url(json.getBytes(StandardCharsets.UTF_8));
  }

  private boolean verifies(String message, byte[] signature) {
    byte[] bytes = message.getBytes(StandardCharsets.US_ASCII);
    if (algorithm.isMlDsa()) {
      return MlDsa.of(algorithm).verifies(Hex.decode(publicKey().hex()), bytes, signature);
    }
    String name =
        switch (algorithm) {
          case P256 -> "SHA256withECDSA";
          case P384 -> "SHA384withECDSA";
          default -> "Ed25519";
        };
    try {
      java.security.Signature verifier = java.security.Signature.getInstance(name);
      verifier.initVerify(publicKey().toJavaKey());
      verifier.update(bytes);
      return verifier.verify(signature);
    } catch (SignatureException e) {
      return false;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this JVM's security providers lack " + name, e);
    }
  }

  /** A token has r and s with a fixed length, and not in DER (RFC 7518, section 3.4). */
  private byte[] sideBySide(byte[] der) {
    ASN1Sequence numbers = ASN1Sequence.getInstance(der);
    int size = KeyFormats.coordinateBytes(algorithm);
    byte[] both = new byte[2 * size];
    for (int i = 0; i < 2; i++) {
      BigIntegers.asUnsignedByteArray(
          ASN1Integer.getInstance(numbers.getObjectAt(i)).getPositiveValue(), both, i * size, size);
    }
    return both;
  }
}
