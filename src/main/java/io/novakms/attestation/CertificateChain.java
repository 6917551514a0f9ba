package io.novakms.attestation;

import io.novakms.crypto.Sha256;
import java.io.ByteArrayInputStream;
import java.security.GeneralSecurityException;
import java.security.PublicKey;
import java.security.cert.CertPathValidator;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.PKIXParameters;
import java.security.cert.TrustAnchor;
import java.security.cert.X509CertSelector;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Date;
import java.util.List;
import java.util.Set;

/** The certificates of one document, from the key that signed it up to the root. */
final class CertificateChain {
  private static final int END_ENTITY = -2;

  private final X509Certificate root;

  /** From the leaf to the one below the root, as the JDK wants them. */
  private final List<X509Certificate> path = new ArrayList<>();

  /**
   * Reads certificates in DER; nothing is verified yet.
   *
   * @param authorities those above the leaf, the root first
   */
  CertificateChain(byte[] leaf, List<byte[]> authorities) throws AttestationException {
    try {
      CertificateFactory x509 = CertificateFactory.getInstance("X.509", "SUN");
      this.root = certificate(x509, authorities.get(0));
      path.add(certificate(x509, leaf));
      for (int i = authorities.size() - 1; i > 0; i--) {
        path.add(certificate(x509, authorities.get(i)));
      }
    } catch (GeneralSecurityException e) {
      throw new AttestationException(
          "the certificates of the attestation document can't be read", e);
    }
  }

  /** The key that signed the document; worth nothing before {@link #verify}. */
  PublicKey key() {
    return path.get(0).getPublicKey();
  }

  /**
   * Checks that the root is accepted, and that each certificate vouched for the next at a time.
   *
   * @param accepted the SHA-256 of the accepted root, in lower-case hex
   * @param at when the document was made
   */
  void verify(String accepted, Instant at) throws AttestationException {
    try {
      String hash = Sha256.hexOf(root.getEncoded());
      if (!accepted.equals(hash)) {
        throw new AttestationException(
            "the attestation document does not come from an AWS Nitro enclave: the SHA-256 "
                + "of its root certificate is "
                + hash);
      }
      root.checkValidity(Date.from(at));
      CertPathValidator.getInstance("PKIX", "SUN")
          .validate(
              CertificateFactory.getInstance("X.509", "SUN").generateCertPath(path), rules(at));
    } catch (GeneralSecurityException e) {
      throw new AttestationException(
          "the certificates of the attestation document don't lead to its root, or were not valid "
              + "when it was made: "
              + at,
          e);
    }
  }

  private PKIXParameters rules(Instant at) throws GeneralSecurityException {
    X509CertSelector leaf = new X509CertSelector();
    leaf.setBasicConstraints(END_ENTITY);
    leaf.setKeyUsage(new boolean[] {true}); // digitalSignature
    PKIXParameters rules = new PKIXParameters(Set.of(new TrustAnchor(root, null)));
    rules.setTargetCertConstraints(leaf);
    rules.setDate(Date.from(at));
    // A leaf lives for three hours; and an enclave's way out may lead to no list of revoked ones.
    rules.setRevocationEnabled(false);
    return rules;
  }

  private static X509Certificate certificate(CertificateFactory x509, byte[] der)
      throws CertificateException {
    return (X509Certificate) x509.generateCertificate(new ByteArrayInputStream(der));
  }
}
