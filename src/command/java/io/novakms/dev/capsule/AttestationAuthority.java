package io.novakms.dev.capsule;

import io.novakms.crypto.Sha256;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.cert.CertIOException;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/**
 * Signs attestation documents as AWS does for its enclaves, with certificates of the same shape and
 * a root of its own, which only those trust who are told to. For development and tests.
 */
public final class AttestationAuthority {
  private static final String ALGORITHM = "SHA384withECDSA";
  private static final Duration LIFETIME = Duration.ofDays(3_650);

  /** {1: -35}: ES384. */
  private static final byte[] HEADER = {(byte) 0xa1, 1, 0x38, 34};

  private final List<byte[]> authorities = new ArrayList<>();
  private final byte[] certificate;
  private final KeyPair signer;

  private AttestationAuthority(Instant from, Instant to)
      throws GeneralSecurityException, OperatorCreationException {
    X500Principal root = new X500Principal("CN=devnet.nitro-enclaves");
    X500Principal region = new X500Principal("CN=region.devnet.nitro-enclaves");
    X500Principal instance = new X500Principal("CN=instance.region.devnet.nitro-enclaves");
    KeyPair rootKeys = newKeys();
    KeyPair regionKeys = newKeys();
    KeyPair instanceKeys = newKeys();
    this.signer = newKeys();
    Period period = new Period(from, to);
    authorities.add(period.authority(root, rootKeys, root, rootKeys, 2));
    authorities.add(period.authority(root, rootKeys, region, regionKeys, 1));
    authorities.add(period.authority(region, regionKeys, instance, instanceKeys, 0));
    this.certificate =
        period.certificate(
            instance,
            instanceKeys,
            new X500Principal("CN=enclave.instance.region.devnet.nitro-enclaves"),
            signer,
            new BasicConstraints(false),
            KeyUsage.digitalSignature);
  }

  /** One whose certificates are valid for ten years. */
  public static AttestationAuthority create() {
    Instant now = Instant.now();
    return create(now.minus(Duration.ofDays(1)), now.plus(LIFETIME));
  }

  /** One whose certificates are valid from {@code from} to {@code to}. */
  public static AttestationAuthority create(Instant from, Instant to) {
    try {
      return new AttestationAuthority(from, to);
    } catch (GeneralSecurityException | OperatorCreationException e) {
      throw new IllegalStateException("this JDK cannot make certificates", e);
    }
  }

  /** The SHA-256 of its root's certificate, in hex: whoever accepts that trusts its documents. */
  public String root() {
    return Sha256.hexOf(authorities.get(0));
  }

  /**
   * A signed document with these {@code fields}; {@code certificate} and {@code cabundle} are added
   * where they are missing.
   */
  public byte[] document(Map<String, ?> fields) {
    Map<String, Object> all = new LinkedHashMap<>();
    all.put("certificate", certificate);
    all.put("cabundle", authorities);
    all.putAll(fields);
    return sign(Cbor.encode(all));
  }

  /** {@code payload}, signed: COSE_Sign1 (RFC 9052). */
  public byte[] sign(byte[] payload) {
    try {
      Signature signature = Signature.getInstance("SHA384withECDSAinP1363Format");
      signature.initSign(signer.getPrivate());
      signature.update(Cbor.encode(List.of("Signature1", HEADER, new byte[0], payload)));
      return Cbor.encode(List.of(HEADER, Map.of(), payload, signature.sign()));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("this JDK cannot sign on P-384", e);
    }
  }

  private static KeyPair newKeys() throws GeneralSecurityException {
    KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
    generator.initialize(new ECGenParameterSpec("secp384r1"));
    return generator.generateKeyPair();
  }

  /** When certificates are valid. */
  private record Period(Instant from, Instant to) {
    byte[] authority(
        X500Principal issuer, KeyPair issuerKeys, X500Principal subject, KeyPair keys, int below)
        throws GeneralSecurityException, OperatorCreationException {
      return certificate(
          issuer, issuerKeys, subject, keys, new BasicConstraints(below), KeyUsage.keyCertSign);
    }

    byte[] certificate(
        X500Principal issuer,
        KeyPair issuerKeys,
        X500Principal subject,
        KeyPair keys,
        BasicConstraints constraints,
        int usage)
        throws GeneralSecurityException, OperatorCreationException {
      X509v3CertificateBuilder builder =
          new JcaX509v3CertificateBuilder(
              issuer,
              new BigInteger(127, new SecureRandom()),
              Date.from(from),
              Date.from(to),
              subject,
              keys.getPublic());
      try {
        builder.addExtension(Extension.basicConstraints, true, constraints);
        builder.addExtension(Extension.keyUsage, true, new KeyUsage(usage));
      } catch (CertIOException e) {
        throw new GeneralSecurityException(e);
      }
      X509Certificate made =
          new JcaX509CertificateConverter()
              .getCertificate(
                  builder.build(
                      new JcaContentSignerBuilder(ALGORITHM).build(issuerKeys.getPrivate())));
      return made.getEncoded();
    }
  }
}
