package io.novakms.wiring.server;

import io.novakms.audit.QuickFormatter;
import io.novakms.config.KmsConfig;
import io.novakms.diagnostics.LogContext;
import io.novakms.wiring.NodeShutdown;
import jakarta.inject.Inject;
import jakarta.servlet.ServletContextEvent;
import jakarta.servlet.ServletContextListener;
import jakarta.servlet.annotation.WebListener;
import java.lang.System.Logger.Level;
import java.util.List;
import java.util.Optional;
import java.util.logging.LogManager;
import java.util.stream.Stream;

/**
 * Lets Payara listen only while the web application is there, and stops the node when it ends,
 * while it can still load classes and has its threads. Payara ends CDI only after it has closed the
 * application's class loader: classes that a node first needs at its end, such as those of a push,
 * could not be loaded then.
 */
@WebListener
public class DeploymentListener implements ServletContextListener {
  private static final System.Logger LOG = LogContext.logger("io.novakms.config");

  @Inject private NodeShutdown node;
  @Inject private KmsConfig config;
  @Inject private OpenPorts ports;
  @Inject private Certificates certificates;
  @Inject private ServletContexts contexts;

  private final LogAtStop log = new LogAtStop();
  private Optional<WildFlyCheck> check = Optional.empty();
  private List<Runnable> usualFormatters = List.of();

  @Override
  public void contextInitialized(ServletContextEvent event) {
    if (!contexts.start()) {
      return;
    }
    ClassPreloader.loadAll(event.getServletContext());
    ContextRoot.warning(event.getServletContext().getContextPath(), config.instanceUrl())
        .ifPresent(warning -> LOG.log(Level.WARNING, warning));
    // With several virtual servers, Payara gives each context a child of this class loader.
    ClassLoader application = DeploymentListener.class.getClassLoader();
    if (PayaraProperties.isPayara()) {
      certificates.monitor(new PayaraTlsListeners(application));
    }
    ports.open(application, certificates::check, this::stopNode);
    check = WildFlyCheck.onceStarted(certificates::monitor);
    usualFormatters =
        Stream.of(LogManager.getLogManager().getLogger("").getHandlers())
            .map(QuickFormatter::install)
            .toList();
  }

  /**
   * By now requests find no servlet. Payara has let the node stop before, unless it is disabled.
   */
  @Override
  public void contextDestroyed(ServletContextEvent event) {
    check.ifPresent(WildFlyCheck::close);
    boolean isLast = contexts.end();
    try {
      if (isLast) {
        stopNode();
      }
    } finally {
      usualFormatters.forEach(Runnable::run);
      if (isLast) {
        ports.close();
      }
    }
  }

  /** Stops the node where there is one that runs; does not build one. */
  private void stopNode() {
    log.putBack();
    certificates.stop();
    node.close();
  }
}
