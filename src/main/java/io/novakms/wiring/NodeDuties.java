package io.novakms.wiring;

import static io.novakms.node.Duty.When.MEMBER;
import static io.novakms.node.Duty.When.NOT_A_MEMBER;
import static io.novakms.node.Duty.When.READY;
import static io.novakms.node.Duty.When.SECRET_VERIFIED;
import static io.novakms.node.Duty.When.TICK_BEGINS;
import static io.novakms.node.Duty.When.TICK_ENDED;

import io.novakms.node.DrainSwitch;
import io.novakms.node.Duties;
import io.novakms.node.Duty;
import io.novakms.node.Maintenance;
import io.novakms.node.TickFindings;
import java.util.List;
import java.util.function.Supplier;

/**
 * All the periodic work of a node, as one ordered list. The tick takes the five steps that decide
 * whether the node may serve, and runs each duty when its condition holds.
 *
 * @param maintenance returns the operations of an operator, which are built after the tick
 */
record NodeDuties(
    SecretBean secret,
    SyncBean sync,
    GraceGraph grace,
    DrainSwitch drainSwitch,
    Supplier<Maintenance> maintenance) {
  /** Returns the duties in the order in which they run. */
  Duties list() {
    return new Duties(
        List.of(
            new Duty(TICK_BEGINS, "obey KMS_DRAIN", t -> drainSwitch.obey(maintenance.get())),
            new Duty(TICK_BEGINS, "follow a drain", t -> maintenance.get().followDrain()),
            new Duty(
                TICK_BEGINS, "probe the peers in an outage", t -> grace.readiness.probePeers()),
            new Duty(TICK_BEGINS, "watch for an outage", t -> grace.period.tickBegins()),

            // Step 1: discover the members.
            new Duty(NOT_A_MEMBER, "hand over the records", this::handOverOnce),
            new Duty(NOT_A_MEMBER, "note the absence", sync::noteAbsence),
            new Duty(MEMBER, "read the journal's note", t -> sync.readJournalNote()),
            new Duty(MEMBER, "end an outage", t -> grace.period.chainRead(t.members())),
            new Duty(MEMBER, "probe the peers", sync::probePeers),
            new Duty(MEMBER, "learn the chain's id", t -> grace.readiness.learnChainIdSoon()),
            new Duty(
                MEMBER, "renew the apps' permissions", t -> grace.readiness.renewPermissionsSoon()),

            // Steps 2 and 3: verify this node, and check the master secret. Claims come before the
            // opening conditions, because a claim that this node forgot blocks the others' writes.
            new Duty(SECRET_VERIFIED, "recall the debt and the membership", sync::recallTrust),
            new Duty(SECRET_VERIFIED, "check the registered URL", sync::checkUrl),
            new Duty(SECRET_VERIFIED, "read the membership", sync::readMembership),
            new Duty(SECRET_VERIFIED, "settle claims", sync::settleClaims),
            new Duty(SECRET_VERIFIED, "delete ended ledgers", sync::deleteEndedLedgers),
            new Duty(SECRET_VERIFIED, "exchange recent callers", this::exchangeCallers),
            new Duty(SECRET_VERIFIED, "complete the origin records", secret::completeOrigins),
            new Duty(SECRET_VERIFIED, "load the journal and a snapshot", sync::catchUp),
            new Duty(SECRET_VERIFIED, "note the journal's position", sync::notePosition),

            // Steps 4 and 5: open the gate, and push.
            new Duty(READY, "delete expired records", t -> sync.deleteExpiredRecords()),
            new Duty(READY, "note the presence", sync::notePresence),
            new Duty(READY, "push changes", sync::pushDeltas),
            new Duty(READY, "exchange journal positions", sync::exchangePositions),
            new Duty(READY, "pull from legacy nodes", sync::pullFromLegacyNodes),
            new Duty(READY, "compare and repair", sync::repair),
            new Duty(READY, "advance a membership change", sync::advanceMembership),

            // After the last step that the tick reached.
            new Duty(TICK_ENDED, "destroy expired shares", t -> secret.destroyExpiredShares()),
            new Duty(TICK_ENDED, "pace a rotation", t -> secret.paceRotation()),
            new Duty(TICK_ENDED, "report on write-once keys", t -> sync.reportWriteOnceKeys()),
            new Duty(TICK_ENDED, "learn this node's image", t -> secret.learnImage())));
  }

  private void handOverOnce(TickFindings tick) {
    if (tick.wasMember()) {
      maintenance.get().removed(NodeShutdown.FLUSH);
    }
  }

  private void exchangeCallers(TickFindings tick) {
    grace.readiness.exchangeCallers(tick.secret(), tick.members());
  }
}
