package io.novakms.wiring;

import io.novakms.audit.AuditLog;
import io.novakms.diagnostics.LogContext;
import io.novakms.journal.Backups;
import io.novakms.node.NodeFindings;
import io.novakms.node.NodeObserver;
import io.novakms.node.NodeVitals;
import io.novakms.node.ServiceRules;
import io.novakms.node.ServiceRules.Checks;
import io.novakms.node.WalletBalance;
import io.novakms.peer.Service;
import io.novakms.safety.ProviderRules;
import io.novakms.secret.VerifiedSecret;
import io.novakms.sync.claim.Claims;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The parts of a node that show its state in health checks, its page, JMX and metrics. */
@NodeScoped
public final class StatusGraph {
  @Produces @Singleton final NodeObserver observer;

  @Inject
  StatusGraph(
      LocalGraph node,
      StorageGraph storage,
      BackupGraph files,
      RegistryBean registry,
      TickBean tick,
      SecretBean secret,
      SyncBean sync,
      PeerGraph peers,
      ReplicationGraph replication,
      QuorumGraph quorum,
      BudgetGraph budgets,
      CallerGraph access,
      KeyGraph keys,
      OpeningGraph opening) {
    Predicate<VerifiedSecret> abstains = held -> !quorum.keptClaims.takesPart(held, true);
    peers.journals.watch(() -> peers.proofs.secret().filter(abstains).isPresent());
    this.observer =
        new NodeObserver(
            new NodeObserver.Self(
                node.settings, node.tee, node.gate, tick.heartbeat, peers.ownProcess),
            secret.facts,
            new NodeObserver.Data(
                storage.store,
                node.files,
                storage.journal,
                storage.incarnations,
                opening.trust,
                replication.pull::progress),
            new NodeObserver.Cluster(
                node.members,
                peers.kinds,
                peers.health,
                replication.push,
                sync::snapshot,
                rules(peers, quorum, budgets, keys)),
            vitals(node, registry, files.backups, access.audit, keys),
            node.clock);
    node.metrics.watch(observer, node.gate);
    node.metrics.watchLog("general", () -> LogContext.output().status());
    if (node.world.hasOwnJvm()) {
      node.metrics.watchJvm();
    }
  }

  private static ServiceRules rules(
      PeerGraph peers, QuorumGraph quorum, BudgetGraph budgets, KeyGraph keys) {
    Claims claims = quorum.keptClaims;
    return new ServiceRules(
        peers.proofs::secret,
        Map.of(
            Service.READS,
            new Checks(quorum.fresh::counts, quorum.fresh::isEnough, _ -> Optional.empty()),
            Service.CONDITIONAL_WRITES,
            new Checks(
                secret -> claims.takesPart(secret, false),
                claims::isEnough,
                _ -> quorum.claims.obstacle()),
            Service.PAYMENTS,
            new Checks(
                secret -> claims.takesPart(secret, true),
                claims::isEnough,
                _ -> budgets.registers.obstacle().or(budgets.clock::obstacle)),
            Service.LOCKS,
            new Checks(
                secret -> claims.takesPart(secret, true),
                claims::isEnough,
                secret -> keys.locks.obstacle(secret).or(budgets.registers::obstacle))),
        quorum.claims::awaitedConsent);
  }

  private static NodeVitals vitals(
      LocalGraph node, RegistryBean registry, Backups backups, AuditLog audit, KeyGraph keys) {
    WalletBalance balance =
        new WalletBalance(
            () -> registry.chain.balance(node.tee.wallet()), node.scheduler, node.ticker);
    return new NodeVitals(
        node.world.isDevelopment(),
        backups::lastCompleted,
        balance::wei,
        audit::describe,
        registry.chain::blockInterval,
        () ->
            Stream.of(
                    ProviderRules.ofRunningNode(node.config, registry.chain.dissent()).stream(),
                    NodeFindings.membersIgnoringLocks(keys.fence.excluded()).stream(),
                    Stream.of(NodeFindings.REMOVAL_UNDONE).filter(_ -> keys.removals.hasUndone()))
                .flatMap(findings -> findings)
                .toList(),
        registry.apps::areLookupsFailing,
        keys.appIds::hasRefused);
  }
}
