package io.novakms.signing;

import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.WalletKey;
import io.novakms.model.Hex;

/** Signatures by keys that published vectors name. */
final class Signatures {
  private Signatures() {}

  /** r, s and v, 27 or 28, of {@code hash} by the private {@code key} in hex. */
  static byte[] of(byte[] hash, String key) {
    return WalletKey.of(Hex.decode(key), CryptoProviders.available()).sign(hash).bytes();
  }
}
