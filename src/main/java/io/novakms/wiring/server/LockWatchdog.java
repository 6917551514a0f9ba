package io.novakms.wiring.server;

import io.novakms.diagnostics.LogContext;
import io.novakms.model.Scheduler;
import io.novakms.model.Ticker;
import io.novakms.model.Wallet;
import io.novakms.peer.PeerCache;
import io.novakms.peer.PeerHealthMonitor;
import io.novakms.peer.Probe;
import io.novakms.sync.push.DeltaPush;
import io.novakms.sync.push.PeerProgress;
import io.novakms.wiring.NodeScoped;
import io.novakms.wiring.NodeShutdown;
import io.novakms.wiring.World;
import jakarta.inject.Inject;
import java.lang.System.Logger.Level;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Has a process started again in which an error of the Java machine, such as a stack that
 * overflowed, left a lock held for ever. The error alone is no reason, since a stranger may find a
 * way to cause it: a thread has to wait for a lock in vain. Safe for use by many threads.
 */
@NodeScoped
public class LockWatchdog {
  private static final System.Logger LOG = LogContext.logger("io.novakms.node");
  private static final Duration INTERVAL = Duration.ofSeconds(5);
  private static final int MOST_CAUSES = 16;

  private final Scheduler scheduler;
  private final Ticker ticker;
  private final BooleanSupplier mayEnd;
  private final Optional<Runnable> end;
  private final AbandonedLocks locks =
      new AbandonedLocks(ManagementFactory.getThreadMXBean()::getAllThreadIds);
  private final AtomicBoolean watches = new AtomicBoolean();
  private boolean hasReported;

  /** Watches over the process of {@code node}. */
  @Inject
  public LockWatchdog(
      NodeShutdown node, PeerCache peers, PeerHealthMonitor health, DeltaPush push, World world) {
    this(
        world.scheduler(),
        world.ticker(),
        () ->
            RestartTurn.isNow(
                peers.current(), peer -> standsIn(health, push, peer), world.clock().instant()),
        ProcessEnd.of(node));
  }

  /**
   * A watchdog over this process.
   *
   * @param mayEnd whether it may end now, as far as others are concerned
   * @param end ends it; empty where only its operator may
   */
  LockWatchdog(Scheduler scheduler, Ticker ticker, BooleanSupplier mayEnd, Optional<Runnable> end) {
    this.scheduler = scheduler;
    this.ticker = ticker;
    this.mayEnd = mayEnd;
    this.end = end;
  }

  /**
   * Is notified of what ended a request. Looks at locks from the first error of the machine on.
   *
   * @param requests lists the virtual threads of the requests in progress
   */
  public void note(Throwable thrown, Supplier<List<Thread>> requests) {
    if (isOfTheMachine(thrown) && watches.compareAndSet(false, true)) {
      LOG.log(
          Level.WARNING,
          "a JVM error may have left a lock held: this node now watches for threads that "
              + "are stuck on one");
      lookLater(requests);
    }
  }

  private void lookLater(Supplier<List<Thread>> requests) {
    scheduler.after(INTERVAL, () -> look(requests));
  }

  private void look(Supplier<List<Thread>> requests) {
    Optional<String> waiting = locks.threadThatWaits(ticker.nanos(), requests.get());
    waiting.ifPresent(this::logWaiting);
    if (waiting.isPresent() && end.isPresent() && mayEnd.getAsBoolean()) {
      LOG.log(
          Level.ERROR, "this node hands over what it has and exits, so that it can be restarted");
      scheduler.start(end.get());
    } else {
      lookLater(requests);
    }
  }

  private void logWaiting(String thread) {
    if (!hasReported) {
      hasReported = true;
      LOG.log(
          Level.ERROR,
          "a lock is never released, and the thread {0} waits for it; only a restart "
              + "fixes that. {1}",
          thread,
          end.isPresent()
              ? "This node will exit as soon as enough other nodes serve"
              : "Restart this server while another node serves");
    }
  }

  private static boolean isOfTheMachine(Throwable thrown) {
    return Stream.iterate(thrown, Objects::nonNull, Throwable::getCause)
        .limit(MOST_CAUSES)
        .anyMatch(VirtualMachineError.class::isInstance);
  }

  private static boolean standsIn(PeerHealthMonitor health, DeltaPush push, Wallet peer) {
    return health
            .of(peer)
            .filter(Probe::reachable)
            .flatMap(Probe::status)
            .filter(reported -> reported.serviceAvailable() && reported.hasSecret())
            .isPresent()
        && push.status().stream().map(PeerProgress::peer).anyMatch(peer::equals)
        && push.lacking().stream().map(PeerProgress::peer).noneMatch(peer::equals);
  }
}
