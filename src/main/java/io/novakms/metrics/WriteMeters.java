package io.novakms.metrics;

import io.micrometer.core.instrument.Timer;
import io.novakms.sync.push.WriteListener;
import java.time.Duration;

/** Times the writes of apps until enough members hold them, and counts those that too few do. */
final class WriteMeters implements WriteListener {
  private final Timer replicated;
  private final Timer notReplicated;

  WriteMeters(Meters meters) {
    String help =
        "How long writes of apps took until enough members held them, or too few did in time";
    this.replicated = meters.timer("write.duration", help, "result", "replicated");
    this.notReplicated = meters.timer("write.duration", help, "result", "not_replicated");
  }

  @Override
  public void replicated(Duration waited) {
    replicated.record(waited);
  }

  @Override
  public void notReplicated(Duration waited) {
    notReplicated.record(waited);
  }
}
