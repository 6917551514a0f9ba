package io.novakms.wiring.server;

import io.novakms.diagnostics.LogContext;
import java.lang.System.Logger.Level;
import javax.management.Attribute;
import javax.management.JMException;
import javax.management.MBeanServer;
import javax.management.ObjectName;

/**
 * The pool that {@code configure.sh} gives to WildFly's timers. Each of its threads refers to its
 * first task for as long as it lives, and thereby to all classes of that task's deployment.
 */
final class WildFlyTimerPool {
  private static final System.Logger LOG = LogContext.logger("io.novakms.config");
  private static final String CONFIGURED = "jboss.as:subsystem=ejb3,thread-pool=nova-kms-timer";
  private static final String RUNNING = "jboss.threads:type=thread-pool,*";

  private WildFlyTimerPool() {}

  /**
   * Lets the pool's last thread end when it is idle, as it is between two deployments. WildFly has
   * no setting for that. This does nothing on other servers, and changes no file.
   */
  static void letIdleThreadsEnd(MBeanServer server) {
    try {
      if (!server.isRegistered(new ObjectName(CONFIGURED))) {
        return;
      }
      for (ObjectName pool : server.queryNames(new ObjectName(RUNNING), null)) {
        if (hasTheSettingsOfTheScript(server, pool)) {
          server.setAttribute(pool, new Attribute("AllowCoreThreadTimeOut", true));
        }
      }
    } catch (JMException | RuntimeException e) {
      LOG.log(
          Level.WARNING,
          "this WildFly may keep an ended copy of the node in memory; restart it to free that copy",
          e);
    }
  }

  /** A running pool has a number instead of its name, so only its settings identify it. */
  private static boolean hasTheSettingsOfTheScript(MBeanServer server, ObjectName pool)
      throws JMException {
    return server.getAttribute(pool, "CorePoolSize").equals(1)
        && server.getAttribute(pool, "MaximumPoolSize").equals(4)
        && server.getAttribute(pool, "KeepAliveTimeSeconds").equals(1L);
  }
}
