package io.novakms.metrics;

import io.novakms.diagnostics.Counts;
import java.util.List;

/** Counts what apps' admins have done with secrets. */
public final class SecretMeters {
  private final Counts<Operation> counts = new Counts<>(List.of(Operation.values()));

  /** An operation on secrets. */
  public enum Operation {
    /** A secret was stored. */
    SET,
    /** A secret was deleted. */
    DELETE,
    /** A page of the list was returned. */
    LIST
  }

  SecretMeters(Meters meters) {
    meters.counters(
        "secret.operations",
        "Successful operations of apps' admins on secrets",
        "operation",
        counts,
        Meters::word);
  }

  /** Counts one successful operation. */
  public void count(Operation operation) {
    counts.add(operation);
  }

  /** Returns how often {@code operation} has succeeded. */
  public long of(Operation operation) {
    return counts.of(operation);
  }
}
