package io.novakms.transport;

import io.novakms.config.Pem;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;

/**
 * Certificates as people save them: in PEM (RFC 7468) with whatever is around the blocks, be it a
 * byte order mark, comments, or no line end between two files that were joined; and in what else
 * Java reads, DER and PKCS#7.
 */
final class CertificateFile {
  private static final Set<String> LABELS =
      Set.of("CERTIFICATE", "X509 CERTIFICATE", "TRUSTED CERTIFICATE");

  private CertificateFile() {}

  /**
   * Every certificate in {@code file}, of which there is at least one.
   *
   * @throws IllegalArgumentException where it can't be read, holds none, or one is damaged
   */
  static Collection<X509Certificate> read(Path file) {
    List<X509Certificate> found = new ArrayList<>();
    try {
      byte[] bytes = Files.readAllBytes(file);
      CertificateFactory factory = CertificateFactory.getInstance("X.509", "SUN");
      for (Pem block : Pem.blocks(bytes)) {
        if (LABELS.contains(block.label())) {
          found.add(
              (X509Certificate) factory.generateCertificate(new ByteArrayInputStream(block.der())));
        }
      }
      if (found.isEmpty()) {
        for (Certificate other : factory.generateCertificates(new ByteArrayInputStream(bytes))) {
          found.add((X509Certificate) other);
        }
      }
    } catch (IOException | GeneralSecurityException | IllegalArgumentException e) {
      throw new IllegalArgumentException(
          "KMS_CA_FILE: " + file + " can't be read as certificates in PEM", e);
    }
    if (found.isEmpty()) {
      throw new IllegalArgumentException("KMS_CA_FILE: " + file + " holds no certificate");
    }
    return found;
  }
}
