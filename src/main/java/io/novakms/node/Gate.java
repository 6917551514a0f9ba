package io.novakms.node;

import io.novakms.diagnostics.Counts;
import io.novakms.diagnostics.LogContext;
import io.novakms.model.KmsException;
import io.novakms.model.Reason;
import io.novakms.model.Ticker;
import io.novakms.node.GateState.Grace;
import io.novakms.node.GateState.Serving;
import io.novakms.node.GateState.Unavailable;
import io.novakms.secret.VerifiedSecret;
import java.lang.System.Logger.Level;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.UnaryOperator;

/**
 * Decides whether this node serves. Only the gate gives out what requests need, so no request
 * passes a closed gate. An open gate is a lease: it closes by itself when the lease is not renewed,
 * and where the wall clock is set, which stamps what apps write, until a tick has held that against
 * other clocks. Reading it takes no lock.
 *
 * <p>Ticks and operators set it independently. Ticks open and close it by what they verified. An
 * operator may {@link #drain} it: then it is closed to apps until {@link #resume}, whatever the
 * ticks find, while the ticks continue. The drain is kept in memory only: a restarted node is not
 * drained.
 *
 * <p>While the members confirm an outage of the chain, {@link ChainGrace} keeps the gate open after
 * the lease. Permits then say so, and only requests of apps that need no other member are served.
 *
 * <p>Requests of other nodes are admitted while the gate is closed, too, as long as the secret is
 * verified: a legacy node never repeats a refused push, and nodes that waited for each other's data
 * would never give the secret away.
 */
public final class Gate {
  private static final System.Logger LOG = LogContext.logger("io.novakms.gate");

  /** The reasons for which an operator closes it; these are logged without a warning. */
  private static final Set<Reason> ASKED_FOR = Set.of(Reason.DRAINED, Reason.STOPPING);

  /** By how much clocks may always differ. */
  private static final Duration LEAST_STEP = Duration.ofSeconds(5);

  private static final Duration LONG_PAUSE = Duration.ofSeconds(1);
  private static final long NANOS_PER_MS = 1_000_000;

  private final Clock clock;
  private final Ticker ticker;
  private final long maxStepMs;
  private final AtomicReference<GateStatus> status;
  private final InFlightRequests requests = new InFlightRequests();
  private final LongAdder openings = new LongAdder();
  private final Counts<Reason> closings = new Counts<>(List.of(Reason.values()));
  private volatile Verified verified;

  /** How far the wall clock was ahead of the ticker when the lease was last renewed. */
  private volatile long aheadMs;

  /** The gate as the last good reading opened it; null if a tick has learnt anything since. */
  private volatile Serving basis;

  private Control control;
  private boolean stopped;

  /** A secret whose hash the chain shows, and until when that is known. */
  private record Verified(VerifiedSecret secret, long leaseEnd) {}

  /**
   * A closed gate.
   *
   * @param maxStep by how much the wall clock may be set between two ticks: {@code
   *     MAX_CLOCK_SKEW_MS}; five seconds where it is less
   */
  public Gate(Clock clock, Ticker ticker, Duration maxStep) {
    this.clock = clock;
    this.ticker = ticker;
    this.maxStepMs = Math.max(maxStep.toMillis(), LEAST_STEP.toMillis());
    GateState starting =
        new Unavailable(Reason.STARTING, "no tick has finished yet", clock.instant());
    this.status = new AtomicReference<>(new GateStatus(starting, null));
  }

  /**
   * The state now. A lease that has run out reads as {@link Unavailable} from the first reading on.
   */
  public GateState state() {
    return currentStatus().effective();
  }

  /** The gate now, without what an open one holds; from one reading of its state. */
  public GateSnapshot snapshot() {
    GateStatus now = currentStatus();
    Duration left = now.effective() instanceof Serving open ? leaseLeft(open) : Duration.ZERO;
    Optional<Serving> verified =
        now.verified() instanceof Serving open ? Optional.of(open) : Optional.empty();
    return new GateSnapshot(
        now.effective() instanceof Unavailable closed ? Optional.of(closed) : Optional.empty(),
        verified.map(Serving::doubt),
        now.effective().since(),
        left,
        verified.filter(Serving::isInGrace).map(open -> ticker.until(open.grace().end())),
        now.isDrained(),
        openings());
  }

  /**
   * What requests need, where the gate is open.
   *
   * @throws KmsException of kind UNAVAILABLE where it is closed; the message has the reason's code
   */
  public Serving serving() {
    return switch (state()) {
      case Serving open -> open;
      case Unavailable closed -> throw notServing(closed.reason());
    };
  }

  /**
   * Admits a request of an app, where the gate is open. A drain waits for its end.
   *
   * @throws KmsException as {@link #serving}
   */
  public GatePermit enter() {
    requests.enter();
    try {
      Serving open = serving();
      return new GatePermit(open.secret(), open.leaseEnd(), open.isInGrace(), requests::leave);
    } catch (KmsException e) {
      requests.leave();
      throw e;
    }
  }

  /**
   * Admits a request of another node, where the ticks verified the secret: also while this node is
   * drained, or waits for data. This node may be the only one with the secret or with some change,
   * and other nodes have to be able to send it their changes.
   *
   * @throws KmsException of kind UNAVAILABLE where the secret is not verified
   */
  public GatePermit enterAsPeer() {
    GateState state = currentStatus().verified();
    Reason why = state instanceof Unavailable closed ? closed.reason() : Reason.CHAIN_UNREACHABLE;
    return peerPermit(state).orElseThrow(() -> notServing(why));
  }

  /**
   * As {@link #enterAsPeer}, and also after the lease, with a permit that is {@linkplain
   * GatePermit#isInGrace in grace}: members must still be able to ask each other about an outage.
   */
  public GatePermit enterAsLastKnownPeer() {
    Verified known = verified;
    return known == null
        ? enterAsPeer()
        : peerPermit(currentStatus().verified())
            .orElseGet(() -> new GatePermit(known.secret(), known.leaseEnd(), true, () -> {}));
  }

  private Optional<GatePermit> peerPermit(GateState state) {
    if (state instanceof Serving open && !open.isInGrace()) {
      return Optional.of(new GatePermit(open.secret(), open.leaseEnd(), false, () -> {}));
    }
    return Optional.ofNullable(verified)
        .filter(known -> known.leaseEnd() - ticker.nanos() > 0)
        .map(known -> new GatePermit(known.secret(), known.leaseEnd(), false, () -> {}));
  }

  /** Returns the secret that the ticks verified last, unless they have found a fault since. */
  public Optional<VerifiedSecret> lastVerifiedSecret() {
    return Optional.ofNullable(verified).map(Verified::secret);
  }

  /** Returns the state from which a grace period may follow; empty if there may be none. */
  Optional<Serving> basis() {
    return Optional.ofNullable(basis);
  }

  /** Allows no further confirmation of an outage until a tick opens the gate again. */
  synchronized void forgetBasis() {
    basis = null;
  }

  /**
   * Keeps the gate open after the lease of {@code from}, or opens it again. Does nothing if {@code
   * from} is no longer the {@link #basis}, or the wall clock was set since: the machine may have
   * been suspended, which the ticker does not count.
   *
   * @param confirmedUntil until when the members' confirmations count, on the ticker
   * @param end when the grace period ends, on the ticker
   */
  synchronized void extend(Serving from, long confirmedUntil, long end) {
    long until = confirmedUntil - end < 0 ? confirmedUntil : end;
    if (!from.equals(basis) || isClockSet() || until - ticker.nanos() <= 0) {
      return;
    }
    currentStatus();
    move(now -> now.with(extended(now.verified(), from, until, end)));
  }

  /** Lets the members' confirmations count until {@code until} of the ticker at most. */
  synchronized void shortenGrace(long until) {
    move(
        now ->
            now.verified() instanceof Serving open
                    && open.grace() != null
                    && open.grace().confirmedUntil() - until > 0
                ? now.with(open.with(new Grace(until, open.grace().end(), open.grace().hasBegun())))
                : now);
  }

  private Serving extended(GateState now, Serving from, long until, long end) {
    Grace grace = new Grace(until, end, from.leaseEnd() - ticker.nanos() <= 0);
    return now instanceof Serving open
        ? open.with(grace)
        : new Serving(from.secret(), clock.instant(), from.leaseEnd(), (Unavailable) now, grace);
  }

  /** Admits no further request of an app; admitted ones continue. Idempotent. */
  public void drain() {
    move(now -> unexpired(now).drained(clock.instant()));
  }

  /** Undoes {@link #drain}: the gate is open at once, where the ticks verified everything. */
  public void resume() {
    move(now -> unexpired(now).resumed(clock.instant()));
  }

  /** Returns whether the node is in its grace period, drained or not. */
  public boolean isInGrace() {
    return currentStatus().verified() instanceof Serving open && open.isInGrace();
  }

  /** Returns whether the gate is open, or would be without a drain. */
  public boolean isReady() {
    return currentStatus().verified() instanceof Serving;
  }

  /** Returns whether the gate is closed for one of {@code reasons}. */
  public boolean isClosedFor(Reason... reasons) {
    return state() instanceof Unavailable closed && List.of(reasons).contains(closed.reason());
  }

  /** Whether an operator holds the gate closed, with or without another reason. */
  public boolean isDrained() {
    return status.get().isDrained();
  }

  /**
   * Completes as soon as no request of an app is under way; to be cancelled where it is not waited
   * for any more.
   */
  public CompletableFuture<Void> quiet() {
    return requests.none();
  }

  /** Returns whether no request of an app is under way. */
  boolean isQuiet() {
    return requests.isEmpty();
  }

  /** How much of a lease, or in grace of its confirmation, is left; zero where it has run out. */
  public Duration leaseLeft(Serving serving) {
    return ticker.until(
        serving.isInGrace() ? serving.grace().confirmedUntil() : serving.leaseEnd());
  }

  /** How often it opened fully. The end of a grace period counts, since pushes were refused. */
  public long openings() {
    return openings.sum();
  }

  /** How often it closed, or stayed closed for another reason, by the reason from then on. */
  public Counts<Reason> closings() {
    return closings;
  }

  /** Takes the right to move the gate; a former holder has lost it. */
  synchronized Control takeControl() {
    control = new Control();
    return control;
  }

  /** Closes the gate for good, regardless of who has the right to move it. */
  synchronized void stop() {
    stopped = true;
    basis = null;
    verified = null;
    GateState end = new Unavailable(Reason.STOPPING, "the node stops", clock.instant());
    move(now -> now.with(end));
  }

  /**
   * The right to move the gate. A tick that was abandoned as hung has lost it, and can't open the
   * gate any more.
   */
  public final class Control {
    private Control() {}

    /**
     * Opens the gate, or renews its lease, until {@code leaseEnd} on the ticker.
     *
     * @return false where it is drained, and will be open once it is resumed
     */
    boolean open(VerifiedSecret secret, long leaseEnd) {
      change(
          now -> {
            boolean was = now instanceof Serving;
            aheadMs = aheadMsNow();
            basis = new Serving(secret, was ? now.since() : clock.instant(), leaseEnd, null, null);
            return basis;
          });
      return !isDrained();
    }

    /** Closes a gate that is open with another secret than {@code secret}. */
    void closeToOthersThan(VerifiedSecret secret) {
      change(
          now ->
              now instanceof Serving open && !open.secret().hash().equals(secret.hash())
                  ? closed(now, Reason.AWAITING_SNAPSHOT, "the cluster has another master secret")
                  : now);
    }

    /**
     * The secret was verified: requests of other nodes are admitted until {@code leaseEnd}, open or
     * not.
     */
    void verified(VerifiedSecret secret, long leaseEnd) {
      synchronized (Gate.this) {
        if (isCurrent()) {
          verified = new Verified(secret, leaseEnd);
        }
      }
    }

    /** See {@link Gate#isReady}. */
    boolean isOpen() {
      return isReady();
    }

    /** Whether the latest ticks, as far as they found out, verified the secret. */
    boolean isVerified() {
      return verified != null;
    }

    /**
     * Closes the gate to apps and nodes at once: the tick verified that this node must not serve.
     */
    void close(Reason reason, String detail) {
      synchronized (Gate.this) {
        if (isCurrent()) {
          verified = null;
          basis = null;
        }
      }
      change(now -> closed(now, reason, detail));
    }

    /** Closes the gate to apps, while the secret is {@linkplain #verified verified}. */
    void closeToApps(Reason reason, String detail) {
      change(now -> closed(now, reason, detail));
    }

    /** Leaves an open gate open for the rest of its lease: the tick could not verify it. */
    void doubt(Reason reason, String detail) {
      change(
          now ->
              now instanceof Serving open
                  ? new Serving(
                      open.secret(),
                      open.since(),
                      open.leaseEnd(),
                      new Unavailable(reason, detail, clock.instant()),
                      open.grace())
                  : closed(now, reason, detail));
    }

    /** Whether this right is still valid; false once its tick was abandoned. */
    boolean isCurrent() {
      synchronized (Gate.this) {
        return control == this && !stopped;
      }
    }

    private void change(UnaryOperator<GateState> next) {
      synchronized (Gate.this) {
        if (!isCurrent()) {
          return;
        }
        currentStatus(); // A lease that ran out is seen to have done so before it is renewed.
        move(now -> now.with(next.apply(now.verified())));
      }
    }

    private GateState closed(GateState now, Reason reason, String detail) {
      boolean same = now instanceof Unavailable closed && closed.reason() == reason;
      return new Unavailable(reason, detail, same ? now.since() : clock.instant());
    }
  }

  private Unavailable expired(Serving serving) {
    if (serving.isInGrace()) {
      String why =
          ticker.until(serving.grace().end()).isZero()
              ? "the grace period (KMS_CHAIN_GRACE_SECONDS) is over"
              : "the members no longer confirm that none of them reads the chain";
      return new Unavailable(Reason.CHAIN_UNREACHABLE, why, clock.instant());
    }
    Unavailable doubt = serving.doubt();
    return doubt != null
        ? new Unavailable(doubt.reason(), doubt.detail(), clock.instant())
        : new Unavailable(
            Reason.LEASE_EXPIRED, "no tick finished before the lease ran out", clock.instant());
  }

  private GateStatus currentStatus() {
    GateStatus seen = status.get();
    return unexpired(seen) == seen ? seen : move(this::unexpired);
  }

  private GateStatus unexpired(GateStatus seen) {
    if (!(seen.verified() instanceof Serving open)) {
      return seen;
    }
    if (isClockSet()) {
      String why =
          "this node's clock was set since the last tick; the next tick compares it with "
              + "the other clocks";
      return seen.with(new Unavailable(Reason.CLOCK_SKEW, why, clock.instant()));
    }
    if (!leaseLeft(open).isZero()) {
      return seen;
    }
    Grace grace = open.grace();
    return grace == null || ticker.until(grace.confirmedUntil()).isZero()
        ? seen.with(expired(open))
        : seen.with(open.with(new Grace(grace.confirmedUntil(), grace.end(), true)));
  }

  private boolean isClockSet() {
    return Math.abs(aheadMsNow() - aheadMs) > maxStepMs;
  }

  /** Both clocks have to be read at one moment: where the thread paused in between, once more. */
  private long aheadMsNow() {
    long nanos;
    long millis;
    do {
      nanos = ticker.nanos();
      millis = clock.millis();
    } while (ticker.nanos() - nanos > LONG_PAUSE.toNanos());
    return millis - nanos / NANOS_PER_MS;
  }

  private GateStatus move(UnaryOperator<GateStatus> next) {
    GateStatus from;
    GateStatus to;
    do {
      from = status.get();
      to = next.apply(from);
    } while (!status.compareAndSet(from, to));
    logTransition(from.effective(), to.effective());
    return to;
  }

  private static KmsException notServing(Reason reason) {
    return KmsException.unavailable("this node is not serving: " + reason.code());
  }

  /** A grace period can begin before a tick has failed, and is then logged again with its cause. */
  private static boolean isSameForLog(Serving before, Serving now) {
    boolean learnsCause = now.isInGrace() && !knowsCause(before) && knowsCause(now);
    return before.isInGrace() == now.isInGrace() && !learnsCause;
  }

  private static boolean knowsCause(Serving open) {
    return open.doubt() != null && GateSnapshot.namesCause(open.doubt());
  }

  private void logTransition(GateState from, GateState to) {
    if (to instanceof Serving open) {
      if (from instanceof Serving before && isSameForLog(before, open)) {
        return;
      }
      if (open.isInGrace()) {
        LOG.log(
            Level.WARNING,
            "gate in grace: no member reads the chain; this node refuses writes, and serves keys"
                + " and stored values for at most {0} s. Cause: {1}",
            Long.toString(ticker.until(open.grace().end()).toSeconds()),
            GateSnapshot.graceCause(Optional.ofNullable(open.doubt())));
      } else {
        openings.increment();
        LOG.log(Level.INFO, "gate open: serving");
      }
    } else if (to instanceof Unavailable closed
        && !(from instanceof Unavailable before && before.reason() == closed.reason())) {
      closings.add(closed.reason());
      boolean unasked = from instanceof Serving && !ASKED_FOR.contains(closed.reason());
      Level level = unasked ? Level.WARNING : Level.INFO;
      LOG.log(level, "gate closed: {0} ({1})", closed.reason().code(), closed.detail());
    }
  }
}
