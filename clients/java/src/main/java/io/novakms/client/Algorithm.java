package io.novakms.client;

import java.util.Locale;

/** What a signing key signs by. */
public enum Algorithm {
  /** As Ethereum does: signatures are {@code 0x}, r, s and v. */
  SECP256K1,
  /** ECDSA over SHA-256; signatures are DER in hex. */
  P256,
  /** RFC 8032; signatures are 64 bytes in hex. */
  ED25519;

  String wireName() {
    return name().toLowerCase(Locale.ROOT);
  }

  static Algorithm of(Fields name) {
    for (Algorithm algorithm : values()) {
      if (algorithm.wireName().equals(name.text())) {
        return algorithm;
      }
    }
    throw name.invalid("must be secp256k1, p256 or ed25519");
  }
}
