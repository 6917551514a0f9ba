package io.novakms.wiring.server;

import io.novakms.config.ConfigException;
import io.novakms.config.EmptyValues;
import io.novakms.config.KmsConfigLoader;
import io.novakms.config.LoadedConfig;
import io.novakms.diagnostics.LogContext;
import io.novakms.safety.Base64Flaw;
import jakarta.annotation.Priority;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.inject.spi.AfterDeploymentValidation;
import jakarta.enterprise.inject.spi.DeploymentException;
import jakarta.enterprise.inject.spi.Extension;
import java.lang.System.Logger.Level;
import org.eclipse.microprofile.config.ConfigProvider;

/**
 * Reads the settings while the application is deployed. Where some are wrong, the deployment fails
 * with their names, which the server's tool then shows to whoever deploys. It also fails on a Java
 * that has {@link Base64Flaw}.
 *
 * <p>The check is the first observer of its event, and throws, so that no other observer runs.
 * WildFly registers the health checks in one of them, and does not remove them if the event fails.
 * They would keep every later deployment DOWN.
 */
public class SettingsCheck implements Extension {
  private static final System.Logger LOG = LogContext.logger("io.novakms.config");

  private static final int FIRST = 0;
  private static final String NEXT_STEP =
      "Set these as environment variables or system properties of the server, or in the node.env"
          + " of the directory KMS_NODE_DIR, and deploy again."
          + " \"nova-kms init\" writes the settings of a new node: see docs/guide/deploy.md."
          + " To try Nova KMS without any settings, run \"nova-kms dev\".";

  private LoadedConfig loaded;

  void read(@Observes @Priority(FIRST) AfterDeploymentValidation deployment) {
    Base64Flaw.refusal().ifPresent(SettingsCheck::refuse);
    try {
      EmptyValues empty = PayaraProperties.isPayara() ? EmptyValues.SKIP : EmptyValues.HIDE;
      loaded = KmsConfigLoader.loadForServer(ConfigProvider.getConfig(), empty);
    } catch (ConfigException e) {
      ConfigException advised = new ConfigException(e.faults(), NEXT_STEP);
      FailedStart.afterInvalidSettings(advised.getMessage());
      LOG.log(Level.ERROR, advised.getMessage());
      throw advised;
    }
  }

  private static void refuse(String reason) {
    FailedStart.afterInvalidSettings(reason);
    LOG.log(Level.ERROR, reason);
    throw new DeploymentException(reason);
  }

  /** The settings, which are right. */
  LoadedConfig loaded() {
    return loaded;
  }
}
