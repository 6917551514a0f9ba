package io.novakms.crypto;

import org.bouncycastle.math.ec.rfc8032.Ed25519;

/** Ed25519 by Bouncy Castle. A private key is the seed of RFC 8032, section 5.1.5. */
final class Ed25519Scheme implements SigningScheme {
  @Override
  public int materialBytes() {
    return Ed25519.SECRET_KEY_SIZE;
  }

  @Override
  public byte[] publicKey(byte[] seed) {
    byte[] encoded = new byte[Ed25519.PUBLIC_KEY_SIZE];
    Ed25519.generatePublicKey(seed, 0, encoded, 0);
    return encoded;
  }

  @Override
  public byte[] sign(byte[] message, byte[] seed) {
    byte[] signature = new byte[Ed25519.SIGNATURE_SIZE];
    Ed25519.sign(seed, 0, message, 0, message.length, signature, 0);
    return signature;
  }
}
