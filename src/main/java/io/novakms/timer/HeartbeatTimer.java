package io.novakms.timer;

import io.novakms.diagnostics.LogContext;
import io.novakms.node.Heartbeat;
import io.novakms.wiring.TickBean;
import io.novakms.wiring.server.Certificates;
import io.novakms.wiring.server.OpenPorts;
import jakarta.annotation.PostConstruct;
import jakarta.annotation.PreDestroy;
import jakarta.annotation.Resource;
import jakarta.ejb.ConcurrencyManagement;
import jakarta.ejb.ConcurrencyManagementType;
import jakarta.ejb.Schedule;
import jakarta.ejb.Singleton;
import jakarta.ejb.Startup;
import jakarta.ejb.TransactionAttribute;
import jakarta.ejb.TransactionAttributeType;
import jakarta.enterprise.concurrent.ManagedThreadFactory;
import jakarta.inject.Inject;
import java.lang.System.Logger.Level;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Lets the heart beat: at once when the application starts, then every second, until it stops. A
 * watchdog beats in the place of a timer that misses its time. It has its own thread, because a
 * suspended WildFly holds back timers and managed executors, and the node would seem to be dead.
 * When a tick is due, and that two never overlap, is the {@link Heartbeat}'s business; a beat
 * returns at once, so the timer's thread is never held.
 *
 * <p>Concurrency is the bean's own, as the heartbeat has its own lock and a beat must not queue
 * behind another. No transaction: nothing that a beat does could be rolled back.
 */
@Singleton
@Startup
@ConcurrencyManagement(ConcurrencyManagementType.BEAN)
@TransactionAttribute(TransactionAttributeType.NOT_SUPPORTED)
public class HeartbeatTimer {
  private static final System.Logger LOG = LogContext.logger("io.novakms.timer");

  @Inject private TickBean tick;
  @Inject private OpenPorts ports;
  @Inject private Certificates certificates;
  @Resource private ManagedThreadFactory threads;
  private ScheduledExecutorService watchdog;

  /**
   * Not the server's executor. Payara starts that one's thread for the application that first uses
   * it, and the thread keeps that application's class loader for good.
   */
  private ScheduledExecutorService upkeep;

  /** The first beat, with the start of the application; and the watchdog's. */
  @PostConstruct
  void start() {
    // This must not count as a timer event, because the server may start its timers much later.
    watch();
    try {
      watchdog = Executors.newSingleThreadScheduledExecutor(threads);
      watchdog.scheduleWithFixedDelay(this::watch, 1, 1, TimeUnit.SECONDS);
      // A thread of its own: the server may take its time to open a port.
      upkeep = Executors.newSingleThreadScheduledExecutor(threads);
      upkeep.scheduleWithFixedDelay(ports::keep, 1, 1, TimeUnit.SECONDS);
      upkeep.scheduleWithFixedDelay(certificates::check, 1, 1, TimeUnit.SECONDS);
    } catch (RejectedExecutionException e) {
      LOG.log(
          Level.WARNING,
          "the server has no thread for a watchdog: ticks stop while its clock is stepped back, and certificates are not monitored");
    }
  }

  /**
   * Every second of the monotonic clock. The server's calendar timer waits for a time of the wall
   * clock, and so stops where that steps back; what the executor waits for is a time span.
   */
  private void watch() {
    try {
      tick.watch();
    } catch (RuntimeException | Error e) {
      // An executor drops a periodic task that throws.
      LOG.log(Level.ERROR, "the watchdog failed, and continues", e);
    }
  }

  /**
   * Every second. Not persistent: a beat that was missed while the server was down is no loss. It
   * uses UTC because Payara's timer pauses for the hour that repeats at the end of summer time.
   */
  @Schedule(
      hour = "*",
      minute = "*",
      second = "*",
      timezone = "UTC",
      persistent = false,
      info = "heartbeat")
  void beat() {
    try {
      tick.beat();
    } catch (RuntimeException | Error e) {
      // A timer whose method throws may be cancelled by the server, and then nothing ticks again.
      LOG.log(Level.ERROR, "a timer event failed; the next one runs as usual", e);
    }
  }

  /** Starts no further tick, and closes the gate. The rest of the node ends with its beans. */
  @PreDestroy
  void stop() {
    if (watchdog != null) {
      watchdog.shutdown();
    }
    if (upkeep != null) {
      upkeep.shutdown();
    }
    tick.stop();
  }
}
