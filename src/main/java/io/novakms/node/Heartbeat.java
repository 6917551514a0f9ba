package io.novakms.node;

import io.novakms.config.KmsConfig;
import io.novakms.diagnostics.LogContext;
import io.novakms.model.Reason;
import io.novakms.model.Scheduler;
import io.novakms.model.Ticker;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;

/**
 * Drives the ticks: the first at once, then one every {@code KMS_NODE_TICK_SECONDS}, counted from
 * start to start. Ticks never overlap: a tick that outlasts {@code KMS_NODE_TICK_TIMEOUT_SECONDS}
 * is interrupted and loses its right to move the gate before the next one starts.
 */
public final class Heartbeat {
  private static final System.Logger LOG = LogContext.logger("io.novakms.node");
  private static final int HISTORY = 60;
  private static final int MAX_GIVEN_UP = 3;

  /** The delay of the next tick that a busy machine may cause. */
  private static final Duration STALL_GRACE = Duration.ofSeconds(30);

  /** The work of each tick; {@link NodeTick#run}. */
  @FunctionalInterface
  public interface Work {
    /** Runs tick {@code number} as the holder of {@code control}. */
    TickReport run(long number, Gate.Control control);
  }

  private final Work work;
  private final Gate gate;
  private final KmsConfig.Tick settings;
  private final Ticker ticker;
  private final Scheduler scheduler;
  private final TickListener listener;
  private final Runnable afterTick;
  private final TimerWatch timer;
  private final Deque<TickReport> history = new ArrayDeque<>();
  private final List<Run> givenUp = new ArrayList<>();
  private Run running;
  private long nextStart;
  private long lastBegun;
  private long started;
  private boolean stopped;

  /**
   * A heartbeat before the first tick.
   *
   * @param work what ticks do
   * @param gate what it moves
   * @param settings interval and time-out
   * @param ticker measures both
   * @param scheduler runs each tick on a thread of its own
   * @param listener is notified of ticks
   * @param afterTick runs after each tick, however it ended
   */
  public Heartbeat(
      Work work,
      Gate gate,
      KmsConfig.Tick settings,
      Ticker ticker,
      Scheduler scheduler,
      TickListener listener,
      Runnable afterTick) {
    this.work = work;
    this.gate = gate;
    this.settings = settings;
    this.ticker = ticker;
    this.scheduler = scheduler;
    this.listener = listener;
    this.afterTick = afterTick;
    this.timer = new TimerWatch(ticker);
    this.nextStart = ticker.nanos();
    this.lastBegun = nextStart;
  }

  /**
   * To be called about every second by the server's timer: starts a tick where one is due, abandons
   * one that hangs, and notices a lease that ran out. Returns at once.
   */
  public void beat() {
    timer.beaten();
    gate.state();
    beat(false);
  }

  /**
   * To be called about every second by a watchdog on the monotonic clock: does the same as {@link
   * #beat} if the timer is late, or has not fired yet. Returns at once.
   */
  public void watch() {
    if (timer.isSilent()) {
      gate.state();
      beat(false);
    }
  }

  /** Starts a tick now, whether or not one is due; false where one is running. */
  public boolean tickNow() {
    return beat(true);
  }

  /** Makes the next tick due after {@code pause} at the latest. */
  public synchronized void tickWithin(Duration pause) {
    long due = ticker.nanos() + pause.toNanos();
    if (due - nextStart < 0) {
      nextStart = due;
    }
  }

  /** The latest tick that finished. */
  public synchronized Optional<TickReport> last() {
    return Optional.ofNullable(history.peekLast());
  }

  /** The latest ticks that finished, oldest first. */
  public synchronized List<TickReport> history() {
    return List.copyOf(history);
  }

  /**
   * Whether ticks still begin and end: false where so many hang that no further one is started, and
   * where none began for an interval, a time-out and half a minute on the monotonic clock. Only a
   * restart helps then. A stopped heartbeat counts as alive.
   */
  public synchronized boolean alive() {
    Duration stall = settings.interval().plus(settings.timeout()).plus(STALL_GRACE);
    boolean stalled = ticker.nanos() - lastBegun > stall.toNanos();
    return mayStart() && (stopped || !stalled);
  }

  private boolean mayStart() {
    givenUp.removeIf(run -> run.ended || !run.began);
    return givenUp.size() < MAX_GIVEN_UP;
  }

  /** Starts no further tick, interrupts the one that runs, and closes the gate. */
  public void stop() {
    stopTicks().ifPresent(Scheduler.Task::cancel);
  }

  private synchronized Optional<Scheduler.Task> stopTicks() {
    stopped = true;
    gate.stop();
    return Optional.ofNullable(running).map(run -> run.task);
  }

  private boolean beat(boolean atOnce) {
    // An interrupt blocks while its target hangs in a channel, and the probes need the lock.
    giveUpIfHung().ifPresent(Scheduler.Task::cancel);
    return startIfDue(atOnce);
  }

  private synchronized boolean startIfDue(boolean atOnce) {
    long now = ticker.nanos();
    if (stopped || running != null || !mayStart() || (!atOnce && now - nextStart < 0)) {
      return false;
    }
    nextStart = now + settings.interval().toNanos();
    running = new Run(++started, now, gate.takeControl());
    try {
      running.start();
    } catch (RejectedExecutionException e) {
      running = null;
      failed();
      LOG.log(Level.WARNING, "tick {0} not started: the server has no thread for it", started);
      return false;
    }
    return true;
  }

  /** Returns the task of a tick that has just been abandoned. */
  private synchronized Optional<Scheduler.Task> giveUpIfHung() {
    if (running == null || ticker.nanos() - running.start < settings.timeout().toNanos()) {
      return Optional.empty();
    }
    LOG.log(
        Level.WARNING,
        "tick {0} has hung for {1} s and is abandoned",
        running.number,
        settings.timeout().toSeconds());
    Gate.Control control = gate.takeControl();
    control.doubt(Reason.LEASE_EXPIRED, "tick " + running.number + " hung and was given up");
    failed();
    Scheduler.Task task = running.task;
    givenUp.add(running);
    running = null;
    return Optional.of(task);
  }

  private synchronized void finish(Run run, TickReport report) {
    run.ended = true;
    if (run != running) {
      return;
    }
    running = null;
    if (report == null) {
      failed();
      return;
    }
    listener.finished(report);
    afterTick.run();
    history.addLast(report);
    if (history.size() > HISTORY) {
      history.removeFirst();
    }
  }

  private void failed() {
    listener.failed();
    afterTick.run();
  }

  private synchronized void noteBegin() {
    lastBegun = ticker.nanos();
  }

  private final class Run {
    private final long number;
    private final long start;
    private final Gate.Control control;
    private Scheduler.Task task = () -> {};
    private volatile boolean began;
    private volatile boolean ended;

    Run(long number, long start, Gate.Control control) {
      this.number = number;
      this.start = start;
      this.control = control;
    }

    void start() {
      task = scheduler.start(() -> LogContext.tick(number).run(this::tick));
    }

    private void tick() {
      began = true;
      noteBegin();
      TickReport report = null;
      try {
        report = work.run(number, control);
      } catch (Error e) {
        LOG.log(Level.ERROR, "tick " + number + " failed", e);
        control.doubt(Reason.INTERNAL_ERROR, "internal error; see this node's log");
        throw e;
      } finally {
        finish(this, report);
      }
    }
  }
}
