package io.novakms.wiring.server;

import io.novakms.diagnostics.LogContext;
import jakarta.enterprise.context.ApplicationScoped;
import java.lang.System.Logger.Level;
import java.util.Optional;

/**
 * Records whether the server has the internal methods with which the node protects itself from slow
 * and pipelining clients. Safe for use by many threads.
 */
@ApplicationScoped
public class ServerSupport {
  private static final System.Logger LOG = LogContext.logger("io.novakms.http");

  private volatile Optional<String> missing = Optional.empty();

  /** The servers whose internals the node uses. */
  public enum Server {
    PAYARA,
    WILDFLY,
    OTHER
  }

  /** Returns the server, judged by its system properties rather than by its internal classes. */
  public Server server() {
    if (PayaraProperties.isPayara()) {
      return Server.PAYARA;
    }
    return System.getProperty("jboss.home.dir") == null ? Server.OTHER : Server.WILDFLY;
  }

  /** Logs that the server lacks {@code method}, and keeps the node from being ready. */
  public void reportMissing(String method) {
    missing = Optional.of(method);
    LOG.log(
        Level.ERROR,
        "this server has no method {0}, which the node needs to protect itself from slow and"
            + " pipelining clients, so the node is not ready; use a server version that"
            + " docs/guide/deploy.md lists",
        method);
  }

  /** Returns the method that the server lacks, if any. */
  public Optional<String> missingMethod() {
    return missing;
  }
}
