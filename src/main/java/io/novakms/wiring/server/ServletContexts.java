package io.novakms.wiring.server;

import io.novakms.diagnostics.LogContext;
import jakarta.enterprise.context.ApplicationScoped;
import java.lang.System.Logger.Level;

/**
 * Counts the servlet contexts of this deployment. Payara starts one for each virtual server, and
 * they all share one node.
 */
@ApplicationScoped
public class ServletContexts {
  private static final System.Logger LOG = LogContext.logger("io.novakms.config");

  private int running;

  /** Records the start of a context, and returns whether it is the first. */
  synchronized boolean start() {
    if (++running == 2) {
      LOG.log(
          Level.WARNING,
          "the node answers on several virtual servers of this domain; to leave the others alone,"
              + " deploy it with --virtualservers server");
    }
    return running == 1;
  }

  /** Records the end of a context, and returns whether none is left. */
  synchronized boolean end() {
    // A server may also end a context whose start failed.
    running = Math.max(0, running - 1);
    return running == 0;
  }
}
