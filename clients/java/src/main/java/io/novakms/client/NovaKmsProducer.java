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

  /**
   * Does not close the client, because the container destroys beans in any order, and another
   * bean's {@code @PreDestroy} method may still call it.
   */
  void retire(@Disposes NovaKms kms) {
    if (kms instanceof ClusterKms cluster) {
      cluster.retire();
    } else if (kms instanceof CapsuleKms capsule) {
      capsule.retire();
    }
  }

  /** Not every server closes the config sources of an app that it undeploys. */
  static void closeConfigSources(@Observes @BeforeDestroyed(ApplicationScoped.class) Object app) {
    AppConfig.closeSources();
  }
}
