package io.novakms.crypto;

import static org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers.certBag;
import static org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers.data;
import static org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers.pkcs8ShroudedKeyBag;
import static org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers.pkcs_9_at_friendlyName;
import static org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers.pkcs_9_at_localKeyId;
import static org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers.secretBag;
import static org.bouncycastle.asn1.pkcs.PKCSObjectIdentifiers.x509Certificate;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.PrivateKey;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.bouncycastle.asn1.ASN1BMPString;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.ASN1Encoding;
import org.bouncycastle.asn1.ASN1Integer;
import org.bouncycastle.asn1.ASN1OctetString;
import org.bouncycastle.asn1.ASN1Sequence;
import org.bouncycastle.asn1.ASN1Set;
import org.bouncycastle.asn1.ASN1TaggedObject;
import org.bouncycastle.asn1.DERBMPString;
import org.bouncycastle.asn1.DEROctetString;
import org.bouncycastle.asn1.DERSequence;
import org.bouncycastle.asn1.DERSet;
import org.bouncycastle.asn1.DERTaggedObject;
import org.bouncycastle.asn1.nist.NISTObjectIdentifiers;
import org.bouncycastle.asn1.pkcs.Attribute;
import org.bouncycastle.asn1.pkcs.CertBag;
import org.bouncycastle.asn1.pkcs.ContentInfo;
import org.bouncycastle.asn1.pkcs.EncryptedPrivateKeyInfo;
import org.bouncycastle.asn1.pkcs.Pfx;
import org.bouncycastle.asn1.pkcs.SafeBag;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;

/**
 * Writes PKCS#12 files (RFC 7292), and reads those with secret keys, in the layout of the JDK's key
 * store. That key store can't be used for this: it derives its encryption keys with the JVM's first
 * provider, and Bouncy Castle encodes the password differently. Bouncy Castle's own key store
 * rejects the JDK's secret keys.
 */
public final class Pkcs12Format {
  /** The position of the key's bytes in PKCS#8 (RFC 5958, section 2). */
  private static final int KEY_FIELD = 2;

  private Pkcs12Format() {}

  /** Returns a file with secret keys by alias. */
  public static byte[] ofSecretKeys(Map<String, byte[]> keys, char[] password) throws IOException {
    Pkcs12Encryption encryption = new Pkcs12Encryption(password);
    List<SafeBag> bags = new ArrayList<>();
    for (Map.Entry<String, byte[]> key : keys.entrySet()) {
      byte[] encrypted = der(encryption.encrypt(pkcs8(key.getValue())));
      ASN1Encodable value =
          sequence(pkcs8ShroudedKeyBag, new DERTaggedObject(0, new DEROctetString(encrypted)));
      bags.add(new SafeBag(secretBag, value, attributes(key.getKey())));
    }
    return file(bags, encryption);
  }

  /**
   * Returns a file with one private key. The certificates are public, and are not encrypted.
   *
   * @param chain the key's own certificate first
   */
  public static byte[] ofPrivateKey(
      String alias, PrivateKey key, List<X509Certificate> chain, char[] password)
      throws IOException, CertificateEncodingException {
    Pkcs12Encryption encryption = new Pkcs12Encryption(password);
    List<SafeBag> bags = new ArrayList<>();
    bags.add(
        new SafeBag(pkcs8ShroudedKeyBag, encryption.encrypt(key.getEncoded()), attributes(alias)));
    for (X509Certificate certificate : chain) {
      CertBag value = new CertBag(x509Certificate, new DEROctetString(certificate.getEncoded()));
      bags.add(new SafeBag(certBag, value, bags.size() == 1 ? attributes(alias) : null));
    }
    return file(bags, encryption);
  }

  /**
   * Returns the secret keys in {@code file} by their aliases in lower case. The caller wipes them.
   *
   * @return empty if the file has any other content, algorithm or password, or is damaged. {@link
   *     KeyStores#read} can then open it, or tell why not
   */
  public static Optional<Map<String, byte[]>> secretKeys(byte[] file, char[] password) {
    Pkcs12Encryption encryption = new Pkcs12Encryption(password);
    Map<String, byte[]> keys = new TreeMap<>();
    try {
      Pfx pfx = Pfx.getInstance(file);
      byte[] content = content(pfx.getAuthSafe());
      encryption.verify(content, pfx.getMacData());
      for (ASN1Encodable part : ASN1Sequence.getInstance(content)) {
        for (ASN1Encodable entry :
            ASN1Sequence.getInstance(content(ContentInfo.getInstance(part)))) {
          SafeBag bag = SafeBag.getInstance(entry);
          keys.put(alias(bag), secretKey(bag, encryption));
        }
      }
      return Optional.of(keys);
    } catch (IOException | RuntimeException e) {
      // Bouncy Castle's parsers report an unexpected structure with all kinds of exceptions.
      keys.values().forEach(key -> Arrays.fill(key, (byte) 0));
      return Optional.empty();
    }
  }

  private static byte[] secretKey(SafeBag bag, Pkcs12Encryption encryption) throws IOException {
    if (!bag.getBagId().equals(secretBag)) {
      throw new IOException("the entry is not a secret key");
    }
    ASN1Encodable tagged = ASN1Sequence.getInstance(bag.getBagValue()).getObjectAt(1);
    EncryptedPrivateKeyInfo encrypted =
        EncryptedPrivateKeyInfo.getInstance(
            octets(ASN1TaggedObject.getInstance(tagged).getExplicitBaseObject()));
    for (byte[] password : encryption.passwordEncodings()) {
      try {
        return Wipe.after(
            Pkcs12Encryption.decrypt(encrypted, password),
            pkcs8 -> octets(ASN1Sequence.getInstance(pkcs8).getObjectAt(KEY_FIELD)));
      } catch (IOException | RuntimeException e) {
        // The key may have been encrypted under the next encoding.
      }
    }
    throw new IOException("the key can't be decrypted");
  }

  /** PKCS#8 requires an algorithm, on which the key's bytes do not depend. */
  private static byte[] pkcs8(byte[] key) throws IOException {
    // The encoder gets zeros instead of the key, because its buffers can't be wiped.
    byte[] encoded =
        der(
            sequence(
                new ASN1Integer(0),
                new AlgorithmIdentifier(NISTObjectIdentifiers.aes),
                new DEROctetString(new byte[key.length])));
    System.arraycopy(key, 0, encoded, encoded.length - key.length, key.length);
    return encoded;
  }

  private static String alias(SafeBag bag) throws IOException {
    for (ASN1Encodable entry : bag.getBagAttributes()) {
      Attribute attribute = Attribute.getInstance(entry);
      if (attribute.getAttrType().equals(pkcs_9_at_friendlyName)) {
        String name = ASN1BMPString.getInstance(attribute.getAttributeValues()[0]).getString();
        return name.toLowerCase(Locale.ROOT);
      }
    }
    throw new IOException("the entry has no alias");
  }

  /** The id joins a private key to its certificate, and need only be unique within the file. */
  private static ASN1Set attributes(String alias) {
    ASN1Encodable id = new DEROctetString(alias.getBytes(StandardCharsets.UTF_8));
    return new DERSet(
        new ASN1Encodable[] {
          new Attribute(pkcs_9_at_friendlyName, new DERSet(new DERBMPString(alias))),
          new Attribute(pkcs_9_at_localKeyId, new DERSet(id))
        });
  }

  private static byte[] file(List<SafeBag> bags, Pkcs12Encryption encryption) throws IOException {
    byte[] entries = der(sequence(bags.toArray(ASN1Encodable[]::new)));
    byte[] content = der(sequence(new ContentInfo(data, new DEROctetString(entries))));
    return der(
        new Pfx(
            new ContentInfo(data, new DEROctetString(content)), encryption.authenticate(content)));
  }

  private static byte[] content(ContentInfo info) throws IOException {
    if (!info.getContentType().equals(data)) {
      throw new IOException("the content is encrypted as a whole");
    }
    return octets(info.getContent());
  }

  private static byte[] octets(ASN1Encodable value) {
    return ASN1OctetString.getInstance(value).getOctets();
  }

  private static ASN1Encodable sequence(ASN1Encodable... fields) {
    return new DERSequence(fields);
  }

  private static byte[] der(ASN1Encodable value) throws IOException {
    return value.toASN1Primitive().getEncoded(ASN1Encoding.DER);
  }
}
