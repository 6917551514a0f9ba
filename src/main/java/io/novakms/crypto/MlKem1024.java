package io.novakms.crypto;

import java.security.SecureRandom;
import org.bouncycastle.crypto.AsymmetricCipherKeyPair;
import org.bouncycastle.crypto.SecretWithEncapsulation;
import org.bouncycastle.crypto.generators.MLKEMKeyPairGenerator;
import org.bouncycastle.crypto.kems.MLKEMExtractor;
import org.bouncycastle.crypto.kems.MLKEMGenerator;
import org.bouncycastle.crypto.params.MLKEMKeyGenerationParameters;
import org.bouncycastle.crypto.params.MLKEMParameters;
import org.bouncycastle.crypto.params.MLKEMPrivateKeyParameters;
import org.bouncycastle.crypto.params.MLKEMPublicKeyParameters;

/** A key pair of ML-KEM-1024 (FIPS 203), with which a caller opens one channel. */
public final class MlKem1024 {
  /** The length of a public key, and also that of a ciphertext. */
  public static final int PUBLIC_BYTES = 1568;

  private static final MLKEMParameters PARAMETERS = MLKEMParameters.ml_kem_1024;

  private final AsymmetricCipherKeyPair pair;

  /** Generates a key pair from 64 bytes of {@code random}. */
  public MlKem1024(SecureRandom random) {
    MLKEMKeyPairGenerator generator = new MLKEMKeyPairGenerator();
    generator.init(new MLKEMKeyGenerationParameters(random, PARAMETERS));
    this.pair = generator.generateKeyPair();
  }

  /** Returns the encapsulation key. */
  public byte[] publicKey() {
    return ((MLKEMPublicKeyParameters) pair.getPublic()).getEncoded();
  }

  /**
   * Returns the shared secret. A forged ciphertext yields an unrelated secret, not an error.
   *
   * @throws IllegalArgumentException if the ciphertext has the wrong length
   */
  byte[] decapsulate(byte[] ciphertext) {
    requireLength(ciphertext);
    return new MLKEMExtractor((MLKEMPrivateKeyParameters) pair.getPrivate())
        .extractSecret(ciphertext);
  }

  /**
   * Returns a fresh secret and its ciphertext for the holder of {@code publicKey}.
   *
   * @throws IllegalArgumentException if the key fails the checks of FIPS 203, section 7.2
   */
  static SecretWithEncapsulation encapsulate(byte[] publicKey, SecureRandom random) {
    requireLength(publicKey);
    return new MLKEMGenerator(random)
        .generateEncapsulated(new MLKEMPublicKeyParameters(PARAMETERS, publicKey));
  }

  private static void requireLength(byte[] bytes) {
    if (bytes.length != PUBLIC_BYTES) {
      throw new IllegalArgumentException(
          "an ML-KEM-1024 key or ciphertext must have " + PUBLIC_BYTES + " bytes");
    }
  }
}
