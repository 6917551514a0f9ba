package io.novakms.client;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;
import org.bouncycastle.crypto.Digest;
import org.bouncycastle.crypto.digests.SHA256Digest;
import org.bouncycastle.crypto.digests.SHA384Digest;
import org.bouncycastle.crypto.ec.CustomNamedCurves;
import org.bouncycastle.crypto.generators.HKDFBytesGenerator;
import org.bouncycastle.crypto.params.ECDomainParameters;
import org.bouncycastle.crypto.params.ECPrivateKeyParameters;
import org.bouncycastle.crypto.params.HKDFParameters;
import org.bouncycastle.crypto.signers.ECDSASigner;
import org.bouncycastle.crypto.signers.HMacDSAKCalculator;
import org.bouncycastle.crypto.signers.StandardDSAEncoding;
import org.bouncycastle.math.ec.FixedPointCombMultiplier;
import org.bouncycastle.math.ec.rfc8032.Ed25519;

/** Derives one app's keys of one generation of a master secret exactly as a node does. */
final class FakeKeys {
  private static final int SECRET_BYTES = 32;
  private static final int MATERIAL_BYTES = 48;
  private static final int P384_MATERIAL_BYTES = 64;

  private final byte[] masterSecret;
  private final BigInteger appId;
  private final int generation;

  /** Creates the keys of the latest generation. */
  FakeKeys(byte[] masterSecret, BigInteger appId) {
    this(masterSecret.clone(), appId, masterSecret.length / SECRET_BYTES - 1);
    if (masterSecret.length % SECRET_BYTES != 0 || generation < 0 || generation > Generations.MAX) {
      throw new IllegalArgumentException(
          "the master secret must have 32 bytes for each of 1 to 64 generations");
    }
    if (appId.signum() <= 0) {
      throw new IllegalArgumentException("the app id must be at least 1");
    }
  }

  private FakeKeys(byte[] masterSecret, BigInteger appId, int generation) {
    this.masterSecret = masterSecret;
    this.appId = appId;
    this.generation = generation;
  }

  int generation() {
    return generation;
  }

  FakeKeys inGeneration(int other) {
    return new FakeKeys(masterSecret, appId, other);
  }

  /** Appends the SHA-256 of the secret, as the Python and TypeScript fakes do. */
  FakeKeys rotated() {
    return new FakeKeys(
        TeeKeys.concat(masterSecret, digest(new SHA256Digest(), masterSecret)), appId);
  }

  BigInteger appId() {
    return appId;
  }

  byte[] derive(String info, int length, Optional<Policy> policy) {
    return hkdf(salt("app", policy), info, length);
  }

  SigningKey signingKey(Algorithm algorithm, String name, Optional<Policy> policy) {
    int length =
        switch (algorithm) {
          case SECP256K1, P256 -> MATERIAL_BYTES;
          case P384 -> P384_MATERIAL_BYTES;
          case ED25519, ML_DSA_65, ML_DSA_87 -> SECRET_BYTES;
        };
    return new SigningKey(
        algorithm, hkdf(salt("signing", policy), algorithm.wireName() + ":" + name, length));
  }

  SigningKey clusterKey() {
    return new SigningKey(Algorithm.SECP256K1, hkdf("nova-kms:cluster", "proofs", MATERIAL_BYTES));
  }

  private String salt(String purpose, Optional<Policy> policy) {
    return "nova-kms:"
        + (purpose + ":" + appId)
        + policy.map(rules -> ":policy:" + rules.hash().substring(2)).orElse("");
  }

  private byte[] hkdf(String salt, String info, int length) {
    HKDFBytesGenerator generator = new HKDFBytesGenerator(new SHA256Digest());
    generator.init(
        new HKDFParameters(
            Arrays.copyOfRange(
                masterSecret, generation * SECRET_BYTES, (generation + 1) * SECRET_BYTES),
            salt.getBytes(StandardCharsets.UTF_8),
            info.getBytes(StandardCharsets.UTF_8)));
    byte[] key = new byte[length];
    generator.generateBytes(key, 0, length);
    return key;
  }

  static byte[] digest(Digest digest, byte[] input) {
    byte[] hash = new byte[digest.getDigestSize()];
    digest.update(input, 0, input.length);
    digest.doFinal(hash, 0);
    return hash;
  }

  /** A signing key. Its signatures are deterministic (RFC 6979, RFC 8032 and FIPS 204). */
  static final class SigningKey {
    private final Algorithm algorithm;
    private final byte[] material;

    private SigningKey(Algorithm algorithm, byte[] material) {
      this.algorithm = algorithm;
      this.material = material;
    }

    PublicKey publicKey() {
      if (algorithm.isMlDsa()) {
        return new PublicKey(
            algorithm, Hex.encode(MlDsa.of(algorithm).publicKey(material)), Optional.empty());
      }
      if (algorithm == Algorithm.ED25519) {
        byte[] point = new byte[Ed25519.PUBLIC_KEY_SIZE];
        Ed25519.generatePublicKey(material, 0, point, 0);
        return new PublicKey(algorithm, Hex.encode(point), Optional.empty());
      }
      byte[] point =
          new FixedPointCombMultiplier().multiply(curve().getG(), scalar()).getEncoded(false);
      return new PublicKey(
          algorithm,
          Hex.encode(point),
          algorithm != Algorithm.SECP256K1
              ? Optional.empty()
              : Optional.of(Wallets.address(scalar())));
    }

    /** Signs a digest, or for Ed25519 the whole message. For secp256k1, v is 27 or 28. */
    byte[] sign(byte[] input) {
      return switch (algorithm) {
        case SECP256K1 -> {
          byte[] signature = Wallets.sign(input, scalar());
          signature[64] += 27;
          yield signature;
        }
        case P256 -> signDer(input, new SHA256Digest());
        case P384 -> signDer(input, new SHA384Digest());
        case ML_DSA_65, ML_DSA_87 -> MlDsa.of(algorithm).sign(material, input);
        case ED25519 -> {
          byte[] signature = new byte[Ed25519.SIGNATURE_SIZE];
          Ed25519.sign(material, 0, input, 0, input.length, signature, 0);
          yield signature;
        }
      };
    }

    private byte[] signDer(byte[] hash, Digest forNonce) {
      ECDSASigner signer = new ECDSASigner(new HMacDSAKCalculator(forNonce));
      signer.init(true, new ECPrivateKeyParameters(scalar(), curve()));
      BigInteger[] rs = signer.generateSignature(hash);
      try {
        return StandardDSAEncoding.INSTANCE.encode(curve().getN(), rs[0], rs[1]);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    private ECDomainParameters curve() {
      String name =
          switch (algorithm) {
            case P256 -> "secp256r1";
            case P384 -> "secp384r1";
            default -> "secp256k1";
          };
      return new ECDomainParameters(CustomNamedCurves.getByName(name));
    }

    private BigInteger scalar() {
      BigInteger range = curve().getN().subtract(BigInteger.ONE);
      return new BigInteger(1, material).mod(range).add(BigInteger.ONE);
    }
  }
}
