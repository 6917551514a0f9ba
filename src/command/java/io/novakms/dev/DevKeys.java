package io.novakms.dev;

import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.Hkdf;
import io.novakms.crypto.MasterSecret;
import io.novakms.crypto.P384;
import io.novakms.crypto.WalletKey;
import io.novakms.tee.TeeKeys;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import javax.crypto.SecretKey;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.sec.ECPrivateKey;
import org.bouncycastle.asn1.sec.SECObjectIdentifiers;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.asn1.x9.X9ObjectIdentifiers;

/**
 * Derives all keys of a development cluster from its seed with HKDF-SHA256. Users' tests contain
 * the results, so the salt and the labels must never change.
 */
final class DevKeys {
  private static final int P384_BITS = 384;

  private final CryptoProviders crypto = CryptoProviders.available();
  private final Hkdf hkdf = new Hkdf(crypto);
  private final SecretKey root;

  DevKeys(String seed) {
    this.root = hkdf.extract(utf8("nova-kms dev"), utf8(seed));
  }

  /** A longer HKDF output extends a shorter one, as a rotation extends the secret. */
  byte[] masterSecret(int generations) {
    return hkdf.expand(root, utf8("master-secret"), generations * MasterSecret.BYTES);
  }

  WalletKey owner() {
    return wallet("owner");
  }

  /** Returns the keys of the instance called {@code name}. */
  TeeKeys instance(String name) {
    // A scalar of this length is out of range with a probability below 2^-190.
    byte[] scalar = hkdf.expand(root, utf8(name + "/envelope"), P384_BITS / Byte.SIZE);
    AlgorithmIdentifier curve =
        new AlgorithmIdentifier(X9ObjectIdentifiers.id_ecPublicKey, SECObjectIdentifiers.secp384r1);
    try {
      byte[] pkcs8 =
          new PrivateKeyInfo(curve, new ECPrivateKey(P384_BITS, new BigInteger(1, scalar)))
              .getEncoded();
      return new TeeKeys(wallet(name), new P384(crypto).importPkcs8(pkcs8));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private WalletKey wallet(String name) {
    return WalletKey.of(hkdf.expand(root, utf8(name + "/wallet"), WalletKey.BYTES), crypto);
  }

  private static byte[] utf8(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }
}
