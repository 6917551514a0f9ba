package io.novakms.metrics;

import io.novakms.diagnostics.Counts;
import java.util.concurrent.atomic.LongAdder;

/** Counts batches, their operations, and the pages of key lists. Thread-safe. */
public final class BatchMeters {
  private static final int FIRST_CLIENT_ERROR = 400;

  private final LongAdder batches;
  private final LongAdder pages;
  private final Counts<BatchOperation> succeeded;
  private final Counts<BatchOperation> refused;
  private final Counts<BatchOperation> failed;

  BatchMeters(Meters meters) {
    batches = meters.adder("batches", "Batches that were executed for apps");
    pages = meters.adder("list.pages", "Pages of key lists that were returned to apps");
    succeeded = operations(meters, "ok");
    refused = operations(meters, "refused");
    failed = operations(meters, "failed");
  }

  private static Counts<BatchOperation> operations(Meters meters, String result) {
    String help = "Operations in batches, by result: ok (200), refused (4xx) or failed (5xx)";
    return meters.counts("batch.operations", help, "op", BatchOperation.values(), "result", result);
  }

  /** Counts one executed batch. */
  public void countBatch() {
    batches.increment();
  }

  /** Counts one operation of a batch that ended with the HTTP status {@code status}. */
  public void countOperation(BatchOperation operation, int status) {
    if (RequestMeters.isFailure(status)) {
      failed.add(operation);
    } else if (status >= FIRST_CLIENT_ERROR) {
      refused.add(operation);
    } else {
      succeeded.add(operation);
    }
  }

  /** Counts one page of a key list. */
  public void countPage() {
    pages.increment();
  }

  /** Returns the number of batches since the node started. */
  public long batches() {
    return batches.sum();
  }

  /** Returns the number of operations in all batches since the node started. */
  public long operations() {
    return succeeded.keys().stream()
        .mapToLong(kind -> succeeded.of(kind) + refused.of(kind) + failed.of(kind))
        .sum();
  }

  /** Returns the number of pages since the node started. */
  public long pages() {
    return pages.sum();
  }
}
