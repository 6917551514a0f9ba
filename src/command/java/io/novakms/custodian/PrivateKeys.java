package io.novakms.custodian;

import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.Hpke;
import io.novakms.crypto.HybridKeyPair;
import io.novakms.crypto.InsecureSecretAccess;
import io.novakms.crypto.P384;
import io.novakms.crypto.P384KeyPair;
import java.io.IOException;
import java.util.Arrays;
import java.util.Optional;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.ASN1OctetString;
import org.bouncycastle.asn1.ASN1Sequence;
import org.bouncycastle.asn1.DEROctetString;
import org.bouncycastle.asn1.DERSequence;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;

/**
 * A custodian's private keys, and their form in PKCS#8.
 *
 * <p>A former key is an ordinary P-384 key. With a hybrid key, the algorithm is {@link #HYBRID},
 * and the private key is a sequence of HPKE's seed and the P-384 key's PrivateKeyInfo. Both are in
 * one structure so that no tool can convert a file and silently drop one of them.
 *
 * @param envelope the key of envelopes
 * @param hybrid the key that opens the share; empty for a former key
 */
public record PrivateKeys(P384KeyPair envelope, Optional<HybridKeyPair> hybrid) {
  /** Derived from a random UUID, which needs no registration (ITU-T X.667). */
  private static final AlgorithmIdentifier HYBRID =
      new AlgorithmIdentifier(
          new ASN1ObjectIdentifier("2.25.157866242181504246362206819832190072451"));

  /** Returns a fresh former key. */
  public static PrivateKeys generate(CryptoProviders crypto) {
    return new PrivateKeys(new P384(crypto).generate(), Optional.empty());
  }

  /** Returns the envelope key with a fresh hybrid key, which does not depend on it. */
  public PrivateKeys extended(CryptoProviders crypto) {
    return new PrivateKeys(envelope, Optional.of(new Hpke(crypto).generate()));
  }

  /**
   * Reads either form.
   *
   * @throws IOException or a runtime exception of the parser, if it is neither
   */
  public static PrivateKeys of(byte[] pkcs8, CryptoProviders crypto) throws IOException {
    PrivateKeyInfo info = PrivateKeyInfo.getInstance(pkcs8);
    if (!info.getPrivateKeyAlgorithm().equals(HYBRID)) {
      return new PrivateKeys(new P384(crypto).importPkcs8(pkcs8), Optional.empty());
    }
    ASN1Sequence parts = ASN1Sequence.getInstance(info.parsePrivateKey());
    byte[] seed = ASN1OctetString.getInstance(parts.getObjectAt(0)).getOctets();
    byte[] envelope = parts.getObjectAt(1).toASN1Primitive().getEncoded();
    try {
      return new PrivateKeys(
          new P384(crypto).importPkcs8(envelope), Optional.of(new Hpke(crypto).importSeed(seed)));
    } finally {
      Arrays.fill(seed, (byte) 0);
      Arrays.fill(envelope, (byte) 0);
    }
  }

  /** Returns the custodian who holds these keys. */
  public CustodianKey custodian(CryptoProviders crypto) {
    return new CustodianKey(envelope, hybrid, crypto);
  }

  /** Returns the unencrypted PKCS#8 form, which the caller wipes. */
  byte[] pkcs8() throws IOException {
    byte[] p384 = InsecureSecretAccess.pkcs8(envelope);
    if (hybrid.isEmpty()) {
      return p384;
    }
    byte[] seed = InsecureSecretAccess.bytes(hybrid.get());
    try {
      ASN1Encodable[] parts = {new DEROctetString(seed), PrivateKeyInfo.getInstance(p384)};
      return new PrivateKeyInfo(HYBRID, new DERSequence(parts)).getEncoded();
    } finally {
      Arrays.fill(seed, (byte) 0);
      Arrays.fill(p384, (byte) 0);
    }
  }
}
