package io.novakms.metrics;

import io.micrometer.core.instrument.Timer;
import io.novakms.sync.lookup.LookupListener;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;

/** Times the questions whether there is a value. */
final class LookupMeters implements LookupListener {
  private final Map<Result, Timer> ended;
  private final LongAdder requests = new LongAdder();
  private final LongAdder keys = new LongAdder();

  LookupMeters(Meters meters) {
    this.ended =
        meters.timers(
            "lookup.duration", "How long reads waited for the other members", Result.class);
    meters.counter(
        "lookup.requests", "Requests sent to other members for reads and lists", requests::sum);
    meters.counter("lookup.keys", "Keys and lists in those requests", keys::sum);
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
