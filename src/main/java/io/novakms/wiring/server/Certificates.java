package io.novakms.wiring.server;

import io.novakms.diagnostics.LogContext;
import io.novakms.node.CertificateStatus;
import io.novakms.node.NodeObserver;
import io.novakms.transport.TrustedAuthorities;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.inject.Provider;
import java.lang.System.Logger.Level;
import java.net.URI;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import javax.management.JMException;

/**
 * Monitors the certificates of the server's HTTPS listeners, and loads renewed key stores and a
 * changed {@code KMS_CA_FILE}. Safe for use by many threads.
 */
@ApplicationScoped
public class Certificates {
  private static final System.Logger LOG = LogContext.logger("io.novakms.config");

  @Inject Provider<NodeObserver> node;
  @Inject TrustedAuthorities authorities;

  private final Map<String, ListenerCertificate> byListener = new HashMap<>();
  private final ServedCertificate served = new ServedCertificate(() -> authorities.certificates());
  private volatile Listeners listeners = () -> FoundListeners.NONE;
  private Optional<String> loggedObstacle = Optional.empty();
  private boolean isFailing;
  private volatile boolean isStopped;

  /** Finds the server's HTTPS listeners. */
  @FunctionalInterface
  interface Listeners {
    /** Returns the listeners that are open now. */
    FoundListeners find() throws ReflectiveOperationException, JMException;
  }

  /** Monitors {@code source} from the next check on. */
  void monitor(Listeners source) {
    listeners = source;
  }

  /** Ends the monitoring. It does not wait for a check that is under way. */
  void stop() {
    isStopped = true;
    listeners = () -> FoundListeners.NONE;
  }

  /** Checks every listener once, and publishes the result to the node. Throws nothing. */
  public synchronized void check() {
    try {
      boolean authoritiesFailed = !authorities.reload();
      FoundListeners found = listeners.find();
      logOnce(found.obstacle());
      CertificateStatus status =
          CertificateStatus.unknown(authoritiesFailed, found.obstacle().isPresent());
      for (TlsListener listener : found.monitored()) {
        ListenerCertificate certificate =
            byListener.computeIfAbsent(
                listener.name(),
                name -> new ListenerCertificate(authorities::certificates, this::registeredHost));
        status = status.and(certificate.check(listener, Instant.now()));
      }
      if (found.probed().isPresent()) {
        status = status.and(served.check(found.probed().get(), Instant.now()));
      }
      node.get().setCertificates(status);
      isFailing = false;
    } catch (ReflectiveOperationException | JMException | RuntimeException | Error e) {
      // A scheduled task that throws is never run again. A check can also outlast the server's
      // listeners, which is no fault.
      if (!isStopped) {
        reportFailure(e);
      }
    }
  }

  private void logOnce(Optional<String> obstacle) {
    if (obstacle.isPresent() && !obstacle.equals(loggedObstacle)) {
      LOG.log(
          Level.WARNING,
          "the node neither monitors nor reloads its TLS certificate, because {0}. Correct that, or"
              + " restart the node after each renewal; see docs/reference/servers.md#certificates",
          obstacle.get());
    }
    loggedObstacle = obstacle;
  }

  private Optional<String> registeredHost() {
    try {
      return node.get()
          .cluster()
          .members()
          .self()
          .map(self -> URI.create(self.instance().url().strip()).getHost());
    } catch (IllegalArgumentException e) {
      // The tick reports a registered URL that is invalid.
      return Optional.empty();
    }
  }

  private void reportFailure(Throwable cause) {
    if (!isFailing) {
      LOG.log(
          Level.ERROR,
          "the node cannot find this server's TLS listeners, so it neither monitors nor reloads"
              + " their certificates; use a server version that docs/guide/deploy.md lists",
          cause);
    }
    isFailing = true;
    CertificateStatus last = node.get().certificates();
    node.get().setCertificates(last.and(CertificateStatus.unknown(true, true)));
  }
}
