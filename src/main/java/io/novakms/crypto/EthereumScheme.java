package io.novakms.crypto;

import org.bouncycastle.util.Arrays;

/** secp256k1, with signatures as contracts and wallets take them: low s, v 27 or 28. */
record EthereumScheme(Secp256k1 curve) implements SigningScheme {

  @Override
  public int materialBytes() {
    return Secp256k1.SCALAR_BYTES + EXTRA_MATERIAL_BYTES;
  }

  @Override
  public byte[] privateKey(byte[] material) {
    return SigningScheme.scalar(material, WalletSignature.N);
  }

  @Override
  public byte[] publicKey(byte[] privateKey) {
    return Arrays.prepend(curve.publicKey(privateKey), (byte) 4);
  }

  @Override
  public byte[] sign(byte[] hash, byte[] privateKey) {
    WalletKey.requireHash(hash);
    return curve.sign(hash, privateKey).bytes();
  }
}
