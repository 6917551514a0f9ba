package io.novakms.wiring;

import io.novakms.registry.AppAuthorizer;
import io.novakms.registry.AppOwners;
import io.novakms.registry.AppStatuses;
import io.novakms.registry.ChainFacts;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;

/**
 * Offers the registry's lookups to resources and admin operations. If {@link RegistryBean} declared
 * these producers itself, the container would build it beside its alternative.
 */
@NodeScoped
public final class RegistryProducers {
  @Produces @Singleton final ChainFacts facts;
  @Produces @Singleton final AppAuthorizer apps;
  @Produces @Singleton final AppOwners owners;
  @Produces @Singleton final AppStatuses statuses;

  @Inject
  RegistryProducers(RegistryBean registry) {
    this.facts = registry.facts;
    this.apps = registry.apps;
    this.owners = registry.owners;
    this.statuses = registry.chain;
  }
}
