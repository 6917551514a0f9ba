package io.novakms.metrics;

import io.micrometer.core.instrument.Timer;
import io.novakms.diagnostics.Counts;
import io.novakms.disk.DiskListener;
import io.novakms.disk.DiskOperation;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Times the operations on a node's files, and counts those that fail. */
final class DiskMeters implements DiskListener {
  private final Map<DiskOperation, Timer> timers = new EnumMap<>(DiskOperation.class);
  private final Counts<DiskOperation> failures;

  DiskMeters(Meters meters) {
    String help = "Duration of operations on the node's files";
    for (DiskOperation kind : DiskOperation.values()) {
      timers.put(kind, meters.timer("disk.duration", help, "operation", Meters.word(kind)));
    }
    String failed = "Operations on the node's files that failed";
    failures = meters.counts("disk.errors", failed, "operation", DiskOperation.values());
  }

  @Override
  public void ended(DiskOperation operation, long nanos, boolean hasFailed) {
    timers.get(operation).record(nanos, TimeUnit.NANOSECONDS);
    if (hasFailed) {
      failures.add(operation);
    }
  }
}
