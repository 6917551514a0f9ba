package io.novakms.wiring.server;

import jakarta.enterprise.event.Observes;
import jakarta.enterprise.inject.spi.BeforeBeanDiscovery;
import jakarta.enterprise.inject.spi.Extension;
import java.lang.management.ManagementFactory;

/**
 * Makes sure that a deployment that fails or ends leaves the server not ready, and leaves none of
 * its classes in memory. It acts at the first step of a deployment, before any other can fail.
 */
public class DeploymentLifecycle implements Extension {
  void prepare(@Observes BeforeBeanDiscovery deployment) {
    FailedStart.watch();
    if (PayaraProperties.isMicro()) {
      // Payara Micro deploys only once, and is not ready after a failure.
      return;
    }
    if (PayaraProperties.isPayara() && !DeployedCopies.isAnyDeployed()) {
      PayaraReadiness.setDown(DeploymentLifecycle.class.getClassLoader());
    }
    WildFlyTimerPool.letIdleThreadsEnd(ManagementFactory.getPlatformMBeanServer());
    LibraryThreadLocals.prepare();
    SharedCorretto.load();
  }
}
