package io.novakms.metrics;

import io.novakms.diagnostics.Counts;

/** Counts what apps' admins have done with secrets. */
public final class SecretMeters {
  private final Counts<Operation> counts;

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
    String help = "Successful operations of apps' admins on secrets";
    counts = meters.counts("secret.operations", help, "operation", Operation.values());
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
