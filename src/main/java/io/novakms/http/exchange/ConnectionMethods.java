package io.novakms.http.exchange;

import io.novakms.diagnostics.LogContext;
import io.novakms.wiring.server.ServerSupport;
import jakarta.servlet.ServletRequest;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Verifies at the first request that the server has every internal method that {@link Connections}
 * calls. Otherwise a server update that renames one would silently remove a protection.
 */
final class ConnectionMethods {
  private static final System.Logger LOG = LogContext.logger("io.novakms.http");

  private final ServerSupport support;
  private final AtomicBoolean isChecked = new AtomicBoolean();

  ConnectionMethods(ServerSupport support) {
    this.support = support;
  }

  /** Reports the first missing method to {@link ServerSupport}. Later calls do nothing. */
  void checkOnce(ServletRequest request) {
    if (isChecked.get() || !isChecked.compareAndSet(false, true)) {
      return;
    }
    Class<?> type = Connections.unwrapped(request).getClass();
    try {
      switch (support.server()) {
        case PAYARA -> Connections.requireMethodsOfPayara(type);
        case WILDFLY -> Connections.requireMethodsOfWildFly(type);
        default ->
            LOG.log(
                Level.WARNING,
                "this server is neither Payara nor WildFly, so the node cannot close the"
                    + " connections of slow clients; put it behind a front (docs/guide/deploy.md#on-the-open-internet)");
      }
    } catch (NoSuchMethodException e) {
      support.reportMissing(e.getMessage());
    }
  }

  /** Returns the declared type at the end of a chain of getters that starts at {@code type}. */
  static Class<?> follow(Class<?> type, List<NamedMethod> getters) throws NoSuchMethodException {
    Class<?> at = type;
    for (NamedMethod getter : getters) {
      at = getter.returnTypeIn(at);
    }
    return at;
  }
}
