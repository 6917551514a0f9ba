package io.novakms.wiring.server;

import io.novakms.diagnostics.LogContext;
import java.lang.System.Logger.Level;
import java.lang.management.ManagementFactory;
import java.net.URI;
import java.util.Optional;
import javax.management.JMException;

/** Where the server listens for requests in plain HTTP, as a process on this machine sees it. */
public final class OwnListener {
  private static final System.Logger LOG = LogContext.logger("io.novakms.config");

  private OwnListener() {}

  /** Whether the server is known to be still on its way to the application's first request. */
  public static boolean isStarting() {
    return PayaraProperties.isPayara()
        ? !Boolean.getBoolean(PayaraListening.DEPLOYED)
        : WildFlyCheck.isBooting();
  }

  /** Empty where it takes none, or does not tell. */
  public static Optional<URI> url() {
    return PayaraProperties.isPayara() ? ofPayara() : ofWildFly();
  }

  private static Optional<URI> ofPayara() {
    try {
      ClassLoader application = OwnListener.class.getClassLoader();
      return PayaraListener.plainUrl(new PayaraServices(application));
    } catch (ReflectiveOperationException | RuntimeException e) {
      LOG.log(Level.WARNING, "the node cannot find this Payara's listeners to warm itself up", e);
      return Optional.empty();
    }
  }

  private static Optional<URI> ofWildFly() {
    try {
      return new WildFlyBeans(ManagementFactory.getPlatformMBeanServer()).plainUrl();
    } catch (JMException | RuntimeException e) {
      LOG.log(Level.DEBUG, "the node cannot read the server's configuration", e);
      return Optional.empty();
    }
  }
}
