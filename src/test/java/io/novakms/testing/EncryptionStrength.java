package io.novakms.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1OctetString;
import org.bouncycastle.asn1.ASN1Sequence;
import org.bouncycastle.asn1.ASN1TaggedObject;
import org.bouncycastle.asn1.nist.NISTObjectIdentifiers;
import org.bouncycastle.asn1.pkcs.ContentInfo;
import org.bouncycastle.asn1.pkcs.EncryptedPrivateKeyInfo;
import org.bouncycastle.asn1.pkcs.MacData;
import org.bouncycastle.asn1.pkcs.PBES2Parameters;
import org.bouncycastle.asn1.pkcs.PBKDF2Params;
import org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers;
import org.bouncycastle.asn1.pkcs.Pfx;
import org.bouncycastle.asn1.pkcs.SafeBag;

/**
 * Checks encrypted files against the table in {@code docs/design/security.md}. An instance
 * remembers the salts, IVs and keys that it has seen, so give it at least two files of a kind.
 */
public final class EncryptionStrength {
  private static final int KEY_STORE_ITERATIONS = 10_000;

  private final List<byte[]> seen = new ArrayList<>(List.of(new byte[64]));

  /**
   * Asserts that {@code value} differs from zeros and from each earlier value in more than half of
   * its bytes. Two random values of twelve bytes fail this less than once in 10^11 times.
   */
  public void assertFresh(byte[] value, int minBytes) {
    assertThat(value).hasSizeGreaterThanOrEqualTo(minBytes);
    for (byte[] earlier : seen) {
      int length = Math.min(value.length, earlier.length);
      assertThat(IntStream.range(0, length).filter(i -> value[i] == earlier[i]).count())
          .as("bytes that are zero, or the same as in an earlier random value")
          .isLessThan(length / 2);
    }
    seen.add(value);
  }

  /** Asserts PBKDF2-HMAC-SHA256 and AES-256-CBC, with a fresh salt and IV. */
  public void assertStrongKey(EncryptedPrivateKeyInfo key, int minIterations) {
    PBES2Parameters scheme =
        PBES2Parameters.getInstance(key.getEncryptionAlgorithm().getParameters());
    PBKDF2Params derivation =
        PBKDF2Params.getInstance(scheme.getKeyDerivationFunc().getParameters());
    assertThat(derivation.getPrf().getAlgorithm())
        .isEqualTo(PKCSObjectIdentifiers.id_hmacWithSHA256);
    assertThat(derivation.getIterationCount().intValue()).isGreaterThanOrEqualTo(minIterations);
    assertThat(scheme.getEncryptionScheme().getAlgorithm())
        .isEqualTo(NISTObjectIdentifiers.id_aes256_CBC);
    assertFresh(derivation.getSalt(), 16);
    assertFresh(octets(scheme.getEncryptionScheme().getParameters()), 16);
  }

  /**
   * Checks each key of a PKCS#12 file, and its MAC, against which a password can be guessed too.
   * The JDK must decrypt the keys, which proves that the stated parameters were really used.
   */
  public void assertStrongKeyStore(Path file, String password)
      throws IOException, GeneralSecurityException {
    Pfx pfx = Pfx.getInstance(Files.readAllBytes(file));
    MacData mac = pfx.getMacData();
    assertThat(mac.getMac().getAlgorithmId().getAlgorithm())
        .isEqualTo(NISTObjectIdentifiers.id_sha256);
    assertThat(mac.getIterationCount().intValue()).isGreaterThanOrEqualTo(KEY_STORE_ITERATIONS);
    assertFresh(mac.getSalt(), 16);
    List<EncryptedPrivateKeyInfo> keys = keysOf(pfx);
    keys.forEach(key -> assertStrongKey(key, KEY_STORE_ITERATIONS));

    KeyStore store = KeyStore.getInstance(file.toFile(), password.toCharArray());
    assertThat(keys).isNotEmpty().hasSize(store.size());
    for (String alias : Collections.list(store.aliases())) {
      assertThat(store.getKey(alias, password.toCharArray())).isNotNull();
    }
  }

  /** Throws if an entry is neither a certificate nor an encrypted key. */
  private static List<EncryptedPrivateKeyInfo> keysOf(Pfx pfx) {
    List<EncryptedPrivateKeyInfo> keys = new ArrayList<>();
    for (ASN1Encodable part : contents(pfx.getAuthSafe())) {
      for (ASN1Encodable entry : contents(part)) {
        SafeBag bag = SafeBag.getInstance(entry);
        if (bag.getBagId().equals(PKCSObjectIdentifiers.secretBag)) {
          ASN1Encodable tagged = ASN1Sequence.getInstance(bag.getBagValue()).getObjectAt(1);
          keys.add(
              EncryptedPrivateKeyInfo.getInstance(
                  octets(ASN1TaggedObject.getInstance(tagged).getExplicitBaseObject())));
        } else if (!bag.getBagId().equals(PKCSObjectIdentifiers.certBag)) {
          keys.add(EncryptedPrivateKeyInfo.getInstance(bag.getBagValue()));
        }
      }
    }
    return keys;
  }

  private static ASN1Sequence contents(ASN1Encodable info) {
    return ASN1Sequence.getInstance(octets(ContentInfo.getInstance(info).getContent()));
  }

  private static byte[] octets(ASN1Encodable value) {
    return ASN1OctetString.getInstance(value).getOctets();
  }
}
