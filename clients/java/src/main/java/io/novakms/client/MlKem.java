package io.novakms.client;

import java.security.SecureRandom;
import java.util.function.UnaryOperator;
import org.bouncycastle.crypto.kems.MLKEMExtractor;
import org.bouncycastle.crypto.params.MLKEMParameters;
import org.bouncycastle.crypto.params.MLKEMPrivateKeyParameters;

/** An ML-KEM-1024 key pair (FIPS 203). An app may have a Bouncy Castle without that algorithm. */
final class MlKem {
  static final int CIPHERTEXT_BYTES = 1568;

  private static final int SEED_BYTES = 64;

  private final byte[] publicKey;
  private final UnaryOperator<byte[]> decapsulation;

  private MlKem(byte[] publicKey, UnaryOperator<byte[]> decapsulation) {
    this.publicKey = publicKey;
    this.decapsulation = decapsulation;
  }

  static boolean isAvailable() {
    if (BouncyCastleJar.lacks("org.bouncycastle.crypto.kems.MLKEMExtractor")) {
      return false;
    }
    try {
      // A shaded jar can mix the classes of two versions, which only a trial shows.
      BouncyCastle.keyPair(new byte[SEED_BYTES]).decapsulate(new byte[CIPHERTEXT_BYTES]);
      return true;
    } catch (LinkageError e) {
      return false;
    }
  }

  static MlKem generate(SecureRandom random) {
    byte[] seed = new byte[SEED_BYTES];
    random.nextBytes(seed);
    return BouncyCastle.keyPair(seed);
  }

  byte[] publicKey() {
    return publicKey;
  }

  /** Returns the shared secret. */
  byte[] decapsulate(byte[] ciphertext) {
    if (ciphertext.length != CIPHERTEXT_BYTES) {
      throw new IllegalArgumentException("the ciphertext must have " + CIPHERTEXT_BYTES + " bytes");
    }
    return decapsulation.apply(ciphertext);
  }

  /** A class of its own, so that the JVM links it only when it is used. */
  private static final class BouncyCastle {
    static MlKem keyPair(byte[] seed) {
      var key = new MLKEMPrivateKeyParameters(MLKEMParameters.ml_kem_1024, seed);
      return new MlKem(key.getPublicKey(), new MLKEMExtractor(key)::extractSecret);
    }
  }
}
