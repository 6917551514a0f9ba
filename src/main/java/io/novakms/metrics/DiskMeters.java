package io.novakms.metrics;

import io.micrometer.core.instrument.Timer;
import io.novakms.disk.DiskListener;
import io.novakms.disk.DiskOperation;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;

/** Times the operations on a node's files, and counts those that fail. */
final class DiskMeters implements DiskListener {
  private final Map<DiskOperation, Timer> timers = new EnumMap<>(DiskOperation.class);
  private final Map<DiskOperation, LongAdder> failures = new EnumMap<>(DiskOperation.class);

  DiskMeters(Meters meters) {
    for (DiskOperation operation : DiskOperation.values()) {
      String[] tags = {"operation", Meters.word(operation)};
      LongAdder failed = new LongAdder();
      failures.put(operation, failed);
      timers.put(
          operation,
          meters.timer("disk.duration", "Duration of operations on the node's files", tags));
      meters.counter(
          "disk.errors", "Operations on the node's files that failed", failed::sum, tags);
    }
  }

  @Override
  public void ended(DiskOperation operation, long nanos, boolean hasFailed) {
    timers.get(operation).record(nanos, TimeUnit.NANOSECONDS);
    if (hasFailed) {
      failures.get(operation).increment();
    }
  }
}
