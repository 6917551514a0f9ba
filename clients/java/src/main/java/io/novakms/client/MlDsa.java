package io.novakms.client;

import org.bouncycastle.crypto.CryptoException;
import org.bouncycastle.crypto.params.MLDSAParameters;
import org.bouncycastle.crypto.params.MLDSAPrivateKeyParameters;
import org.bouncycastle.crypto.params.MLDSAPublicKeyParameters;
import org.bouncycastle.crypto.signers.MLDSASigner;
import org.bouncycastle.jcajce.provider.asymmetric.mldsa.BCMLDSAPublicKey;

/** ML-DSA (FIPS 204) from Bouncy Castle, of which an app may have a version without it. */
abstract class MlDsa {
  private static final boolean IS_MISSING =
      BouncyCastleJar.lacks("org.bouncycastle.crypto.signers.MLDSASigner");

  /**
   * Returns the parameter set of {@code algorithm}.
   *
   * @throws IllegalStateException if Bouncy Castle is too old
   */
  static MlDsa of(Algorithm algorithm) {
    String why = "ML-DSA needs " + BouncyCastleJar.REMEDY;
    if (IS_MISSING) {
      throw new IllegalStateException(why);
    }
    try {
      return BouncyCastle.create(algorithm);
    } catch (LinkageError e) {
      throw new IllegalStateException(why, e);
    }
  }

  abstract byte[] publicKey(byte[] seed);

  /** Returns the deterministic signature of the message that {@code mu} represents. */
  abstract byte[] sign(byte[] seed, byte[] mu);

  abstract boolean verifies(byte[] publicKey, byte[] message, byte[] signature);

  abstract java.security.PublicKey javaKey(byte[] publicKey);

  /** The only class that links to the library's ML-DSA. */
  private static final class BouncyCastle extends MlDsa {
    private final MLDSAParameters parameters;

    /** Has the abstract type, so that the JVM links this class only when it is called. */
    static MlDsa create(Algorithm algorithm) {
      return new BouncyCastle(algorithm);
    }

    private BouncyCastle(Algorithm algorithm) {
      parameters =
          algorithm == Algorithm.ML_DSA_65 ? MLDSAParameters.ml_dsa_65 : MLDSAParameters.ml_dsa_87;
    }

    @Override
    byte[] publicKey(byte[] seed) {
      return new MLDSAPrivateKeyParameters(parameters, seed).getPublicKey();
    }

    @Override
    byte[] sign(byte[] seed, byte[] mu) {
      MLDSASigner signer = new MLDSASigner();
      signer.init(true, new MLDSAPrivateKeyParameters(parameters, seed));
      try {
        return signer.generateMuSignature(mu);
      } catch (CryptoException e) {
        throw new IllegalStateException("ML-DSA could not sign", e);
      }
    }

    @Override
    boolean verifies(byte[] publicKey, byte[] message, byte[] signature) {
      MLDSASigner verifier = new MLDSASigner();
      verifier.init(false, new MLDSAPublicKeyParameters(parameters, publicKey));
      verifier.update(message, 0, message.length);
      return verifier.verifySignature(signature);
    }

    @Override
    java.security.PublicKey javaKey(byte[] publicKey) {
      return new BCMLDSAPublicKey(new MLDSAPublicKeyParameters(parameters, publicKey));
    }
  }
}
