package io.novakms.dev.capsule;

import io.novakms.attestation.Cbor;
import io.novakms.crypto.Sha256;
import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.KeyUsage;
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

  private final List<byte[]> authorities;
  private final byte[] certificate;
  private final KeyPair signer;

  private AttestationAuthority(Instant from, Instant to)
      throws GeneralSecurityException, IOException, OperatorCreationException {
    Holder root = Holder.named("devnet");
    Holder region = Holder.named("region.devnet");
    Holder instance = Holder.named("instance.region.devnet");
    Holder enclave = Holder.named("enclave.instance.region.devnet");
    this.signer = enclave.keys();
    this.authorities =
        List.of(
            root.certify(root, new BasicConstraints(2), from, to),
            root.certify(region, new BasicConstraints(1), from, to),
            region.certify(instance, new BasicConstraints(0), from, to));
    this.certificate = instance.certify(enclave, new BasicConstraints(false), from, to);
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
    } catch (GeneralSecurityException | IOException | OperatorCreationException e) {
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

  /** A name in the chain of certificates, with its keys. */
  private record Holder(X500Principal name, KeyPair keys) {
    static Holder named(String name) throws GeneralSecurityException {
      KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
      generator.initialize(new ECGenParameterSpec("secp384r1"));
      return new Holder(
          new X500Principal("CN=" + name + ".nitro-enclaves"), generator.generateKeyPair());
    }

    /** Returns a certificate for {@code subject}, in DER. */
    byte[] certify(Holder subject, BasicConstraints constraints, Instant from, Instant to)
        throws IOException, OperatorCreationException {
      int usage = constraints.isCA() ? KeyUsage.keyCertSign : KeyUsage.digitalSignature;
      BigInteger serial = new BigInteger(127, new SecureRandom());
      return new JcaX509v3CertificateBuilder(
              name, serial, Date.from(from), Date.from(to), subject.name, subject.keys.getPublic())
          .addExtension(Extension.basicConstraints, true, constraints)
          .addExtension(Extension.keyUsage, true, new KeyUsage(usage))
          .build(new JcaContentSignerBuilder(ALGORITHM).build(keys.getPrivate()))
          .getEncoded();
    }
  }
}
