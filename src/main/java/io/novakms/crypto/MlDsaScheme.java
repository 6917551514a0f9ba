package io.novakms.crypto;

import org.bouncycastle.crypto.CryptoException;
import org.bouncycastle.crypto.params.MLDSAParameters;
import org.bouncycastle.crypto.params.MLDSAPrivateKeyParameters;
import org.bouncycastle.crypto.signers.MLDSASigner;

/**
 * Pure ML-DSA with an empty context, in its deterministic variant (FIPS 204, section 3.4). A
 * private key is the seed of key generation. The expanded key is wiped after each use.
 */
record MlDsaScheme(MLDSAParameters parameters) implements SigningScheme {
  /** The length of mu, the hash of a public key and a message (FIPS 204, algorithm 7). */
  static final int MU_BYTES = 64;

  private static final int SEED_BYTES = 32;

  @Override
  public int materialBytes() {
    return SEED_BYTES;
  }

  @Override
  public byte[] publicKey(byte[] seed) {
    MLDSAPrivateKeyParameters key = expand(seed);
    try {
      return key.getPublicKey();
    } finally {
      key.destroy();
    }
  }

  @Override
  public byte[] sign(byte[] message, byte[] seed) {
    return withSigner(
        seed,
        signer -> {
          signer.update(message, 0, message.length);
          return signer.generateSignature();
        });
  }

  @Override
  public byte[] signDigest(byte[] mu, byte[] seed) {
    SigningScheme.requireDigest(mu, MU_BYTES);
    return withSigner(seed, signer -> signer.generateMuSignature(mu));
  }

  private byte[] withSigner(byte[] seed, Signing signing) {
    MLDSAPrivateKeyParameters key = expand(seed);
    try {
      // Without a source of randomness, the signer uses the deterministic variant.
      MLDSASigner signer = new MLDSASigner();
      signer.init(true, key);
      return signing.with(signer);
    } catch (CryptoException e) {
      throw new IllegalStateException("ML-DSA could not sign", e);
    } finally {
      key.destroy();
    }
  }

  /** Passes a copy, so that destroying the result can't wipe the caller's seed. */
  private MLDSAPrivateKeyParameters expand(byte[] seed) {
    return new MLDSAPrivateKeyParameters(parameters, seed.clone());
  }

  private interface Signing {
    byte[] with(MLDSASigner signer) throws CryptoException;
  }
}
