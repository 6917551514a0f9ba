package io.novakms.wiring;

import io.novakms.config.KmsConfig;
import io.novakms.model.ChainIds;
import io.novakms.model.Scheduler;
import io.novakms.model.SecretHash;
import io.novakms.model.Ticker;
import io.novakms.registry.AppAuthorizer;
import io.novakms.registry.AppOwners;
import io.novakms.registry.Chain;
import io.novakms.registry.ChainFacts;
import io.novakms.registry.ChainSnapshot;
import io.novakms.registry.RegisteredApps;
import io.novakms.registry.Web3Chain;
import io.novakms.registry.rpc.ChainException;
import io.novakms.registry.tx.Submission;
import io.novakms.safety.ProviderRules;
import jakarta.inject.Inject;
import java.time.Duration;
import java.util.Optional;

/**
 * The registry bean, which reads the two contracts on the chain. The tick learns from it who the
 * members are and which master secret is the cluster's. It also caches what the registry says about
 * apps.
 *
 * <p>A CDI alternative may extend this class, and override {@link #read}.
 */
@NodeScoped
public class RegistryBean implements Chain {
  final Web3Chain chain;
  final ChainFacts facts;
  final AppAuthorizer apps;
  final AppOwners owners;
  final RegisteredApps registered;
  private final Optional<String> refusalOnPublicChain;

  /** Creates the bean without contacting a provider, so that a node can start during an outage. */
  @Inject
  public RegistryBean(LocalGraph node) {
    KmsConfig.Chain settings = node.config.chain();
    Substitutes substitutes = node.world.substitutes();
    Ticker ticker = node.ticker;
    Scheduler scheduler = node.scheduler;
    this.chain =
        new Web3Chain(
            settings,
            node.tee,
            node.clock,
            ticker,
            node.world.chain(),
            scheduler,
            node.metrics.chain());
    this.facts = substitutes.chainFacts(chain);
    Duration ttl = settings.registryCacheTtl();
    Duration retention = GraceGraph.retention(node.config);
    this.apps =
        new AppAuthorizer(
            substitutes.apps(chain),
            ttl,
            retention,
            settings.timeout(),
            () -> node.members.current().peers().size() + 1,
            ticker,
            scheduler);
    this.owners = new AppOwners(substitutes.owners(chain), ttl, ticker, scheduler);
    this.registered =
        new RegisteredApps(substitutes.register(chain), settings.timeout(), ticker, scheduler);
    this.refusalOnPublicChain = ProviderRules.refusalOnPublicChain(node.config);
    node.shutdown.register(NodeShutdown.Part.CHAIN_CONNECTIONS, chain::close);
  }

  @Override
  public ChainSnapshot read() {
    ChainSnapshot snapshot = chain.read();
    // A start can't check this, because it must not wait for a provider.
    if (refusalOnPublicChain.isPresent() && !ChainIds.isDevelopment(chain.chainId())) {
      throw new ChainException(refusalOnPublicChain.get(), null);
    }
    return snapshot;
  }

  @Override
  public Optional<String> wrongSettings() {
    return chain.wrongSettings();
  }

  @Override
  public Submission submit(SecretHash hash) {
    return chain.submit(hash);
  }
}
