package io.novakms.wiring;

import io.novakms.budget.LedgerClock;
import io.novakms.budget.LedgerSweeper;
import io.novakms.budget.Ledgers;
import io.novakms.config.KmsConfig;
import io.novakms.sync.WaitingRequests;
import io.novakms.sync.claim.LedgerRegisters;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import java.time.Duration;

/** The parts of a node that keep the budgets of signing keys. */
@NodeScoped
final class BudgetGraph {
  @Produces @Singleton final Ledgers ledgers;
  final LedgerSweeper sweeper;
  final LedgerRegisters registers;
  final LedgerClock clock;

  @Inject
  BudgetGraph(LocalGraph node, StorageGraph storage, RegistryBean registry, QuorumGraph quorum) {
    KmsConfig config = node.config;
    Duration timeout = config.writes().timeout();
    this.registers =
        new LedgerRegisters(quorum.keptClaims, quorum.writes, node.files.hasDirectory(), timeout);
    this.clock =
        new LedgerClock(
            node.clock,
            storage.agreed::majorityMillis,
            registry.facts::newestBlockTime,
            config.store().maxClockSkew(),
            config.tick().interval());
    WaitingRequests waiting = new WaitingRequests(node.scheduler, node.ticker);
    this.ledgers = new Ledgers(registers, storage.values, clock, waiting, node.ticker);
    this.sweeper = new LedgerSweeper(registers, storage.values, clock, node.ticker);
  }
}
