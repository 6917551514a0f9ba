package io.novakms.metrics;

import io.micrometer.core.instrument.Timer;
import io.novakms.sync.lookup.LookupListener;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;

/** Times the questions whether there is a value. */
final class LookupMeters implements LookupListener {
  private final Map<Result, Timer> ended;
  private final LongAdder requests;
  private final LongAdder keys;

  LookupMeters(Meters meters) {
    this.ended =
        meters.timers(
            "lookup.duration", "How long reads waited for the other members", Result.class);
    this.requests =
        meters.adder("lookup.requests", "Requests sent to other members for reads and lists");
    this.keys = meters.adder("lookup.keys", "Keys and lists in those requests");
  }

  @Override
  public void ended(Result result, Duration waited) {
    ended.get(result).record(waited);
  }

  @Override
  public void asked(int count) {
    requests.increment();
    keys.add(count);
  }
}
