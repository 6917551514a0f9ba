package io.novakms.wiring.server;

import io.novakms.diagnostics.LogContext;
import io.novakms.node.CertificateStatus;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.InetSocketAddress;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import javax.net.ssl.KeyManager;

/**
 * Monitors the certificate of a listener whose key store the node can't find, by connecting to it.
 * Each change is logged once. Not thread-safe.
 */
final class ServedCertificate {
  private static final System.Logger LOG = LogContext.logger("io.novakms.config");
  private static final Duration INTERVAL = Duration.ofSeconds(10);

  /** A server that is starting or overloaded may miss some handshakes. */
  private static final int MAX_FAILURES = 6;

  private final Supplier<List<X509Certificate>> authorities;
  private Optional<TlsIdentity> served = Optional.empty();
  private Instant probedAt = Instant.EPOCH;
  private int failures;
  private String logged = "";

  /** Creates a monitor for a node that trusts {@code authorities}. */
  ServedCertificate(Supplier<List<X509Certificate>> authorities) {
    this.authorities = authorities;
  }

  /** Returns the state of the certificate at {@code listener}, which it reads every ten seconds. */
  CertificateStatus check(InetSocketAddress listener, Instant now) {
    if (Duration.between(probedAt, now).abs().compareTo(INTERVAL) >= 0) {
      probedAt = now;
      probe(listener, now);
    }
    return new CertificateStatus(
        served.map(TlsIdentity::expiry),
        served.map(TlsIdentity::renewal),
        served.flatMap(known -> known.problemAt(now)),
        false,
        served.isEmpty());
  }

  private void probe(InetSocketAddress listener, Instant now) {
    try {
      List<X509Certificate> chain =
          ServedChain.needed(TlsProbe.chainAt(listener), authorities.get());
      served = Optional.of(new TlsIdentity(List.of(chain), new KeyManager[0]));
      failures = 0;
      log(served.get(), now);
    } catch (IOException | GeneralSecurityException e) {
      if (++failures == MAX_FAILURES) {
        served = Optional.empty();
        logOnce(
            Level.WARNING,
            "the node does not monitor its TLS certificate, because no handshake works at "
                + listener
                + ". Check the key store's alias, and HTTPS_ADDRESS and HTTPS_PORT in node.env or server.env");
      }
    }
  }

  private void log(TlsIdentity identity, Instant now) {
    Optional<String> warning = identity.warningAt(now);
    Level ifValid = warning.isPresent() ? Level.WARNING : Level.INFO;
    logOnce(
        identity.problemAt(now).isPresent() ? Level.ERROR : ifValid,
        "the server presents the TLS certificate "
            + identity
            + warning.map(", which "::concat).orElse("")
            + ". With role-based access, the renewal hook must load a new one; see"
            + " docs/reference/servers.md#certificates");
  }

  private void logOnce(Level level, String line) {
    if (!line.equals(logged)) {
      LOG.log(level, line);
    }
    logged = line;
  }
}
