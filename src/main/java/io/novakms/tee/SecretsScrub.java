package io.novakms.tee;

import io.novakms.diagnostics.LogContext;
import io.novakms.disk.DiskWork;
import io.novakms.disk.FileLane;
import io.novakms.model.Ticker;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.time.Duration;

/**
 * Has the files with the master secret {@linkplain SealedSecrets#repair repaired} once a minute,
 * while the node still holds what its next start needs. Only the tick may call it.
 */
public final class SecretsScrub {
  private static final System.Logger LOG = LogContext.logger("io.novakms.tee");
  private static final Duration INTERVAL = Duration.ofMinutes(1);

  private final SealedSecrets files;
  private final FileLane lane;
  private final Ticker ticker;
  private long lastNanos;
  private volatile String reported = "";

  /** Creates the scrub of {@code files}, which it uses only on {@code lane}. */
  public SecretsScrub(SealedSecrets files, FileLane lane, Ticker ticker) {
    this.files = files;
    this.lane = lane;
    this.ticker = ticker;
    this.lastNanos = ticker.nanos();
  }

  /** Begins a check if one is due, and returns at once. */
  public void tick() {
    long now = ticker.nanos();
    if (now - lastNanos >= INTERVAL.toNanos()) {
      lastNanos = now;
      lane.update(FileLane.Order.ANY, this::scrub);
    }
  }

  private void scrub() {
    try {
      lane.besideKeystore(".secrets", DiskWork.of(files::repair));
      reported = "";
    } catch (TeeException e) {
      if (!reported.equals(e.getMessage())) {
        reported = e.getMessage();
        LOG.log(Level.WARNING, "this node might not open after a restart: {0}", reported);
      }
    } catch (IOException e) {
      LOG.log(Level.DEBUG, "the node has stopped before the check of its master secret's file");
    }
  }
}
