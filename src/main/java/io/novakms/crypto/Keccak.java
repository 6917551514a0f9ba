package io.novakms.crypto;

import org.bouncycastle.jcajce.provider.digest.Keccak.Digest256;

/** Keccak-256 with the padding of Ethereum, which is not that of SHA3-256. */
public final class Keccak {
  private Keccak() {}

  /**
   * The hash of {@code parts}, one behind the other.
   *
   * @return 32 bytes
   */
  public static byte[] hash(byte[]... parts) {
    Digest256 digest = new Digest256();
    for (byte[] part : parts) {
      digest.update(part);
    }
    return digest.digest();
  }
}
