package io.novakms.wiring;

import io.novakms.budget.LedgerClock;
import io.novakms.budget.LedgerSweeper;
import io.novakms.budget.Ledgers;
import io.novakms.config.KmsConfig;
import io.novakms.crypto.StoredValues;
import io.novakms.peer.ClusterClock;
import io.novakms.registry.ChainFacts;
import io.novakms.sync.WaitingRequests;
import io.novakms.sync.claim.LedgerRegisters;

/** The parts of a {@link NodeGraph} that keep the budgets of signing keys. */
final class BudgetGraph {
  final Ledgers ledgers;
  final LedgerSweeper sweeper;

  BudgetGraph(
      KmsConfig config,
      World world,
      LedgerRegisters registers,
      StoredValues values,
      ClusterClock agreed,
      ChainFacts chain) {
    LedgerClock clock =
        new LedgerClock(
            world.clock(),
            agreed::majorityMillis,
            chain::newestBlockTime,
            config.store().maxClockSkew(),
            config.tick().interval());
    WaitingRequests waiting =
        new WaitingRequests(config.writes().timeout(), world.scheduler(), world.ticker());
    this.ledgers = new Ledgers(registers, values, clock, waiting, world.ticker());
    this.sweeper = new LedgerSweeper(registers, values, clock, world.ticker());
  }
}
