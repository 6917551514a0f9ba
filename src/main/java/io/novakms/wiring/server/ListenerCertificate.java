package io.novakms.wiring.server;

import io.novakms.diagnostics.LogContext;
import io.novakms.node.CertificateStatus;
import java.lang.System.Logger.Level;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Keeps one listener's certificate in step with its key store file. A file that cannot be opened,
 * or whose certificate is not valid, never replaces the certificate in service. Each event is
 * logged once. Not thread-safe.
 */
final class ListenerCertificate {
  private static final System.Logger LOG = LogContext.logger("io.novakms.config");

  private final Supplier<List<X509Certificate>> authorities;
  private final Supplier<Optional<String>> registeredHost;

  // Opening a key store is deliberately slow, so the last good content is opened only once.
  private byte[] content;
  private TlsIdentity opened;

  private TlsIdentity served;
  private Object servedBy;
  private Optional<String> loggedFault = Optional.empty();
  private Optional<String> loggedValidity = Optional.empty();
  private Optional<String> namedHost = Optional.empty();
  private TlsIdentity loggedMisnamed;

  /**
   * Creates a monitor that has seen no certificate.
   *
   * @param authorities returns the authorities that the node trusts
   * @param registeredHost returns the host of the node's registered URL, if it is known
   */
  ListenerCertificate(
      Supplier<List<X509Certificate>> authorities, Supplier<Optional<String>> registeredHost) {
    this.authorities = authorities;
    this.registeredHost = registeredHost;
  }

  /** Loads the key store if it has changed, and returns the state of the certificate in service. */
  CertificateStatus check(TlsListener listener, Instant now) {
    restoreAfterRestart(listener);
    Optional<String> fault = Optional.empty();
    try {
      follow(listener, open(listener.keyStore()), now);
    } catch (TlsException e) {
      fault = Optional.of(e.getMessage());
    }
    logFault(listener, fault);
    if (served == null) {
      return CertificateStatus.unknown(true, false);
    }
    logValidity(listener, now);
    registeredHost.get().ifPresent(host -> logLostName(listener, host));
    return new CertificateStatus(
        Optional.of(served.expiry()),
        Optional.of(served.renewal()),
        served.problemAt(now),
        fault.isPresent(),
        false);
  }

  private TlsIdentity open(TlsKeyStore keyStore) throws TlsException {
    byte[] current = keyStore.read();
    if (!Arrays.equals(current, content)) {
      opened = keyStore.open(current, authorities.get());
      content = current;
    }
    return opened;
  }

  private void follow(TlsListener listener, TlsIdentity found, Instant now) throws TlsException {
    if (found == served) {
      return;
    }
    if (served == null && loggedFault.isEmpty()) {
      // The server has read this file itself, unless it has been running since an older version.
      served = found;
      if (found.problemAt(now).isPresent()) {
        // After a redeployment, the server may still present an earlier, valid certificate.
        servedBy = listener.instance();
      }
      restoreAfterRestart(listener);
    } else if (served != null && found.problemAt(now).isPresent()) {
      throw new TlsException(
          "the certificate " + found + " in " + listener.keyStore().path() + " is not valid now");
    } else {
      listener.installer().install(found);
      served = found;
      servedBy = listener.instance();
    }
    LOG.log(Level.INFO, "listener {0} presents the TLS certificate {1}", listener.name(), served);
  }

  private void restoreAfterRestart(TlsListener listener) {
    if (served == null || listener.instance().equals(servedBy)) {
      return;
    }
    servedBy = listener.instance();
    try {
      listener.installer().install(served);
    } catch (TlsException e) {
      LOG.log(
          Level.WARNING,
          "listener {0} cannot load a renewed certificate while it runs: {1}",
          listener.name(),
          e.getMessage());
    }
  }

  private void logFault(TlsListener listener, Optional<String> fault) {
    if (fault.isPresent() && !fault.equals(loggedFault)) {
      LOG.log(
          Level.ERROR,
          served == null
              ? "no TLS handshake can work at {0}: {1}"
              : "listener {0} keeps its current TLS certificate: {1}",
          listener.name(),
          fault.get());
    }
    loggedFault = fault;
  }

  private void logValidity(TlsListener listener, Instant now) {
    boolean isInvalid = served.problemAt(now).isPresent();
    Optional<String> line =
        served
            .warningAt(now)
            .map(
                state ->
                    "the TLS certificate %s of listener %s %s; write a valid key store to %s"
                        .formatted(served, listener.name(), state, listener.keyStore().path()));
    if (line.isPresent() && !line.equals(loggedValidity)) {
      LOG.log(isInvalid ? Level.ERROR : Level.WARNING, line.get());
    }
    loggedValidity = line;
  }

  /** A listener that never had the registered name is behind a front, which has it instead. */
  private void logLostName(TlsListener listener, String host) {
    if (served.names(host)) {
      namedHost = Optional.of(host);
    } else if (namedHost.equals(Optional.of(host)) && served != loggedMisnamed) {
      loggedMisnamed = served;
      LOG.log(
          Level.WARNING,
          "the renewed TLS certificate {0} of listener {1} does not name {2}, the host of this"
              + " node''s registered URL, so apps and peers will refuse it; write a key store for"
              + " that host to {3}",
          served,
          listener.name(),
          host,
          listener.keyStore().path());
    }
  }
}
