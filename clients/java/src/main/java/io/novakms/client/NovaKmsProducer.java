package io.novakms.client;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.context.BeforeDestroyed;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.inject.Disposes;
import jakarta.enterprise.inject.Produces;

/**
 * Lets beans write {@code @Inject NovaKms}: the cluster that the app's settings describe. It is not
 * asked for anything before the first call, and its threads end when the app stops.
 */
@ApplicationScoped
public class NovaKmsProducer {
  /**
   * The cluster.
   *
   * @throws IllegalStateException at the first call, where a setting is missing or wrong
   */
  @Produces
  @ApplicationScoped
  public NovaKms cluster() {
    return AppConfig.settings().connect();
  }

  /** Closes the client. Another bean's {@code @PreDestroy} method can still call it. */
  void close(@Disposes NovaKms kms) {
    kms.close();
  }

  /** Not every server closes the config sources of an app that it undeploys. */
  static void closeConfigSources(@Observes @BeforeDestroyed(ApplicationScoped.class) Object app) {
    AppConfig.closeSources();
  }
}
