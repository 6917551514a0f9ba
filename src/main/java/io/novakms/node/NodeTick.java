package io.novakms.node;

import io.novakms.diagnostics.LogContext;
import io.novakms.disk.DiskStalledException;
import io.novakms.model.NotReady;
import io.novakms.model.Plural;
import io.novakms.model.Reason;
import io.novakms.model.TeePublicKey;
import io.novakms.model.Ticker;
import io.novakms.model.Wallet;
import io.novakms.node.TickReport.Outcome;
import io.novakms.node.TickReport.StepReport;
import io.novakms.peer.PeerCache;
import io.novakms.peer.PeerSet;
import io.novakms.registry.Chain;
import io.novakms.registry.ChainSnapshot;
import io.novakms.registry.Member;
import io.novakms.registry.rpc.ChainBlock;
import io.novakms.registry.rpc.ChainException;
import io.novakms.secret.SecretCheck;
import io.novakms.secret.VerifiedSecret;
import io.novakms.tee.Tee;
import io.novakms.tee.TeeException;
import io.novakms.tee.TeeIdentity;
import java.lang.System.Logger.Level;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * One tick: discover, verify self, check the secret, open the gate, push. Each step begins only
 * after the one before it succeeded. A fault that a step verified closes the gate at once; a
 * failure to verify leaves an open gate to its lease.
 */
public final class NodeTick {
  private static final System.Logger LOG = LogContext.logger("io.novakms.node");

  /** Compares this node's clock with others; {@link ClockSkewMonitor#check}. */
  @FunctionalInterface
  public interface ClockCheck {
    /** Returns the clock's fault, or empty; bounded in time. */
    Optional<String> check(ChainBlock block, PeerSet peers);
  }

  /**
   * The parts of the node that a tick calls.
   *
   * @param registry the source of truth for the members and the secret's hash
   * @param tee holds the keys of this node
   * @param peers receives every new snapshot of the chain
   * @param secret checks, fetches or generates the master secret
   * @param clocks finds a wrong clock, with which a node must not stamp writes
   * @param sync catches up with the other members, and pushes deltas
   * @param outage keeps the node ready for an outage of the chain
   * @param operator follows an operator's decisions
   */
  public record Parts(
      Chain registry,
      Tee tee,
      PeerCache peers,
      SecretSteps secret,
      ClockCheck clocks,
      SyncSteps sync,
      OutageSteps outage,
      OperatorSteps operator) {}

  private final Parts node;
  private final Tee tee;
  private final Duration lease;
  private final Clock clock;
  private final Ticker ticker;
  private volatile boolean wasRegistered;
  private volatile boolean hasPostponed;

  /**
   * Creates the tick of a node.
   *
   * @param lease how long the gate stays open after a tick began that verified everything
   * @param clock for reports
   * @param ticker for the lease
   */
  public NodeTick(Parts node, Duration lease, Clock clock, Ticker ticker) {
    this.node = node;
    this.tee = node.tee();
    this.lease = lease;
    this.clock = clock;
    this.ticker = ticker;
  }

  /** Runs the steps, moves the gate by {@code gate}, and returns a report. Throws nothing. */
  public TickReport run(long number, Gate.Control gate) {
    // These come before the chain is read, so that they also work while it is unreachable.
    node.operator().followSettings();
    node.outage().watch();
    return new Run(number, gate).run();
  }

  private record Ended(Outcome outcome, String detail) {
    static Ended ok(String detail) {
      return new Ended(Outcome.OK, detail);
    }
  }

  private final class Run {
    private final long number;
    private final Gate.Control gate;
    private final TickGuard guard;
    private final Instant startedAt = clock.instant();
    private final long start = ticker.nanos();
    private final List<StepReport> steps = new ArrayList<>();

    // Set by the steps, each for those after it.
    private ChainSnapshot snapshot;
    private PeerSet members;
    private Member self;
    private VerifiedSecret secret;

    Run(long number, Gate.Control gate) {
      this.number = number;
      this.gate = gate;
      this.guard = new TickGuard(gate::isCurrent);
    }

    TickReport run() {
      boolean done =
          step(Step.DISCOVER, this::discover)
              && step(Step.VERIFY_SELF, this::verifySelf)
              && step(Step.CHECK_SECRET, this::checkSecret)
              && step(Step.OPEN_GATE, this::openGate)
              && step(Step.PUSH, this::pushDeltas);
      LOG.log(Level.DEBUG, "tick {0} {1}", number, done ? "finished" : "stopped");
      return new TickReport(
          number,
          startedAt,
          ticker.since(start),
          steps,
          Optional.ofNullable(snapshot).map(ChainSnapshot::block),
          snapshot == null ? 0 : snapshot.roundTrips());
    }

    private Ended discover() {
      Wallet wallet = tee.wallet();
      snapshot = guard.get(node.registry()::read);
      members = node.peers().refresh(snapshot);
      Optional<Member> record = snapshot.member(wallet);
      Optional<String> unknown = whyUnknown(wallet);
      if (unknown.isPresent()) {
        String why = "this node's own record can't be read: " + unknown.get();
        gate.doubt(Reason.CHAIN_UNREACHABLE, why);
        return new Ended(Outcome.FAILED, why);
      }
      if (record.isEmpty() || !record.get().isEligible()) {
        boolean wasMember = gate.isVerified();
        Ended closed = close(Reason.NOT_REGISTERED, whyNotRegistered(wallet, record));
        // The gate closes first, so that no write arrives after the records are handed over.
        if (wasMember) {
          node.operator().handOverRecords();
        }
        guard.run(() -> node.sync().noteAbsence(members));
        return closed;
      }
      self = record.get();
      wasRegistered = true;
      guard.run(
          node.sync()::readJournalNote,
          () -> node.outage().end(members),
          () -> node.sync().probePeers(members),
          node.outage()::prepare);
      return Ended.ok(
          Plural.of(members.peers().size(), "peer") + " at block " + snapshot.block().number());
    }

    /** Why this node's own record can't be used; empty where it can, or there is none. */
    private Optional<String> whyUnknown(Wallet wallet) {
      return snapshot.age(wallet).compareTo(lease) >= 0
          ? Optional.of("the provider has not returned it for a whole lease")
          : Optional.ofNullable(
              snapshot.unknown().getOrDefault(wallet, snapshot.contradicted().get(wallet)));
    }

    private Ended verifySelf() {
      TeeIdentity now = guard.get(tee::identityNow);
      if (!now.equals(new TeeIdentity(tee.wallet(), tee.publicKey()))) {
        return close(
            Reason.TEE_KEY_MISMATCH,
            "the TEE's keys have changed since this node started; restart the node");
      }
      TeePublicKey registered;
      try {
        registered = TeePublicKey.parse(self.instance().teePublicKey());
      } catch (IllegalArgumentException e) {
        return close(Reason.TEE_KEY_MISMATCH, "the registered teePubkey is not a P-384 key");
      }
      return registered.equals(now.publicKey())
          ? Ended.ok("")
          : close(Reason.TEE_KEY_MISMATCH, "the registered teePubkey is another TEE's");
    }

    private Ended checkSecret() {
      SecretCheck check = guard.get(() -> node.secret().check(snapshot, self, members));
      if (check instanceof SecretCheck.NotYet notYet) {
        return close(notYet.reason(), notYet.detail());
      }
      secret = ((SecretCheck.Verified) check).secret();
      gate.verified(secret, start + lease.toNanos());
      return Ended.ok("the secret's hash is the chain's");
    }

    private Ended openGate() {
      // An abandoned tick may hold a former secret, and must not restore it.
      guard.run(() -> gate.closeToOthersThan(secret));
      Optional<String> wrong = guard.get(() -> node.clocks().check(snapshot.block(), members));
      if (wrong.isPresent()) {
        gate.closeToApps(Reason.CLOCK_SKEW, wrong.get());
        return stopped(Reason.CLOCK_SKEW, wrong.get());
      }
      long begun = ticker.nanos();
      Optional<NotReady> missing = prepareToServe();
      if (missing.isPresent()) {
        gate.closeToApps(missing.get().reason(), missing.get().detail());
        return stopped(missing.get().reason(), missing.get().detail());
      }
      // After a long wait for silent members, the lease would end before the next tick renews it.
      // That tick is due already, and opens however long it takes.
      boolean isLate = ticker.nanos() - begun > lease.multipliedBy(2).dividedBy(3).toNanos();
      hasPostponed = isLate && !hasPostponed && !gate.isOpen();
      if (hasPostponed) {
        return new Ended(Outcome.STOPPED, "ready; the next tick opens the gate with a new lease");
      }
      // This node's former record counts as long as it would have without this tick.
      Duration rest = lease.minus(snapshot.age(tee.wallet()));
      boolean open = gate.open(secret, start + rest.toNanos());
      return Ended.ok(open ? "" : "verified; the gate stays closed, as an operator drained it");
    }

    /** Returns the first reason why apps can't be served yet, if there is one. */
    private Optional<NotReady> prepareToServe() {
      // Claims come before the catch-up, because a claim that this node forgot blocks the others'
      // writes for as long as the catch-up takes.
      Optional<NotReady> missing = node.sync().joinMembers(secret, members, guard);
      guard.run(
          () -> node.outage().exchangeCallers(secret, members),
          () -> node.secret().completeOrigins(secret, members));
      return guard.get(() -> node.sync().catchUp(secret, members, missing, guard));
    }

    private Ended pushDeltas() {
      return Ended.ok(guard.get(() -> node.sync().pushDeltas(secret, members, guard)));
    }

    private Ended close(Reason reason, String detail) {
      gate.close(reason, detail);
      return stopped(reason, detail);
    }

    private Ended stopped(Reason reason, String detail) {
      return new Ended(Outcome.STOPPED, reason.code() + ": " + detail);
    }

    /**
     * Runs one step and keeps its report. The broad catch is meant: this is the outermost entry of
     * the timer, and nothing may stop the next tick.
     */
    private boolean step(Step step, Supplier<Ended> body) {
      long begun = ticker.nanos();
      Ended ended;
      try {
        ended = body.get();
      } catch (TickGuard.AbandonedException e) {
        ended = new Ended(Outcome.FAILED, e.getMessage());
      } catch (DiskStalledException e) {
        ended = failed(step, Reason.DISK_STALLED, e.getMessage());
      } catch (ChainException e) {
        ended = failed(step, Reason.CHAIN_UNREACHABLE, e.getMessage());
      } catch (TeeException e) {
        ended = failed(step, Reason.TEE_UNREACHABLE, e.getMessage());
      } catch (RuntimeException e) {
        LOG.log(Level.ERROR, "tick " + number + " failed at step " + step.word(), e);
        ended = failed(step, Reason.INTERNAL_ERROR, "internal error; see this node's log");
      }
      steps.add(new StepReport(step, ended.outcome(), ticker.since(begun), ended.detail()));
      return ended.outcome() == Outcome.OK;
    }

    private Ended failed(Step step, Reason reason, String detail) {
      if (step != Step.PUSH) {
        gate.doubt(reason, detail);
      }
      return new Ended(Outcome.FAILED, detail);
    }

    private String whyNotRegistered(Wallet wallet, Optional<Member> record) {
      String finding = RegistrationAdvice.finding(wallet, record);
      // A former member has the right keys and settings, and its gate must close without a delay.
      if (wasRegistered) {
        return finding;
      }
      Optional<String> advice = node.registry().wrongSettings();
      if (advice.isEmpty() && record.isEmpty()) {
        advice = Optional.of(RegistrationAdvice.forUnknownWallet(tee.keyOrigin()));
      }
      return finding + advice.map(text -> ". " + text).orElse("");
    }
  }
}
