package io.novakms.wiring.server;

import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Optional;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;

/** A server certificate and its private key, as read from one version of a key store file. */
final class TlsIdentity {
  private final X509Certificate certificate;
  private final KeyManager[] keys;

  TlsIdentity(X509Certificate certificate, KeyManager[] keys) {
    this.certificate = certificate;
    this.keys = keys.clone();
  }

  /** Returns the last instant at which the certificate is valid. */
  Instant expiry() {
    return certificate.getNotAfter().toInstant();
  }

  /** Returns the code of the reason why clients reject the certificate at {@code now}, if any. */
  Optional<String> problemAt(Instant now) {
    if (now.isAfter(expiry())) {
      return Optional.of("certificate_expired");
    }
    return now.isBefore(certificate.getNotBefore().toInstant())
        ? Optional.of("certificate_not_yet_valid")
        : Optional.empty();
  }

  /** Returns a new server context that presents this identity and trusts no client certificate. */
  SSLContext newContext() throws GeneralSecurityException {
    SSLContext context = SSLContext.getInstance("TLS");
    context.init(keys, new TrustManager[0], null);
    return context;
  }

  /** Returns the subject and the validity period, for log lines. */
  @Override
  public String toString() {
    return "\"%s\" (valid from %s to %s)"
        .formatted(
            certificate.getSubjectX500Principal(),
            certificate.getNotBefore().toInstant(),
            expiry());
  }
}
