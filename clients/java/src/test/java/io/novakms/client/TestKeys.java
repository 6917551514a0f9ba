package io.novakms.client;

import java.security.GeneralSecurityException;
import java.security.KeyPairGenerator;
import java.security.SecureRandom;
import java.security.spec.ECGenParameterSpec;

/** Keys of instances and nodes that live as long as a test. */
final class TestKeys {
  private TestKeys() {}

  static InstanceKeys random() {
    byte[] wallet = new byte[31];
    new SecureRandom().nextBytes(wallet);
    try {
      KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
      generator.initialize(new ECGenParameterSpec("secp384r1"));
      byte[] pkcs8 = generator.generateKeyPair().getPrivate().getEncoded();
      return InstanceKeys.of(Hex.encode(wallet), Hex.encode(pkcs8));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }
}
