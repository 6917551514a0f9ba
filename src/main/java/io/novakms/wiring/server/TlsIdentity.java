package io.novakms.wiring.server;

import io.novakms.transport.HostNames;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;

/** Server certificates and their private keys, as read from one version of a key store file. */
final class TlsIdentity {
  private static final Duration EXPIRES_SOON = Duration.ofDays(7);

  private final List<X509Certificate> servers;
  private final X509Certificate endsFirst;
  private final X509Certificate beginsLast;
  private final Instant renewal;
  private final KeyManager[] keys;

  /**
   * Creates an identity.
   *
   * @param chains for each key, the certificates that clients need, with the server's own first
   */
  TlsIdentity(List<List<X509Certificate>> chains, KeyManager[] keys) {
    List<X509Certificate> all = chains.stream().flatMap(List::stream).toList();
    this.servers = chains.stream().map(chain -> chain.get(0)).toList();
    this.endsFirst = Collections.min(all, Comparator.comparing(X509Certificate::getNotAfter));
    this.beginsLast = Collections.max(all, Comparator.comparing(X509Certificate::getNotBefore));
    this.renewal = Collections.min(all.stream().map(TlsIdentity::renewalOf).toList());
    this.keys = keys.clone();
  }

  /** ACME clients renew with a third of the lifetime left, so a quarter means that one failed. */
  private static Instant renewalOf(X509Certificate certificate) {
    Instant end = certificate.getNotAfter().toInstant();
    Duration lifetime = Duration.between(certificate.getNotBefore().toInstant(), end);
    return end.minus(Collections.min(List.of(EXPIRES_SOON, lifetime.dividedBy(4))));
  }

  /** Returns the instant after which operators are warned about the expiry. */
  Instant renewal() {
    return renewal;
  }

  /** Returns the last instant at which all certificates that clients need are valid. */
  Instant expiry() {
    return endsFirst.getNotAfter().toInstant();
  }

  /** Returns whether a server certificate names {@code host}. */
  boolean names(String host) {
    return servers.stream().anyMatch(certificate -> HostNames.matches(certificate, host));
  }

  /** Returns the code of the reason why clients reject the certificate at {@code now}, if any. */
  Optional<String> problemAt(Instant now) {
    if (now.isAfter(expiry())) {
      return Optional.of("certificate_expired");
    }
    return now.isBefore(beginsLast.getNotBefore().toInstant())
        ? Optional.of("certificate_not_yet_valid")
        : Optional.empty();
  }

  /** Returns the words for the log if the certificate is not valid at {@code now}, or ends soon. */
  Optional<String> warningAt(Instant now) {
    if (now.isAfter(expiry())) {
      return Optional.of("has expired, so this node is not ready");
    }
    if (problemAt(now).isPresent()) {
      return Optional.of("is not valid yet, so this node is not ready");
    }
    return now.isAfter(renewal) ? Optional.of("expires within seven days") : Optional.empty();
  }

  /** Returns a new server context that presents this identity and trusts no client certificate. */
  SSLContext newContext() throws GeneralSecurityException {
    SSLContext context = SSLContext.getInstance("TLS", "SunJSSE");
    context.init(keys, new TrustManager[0], null);
    return context;
  }

  /** Returns the subject, the validity period and any intermediate that limits it, for the log. */
  @Override
  public String toString() {
    boolean isOwnEnd = servers.contains(endsFirst);
    return "\"%s\" (valid from %s to %s%s)"
        .formatted(
            (isOwnEnd ? endsFirst : servers.get(0)).getSubjectX500Principal(),
            beginsLast.getNotBefore().toInstant(),
            expiry(),
            isOwnEnd
                ? ""
                : ", the end of its intermediate certificate \""
                    + endsFirst.getSubjectX500Principal()
                    + '"');
  }
}
