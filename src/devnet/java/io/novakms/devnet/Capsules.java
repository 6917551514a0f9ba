package io.novakms.devnet;

import io.novakms.dev.capsule.AttestationAuthority;
import io.novakms.dev.capsule.CapsuleEmulator;
import io.novakms.dev.capsule.CapsuleIdentity;
import io.novakms.dev.capsule.EnclaveImage;
import io.novakms.dev.capsule.ListenAddress;
import io.novakms.model.Hex;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyPairGenerator;
import java.security.SecureRandom;
import java.security.spec.ECGenParameterSpec;
import org.web3j.crypto.Credentials;
import org.web3j.crypto.Keys;

/** Creates emulated enclaves and their keys. */
public final class Capsules {
  private Capsules() {}

  /** Returns new keys. */
  public static CapsuleIdentity newIdentity() {
    try {
      KeyPairGenerator generator = KeyPairGenerator.getInstance("EC", "SunEC");
      generator.initialize(new ECGenParameterSpec("secp384r1"));
      return new CapsuleIdentity(
          Credentials.create(Keys.createEcKeyPair(new SecureRandom())),
          generator.generateKeyPair());
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this JDK can't create the keys of an enclave", e);
    }
  }

  /** Returns the P-384 private key as PKCS#8 in hex. */
  public static String privateKey(CapsuleIdentity identity) {
    return Hex.encode(identity.teeKeys().getPrivate().getEncoded());
  }

  /** Starts a Capsule API on a free port, with attestation documents that nobody trusts. */
  public static CapsuleEmulator start(CapsuleIdentity identity) throws IOException {
    return start(identity, AttestationAuthority.create(), EnclaveImage.named("devnet"));
  }

  /** Starts a Capsule API on a free port, for which {@code authority} attests {@code image}. */
  public static CapsuleEmulator start(
      CapsuleIdentity identity, AttestationAuthority authority, EnclaveImage image)
      throws IOException {
    return new CapsuleEmulator(identity, ListenAddress.LOOPBACK, 0, authority, image);
  }
}
