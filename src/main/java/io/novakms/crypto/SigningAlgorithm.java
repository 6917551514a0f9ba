package io.novakms.crypto;

import java.util.Optional;
import java.util.stream.Stream;
import org.bouncycastle.crypto.params.MLDSAParameters;

/** With what an app's signing keys sign (protocol, section 3). */
public enum SigningAlgorithm {
  /** ECDSA as Ethereum has it: signatures from which the signer can be recovered. */
  SECP256K1("secp256k1", 32),
  /** ECDSA on P-256 (FIPS 186-5). */
  P256("p256", 32),
  /** ECDSA on P-384 (FIPS 186-5). */
  P384("p384", 48),
  /** EdDSA on edwards25519 (RFC 8032). */
  ED25519("ed25519", 0),
  /** ML-DSA-65 (FIPS 204). */
  ML_DSA_65("ml-dsa-65", MlDsaScheme.MU_BYTES),
  /** ML-DSA-87 (FIPS 204). */
  ML_DSA_87("ml-dsa-87", MlDsaScheme.MU_BYTES);

  /** The names of all algorithms, for messages and help texts. */
  public static final String WORDS = "secp256k1, p256, p384, ed25519, ml-dsa-65 or ml-dsa-87";

  private final String word;
  private final int digestBytes;

  SigningAlgorithm(String word, int digestBytes) {
    this.word = word;
    this.digestBytes = digestBytes;
  }

  /** Its name on the wire, and in the derivation of its keys. */
  public String word() {
    return word;
  }

  /** Returns the length of a digest that a caller may have signed, or 0 if it signs none. */
  public int digestBytes() {
    return digestBytes;
  }

  /** Returns whether it signs a hash of a message, and not the message itself. */
  public boolean isEcdsa() {
    return this == SECP256K1 || this == P256 || this == P384;
  }

  /** The algorithm called {@code word}; empty where there is none. */
  public static Optional<SigningAlgorithm> of(String word) {
    return Stream.of(values()).filter(one -> one.word.equals(word)).findFirst();
  }

  SigningScheme scheme(CryptoProviders providers) {
    return switch (this) {
      case SECP256K1 -> new EthereumScheme(providers.secp256k1());
      case P256 -> NistCurveScheme.P256;
      case P384 -> NistCurveScheme.P384;
      case ED25519 -> new Ed25519Scheme();
      case ML_DSA_65 -> new MlDsaScheme(MLDSAParameters.ml_dsa_65);
      case ML_DSA_87 -> new MlDsaScheme(MLDSAParameters.ml_dsa_87);
    };
  }
}
