package io.novakms.cli.keys;

import io.novakms.config.Pem;
import io.novakms.crypto.P384;
import io.novakms.model.Hex;
import io.novakms.proof.AppKeyStatement;

/** Writes a signing key as OpenSSL and JWT libraries read it. */
final class PublicKeyPem {
  private PublicKeyPem() {}

  /** Returns the SubjectPublicKeyInfo of RFC 5480, 8410 or 9881, which is fixed up to the key. */
  static String of(AppKeyStatement key) {
    String prefix =
        switch (key.algorithm()) {
          case SECP256K1 -> "3056301006072a8648ce3d020106052b8104000a034200";
          case P256 -> "3059301306072a8648ce3d020106082a8648ce3d030107034200";
          case P384 -> "3076301006072a8648ce3d020106052b81040022036200";
          case ED25519 -> "302a300506032b6570032100";
          case ML_DSA_65 -> "308207b2300b0609608648016503040312038207a100";
          case ML_DSA_87 -> "30820a32300b060960864801650304031303820a2100";
        };
    return new Pem("PUBLIC KEY", Hex.decode(prefix + key.publicKey())).text();
  }
}
