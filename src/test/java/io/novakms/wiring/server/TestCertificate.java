package io.novakms.wiring.server;

import io.novakms.devnet.CertificateAuthority;
import java.io.IOException;
import java.io.OutputStream;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Date;
import java.util.stream.Stream;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;

/** A certificate with its keys, from which tests build chains of any shape. */
record TestCertificate(String name, KeyPair keys, X509Certificate certificate) {
  static TestCertificate root(String name, Instant end) {
    KeyPair keys = newKeys();
    return new TestCertificate(name, keys, null).sign(name, keys, end);
  }

  TestCertificate issue(String subject, Instant end) {
    return sign(subject, newKeys(), end);
  }

  TestCertificate crossSign(TestCertificate other, Instant end) {
    return sign(other.name, other.keys, end);
  }

  /** Writes a key store with this key, and a chain of this certificate and {@code issuers}. */
  void writeWith(Path file, TestCertificate... issuers) {
    char[] password = CertificateAuthority.PASSWORD.toCharArray();
    X509Certificate[] chain =
        Stream.concat(Stream.of(this), Stream.of(issuers))
            .map(TestCertificate::certificate)
            .toArray(X509Certificate[]::new);
    try (OutputStream out = Files.newOutputStream(file)) {
      KeyStore store = KeyStore.getInstance("PKCS12");
      store.load(null, null);
      store.setKeyEntry(CertificateAuthority.ALIAS, keys.getPrivate(), password, chain);
      store.store(out, password);
    } catch (GeneralSecurityException | IOException e) {
      throw new IllegalStateException(e);
    }
  }

  private TestCertificate sign(String subject, KeyPair subjectKeys, Instant end) {
    try {
      var signed =
          new JcaX509v3CertificateBuilder(
                  new X500Name("CN=" + name),
                  BigInteger.ONE,
                  Date.from(Instant.now().minus(Duration.ofDays(1))),
                  Date.from(end),
                  new X500Name("CN=" + subject),
                  subjectKeys.getPublic())
              .addExtension(
                  Extension.subjectAlternativeName,
                  false,
                  new GeneralNames(new GeneralName(GeneralName.dNSName, subject.replace(' ', '-'))))
              .build(new JcaContentSignerBuilder("SHA256withECDSA").build(keys.getPrivate()));
      return new TestCertificate(
          subject, subjectKeys, new JcaX509CertificateConverter().getCertificate(signed));
    } catch (GeneralSecurityException | IOException | OperatorCreationException e) {
      throw new IllegalStateException(e);
    }
  }

  private static KeyPair newKeys() {
    try {
      KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
      generator.initialize(256);
      return generator.generateKeyPair();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }
}
