package io.novakms.node;

import static io.novakms.node.Duty.When.MEMBER;
import static io.novakms.node.Duty.When.NOT_A_MEMBER;
import static io.novakms.node.Duty.When.READY;
import static io.novakms.node.Duty.When.SECRET_VERIFIED;
import static io.novakms.node.Duty.When.TICK_BEGINS;
import static io.novakms.node.Duty.When.TICK_ENDED;

import io.novakms.budget.LedgerSweeper;
import io.novakms.handover.Handovers;
import io.novakms.model.Scheduler;
import io.novakms.model.Ticker;
import io.novakms.peer.PeerHealthMonitor;
import io.novakms.secret.OriginExchange;
import io.novakms.secret.custody.Custody;
import io.novakms.secret.rotation.RotationTicks;
import io.novakms.sync.ExpirySweeper;
import io.novakms.sync.claim.Claims;
import io.novakms.sync.claim.CreateOnlyKeys;
import io.novakms.sync.legacy.LegacyMembers;
import io.novakms.sync.membership.MembershipChange;
import io.novakms.sync.process.ProcessWatch;
import io.novakms.sync.push.DeltaPush;
import io.novakms.sync.repair.Repair;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * All the periodic work of a node, as one ordered list. {@link NodeTick} takes the five steps that
 * decide whether the node may serve, and runs each duty when its condition holds.
 *
 * <p>The components are the parts of the node that have periodic work.
 *
 * @param maintenance returns the operations of an operator, which are built after the tick
 * @param handOver gives the other members the records that they lack, within a few seconds
 * @param tickWithin makes the next tick due after the given pause at the latest
 */
public record NodeDuties(
    ChainGrace grace,
    OutageReadiness outage,
    PeerHealthMonitor health,
    MembershipChange membership,
    Claims claims,
    LedgerSweeper ledgers,
    OpeningConditions conditions,
    JournalLoss journalLoss,
    ProcessWatch process,
    ExpirySweeper expiry,
    StaleData stale,
    DeltaPush push,
    LegacyMembers legacy,
    Repair repair,
    Custody custody,
    RotationTicks rotation,
    CreateOnlyKeys writeOnce,
    Handovers handovers,
    OriginExchange origins,
    DrainSwitch drainSwitch,
    Supplier<Maintenance> maintenance,
    Runnable handOver,
    Consumer<Duration> tickWithin,
    Scheduler scheduler,
    Ticker ticker) {

  /** Returns the duties in the order in which they run. */
  public Duties list() {
    return new Duties(
        List.of(
            new Duty(TICK_BEGINS, "obey KMS_DRAIN", t -> drainSwitch.obey(maintenance.get())),
            new Duty(TICK_BEGINS, "follow a drain", t -> maintenance.get().followDrain()),
            new Duty(TICK_BEGINS, "probe the peers in an outage", t -> outage.probePeers()),
            new Duty(TICK_BEGINS, "watch for an outage", t -> grace.tickBegins()),

            // Step 1: discover the members.
            new Duty(NOT_A_MEMBER, "hand over the records", this::handOverOnce),
            new Duty(NOT_A_MEMBER, "note the absence", t -> stale.removed(t.members())),
            new Duty(MEMBER, "read the journal's note", t -> journalLoss.load()),
            new Duty(MEMBER, "end an outage", t -> grace.chainRead(t.members())),
            new Duty(MEMBER, "probe the peers", t -> health.refresh(t.members())),
            new Duty(MEMBER, "learn the chain's id", t -> outage.learnChainIdSoon()),
            new Duty(MEMBER, "renew the apps' permissions", t -> outage.renewPermissionsSoon()),

            // Steps 2 and 3: verify this node, and check the master secret. Claims come before the
            // opening conditions, because a claim that this node forgot blocks the others' writes.
            new Duty(SECRET_VERIFIED, "check the registered URL", this::checkUrl),
            new Duty(SECRET_VERIFIED, "read the membership", this::readMembership),
            new Duty(SECRET_VERIFIED, "settle claims", t -> claims.tick(t.secret(), t.members())),
            new Duty(SECRET_VERIFIED, "delete ended ledgers", t -> ledgers.tick(t.secret())),
            new Duty(SECRET_VERIFIED, "exchange recent callers", this::exchangeCallers),
            new Duty(SECRET_VERIFIED, "complete the origin records", this::completeOrigins),
            new Duty(SECRET_VERIFIED, "load the journal and a snapshot", this::catchUp),
            new Duty(SECRET_VERIFIED, "note the journal's position", this::notePosition),

            // Steps 4 and 5: open the gate, and push.
            new Duty(READY, "delete expired records", t -> expiry.run()),
            new Duty(READY, "note the presence", t -> stale.member(t.members())),
            new Duty(READY, "push changes", t -> t.summarize(push.push(t.secret(), t.members()))),
            new Duty(READY, "exchange journal positions", this::exchangePositions),
            new Duty(READY, "pull from older nodes", t -> legacy.pull(t.secret(), t.members())),
            new Duty(READY, "compare and repair", t -> repair.run(t.secret(), t.members())),
            new Duty(READY, "advance a membership change", this::advanceMembership),

            // After the last step that the tick reached.
            new Duty(TICK_ENDED, "destroy expired shares", t -> custody.expire()),
            new Duty(TICK_ENDED, "pace a rotation", t -> rotation.maxPause().ifPresent(tickWithin)),
            new Duty(TICK_ENDED, "report on write-once keys", t -> writeOnce.tell()),
            new Duty(TICK_ENDED, "learn this node's image", this::learnImage)));
  }

  private void handOverOnce(TickFindings tick) {
    if (tick.wasMember()) {
      handOver.run();
    }
  }

  private void checkUrl(TickFindings tick) {
    tick.require(() -> process.duplicate(tick.secret(), tick.members()));
  }

  private void notePosition(TickFindings tick) {
    if (tick.missing().isEmpty()) {
      journalLoss.notePosition(tick.secret());
    }
  }

  private void exchangePositions(TickFindings tick) {
    process.exchangePositions(tick.secret(), tick.members());
  }

  private void readMembership(TickFindings tick) {
    tick.require(() -> membership.read(tick.members()));
  }

  private void exchangeCallers(TickFindings tick) {
    outage.exchangeCallers(tick.secret(), tick.members());
  }

  private void completeOrigins(TickFindings tick) {
    origins.tick(tick.secret(), tick.members());
  }

  private void catchUp(TickFindings tick) {
    tick.require(() -> conditions.missing(tick.secret(), tick.members()));
  }

  private void advanceMembership(TickFindings tick) {
    membership.advance(tick.secret(), tick.members());
  }

  private void learnImage(TickFindings tick) {
    handovers.learnSoon(scheduler, ticker);
  }
}
