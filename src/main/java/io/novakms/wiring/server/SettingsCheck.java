package io.novakms.wiring.server;

import io.novakms.config.ConfigException;
import io.novakms.config.KmsConfigLoader;
import io.novakms.config.LoadedConfig;
import io.novakms.diagnostics.LogContext;
import jakarta.annotation.Priority;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.inject.spi.AfterDeploymentValidation;
import jakarta.enterprise.inject.spi.Extension;
import java.lang.System.Logger.Level;
import org.eclipse.microprofile.config.ConfigProvider;

/**
 * Reads the settings while the application is deployed. Where some are wrong, the deployment fails
 * with their names, which the server's tool then shows to whoever deploys.
 *
 * <p>The check is the first observer of its event, and throws, so that no other observer runs.
 * WildFly registers the health checks in one of them, and does not remove them if the event fails.
 * They would keep every later deployment DOWN.
 */
public class SettingsCheck implements Extension {
  private static final System.Logger LOG = LogContext.logger("io.novakms.config");

  private static final int FIRST = 0;

  private LoadedConfig loaded;

  void read(@Observes @Priority(FIRST) AfterDeploymentValidation deployment) {
    try {
      loaded = KmsConfigLoader.load(ConfigProvider.getConfig());
    } catch (ConfigException e) {
      LOG.log(Level.ERROR, e.getMessage());
      ProcessEnd.afterInvalidSettings();
      throw e;
    }
  }

  /** The settings, which are right. */
  LoadedConfig loaded() {
    return loaded;
  }
}
