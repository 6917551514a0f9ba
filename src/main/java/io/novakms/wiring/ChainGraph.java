package io.novakms.wiring;

import io.novakms.config.KmsConfig;
import io.novakms.metrics.NodeMetrics;
import io.novakms.model.Scheduler;
import io.novakms.model.Ticker;
import io.novakms.registry.AppAuthorizer;
import io.novakms.registry.AppOwners;
import io.novakms.registry.ChainFacts;
import io.novakms.registry.RegisteredApps;
import io.novakms.registry.Web3Chain;
import io.novakms.tee.Tee;
import java.time.Clock;

/** The parts of a node that read the chain, with their caches. */
final class ChainGraph {
  final Web3Chain chain;
  final ChainFacts chainFacts;
  final AppAuthorizer apps;
  final AppOwners owners;
  final RegisteredApps registered;

  ChainGraph(KmsConfig config, World world, Tee tee, NodeMetrics metrics) {
    Substitutes substitutes = world.substitutes();
    Clock clock = world.clock();
    Ticker ticker = world.ticker();
    Scheduler scheduler = world.scheduler();
    this.chain =
        new Web3Chain(
            config.chain(), tee, clock, ticker, world.chain(), scheduler, metrics.chain());
    this.chainFacts = substitutes.chainFacts(chain);
    this.apps =
        new AppAuthorizer(
            substitutes.apps(chain),
            config.chain().registryCacheTtl(),
            GraceGraph.retention(config),
            config.chain().timeout(),
            ticker,
            scheduler);
    this.owners =
        new AppOwners(
            substitutes.owners(chain), config.chain().registryCacheTtl(), ticker, scheduler);
    this.registered =
        new RegisteredApps(
            substitutes.register(chain), config.chain().timeout(), ticker, scheduler);
  }
}
