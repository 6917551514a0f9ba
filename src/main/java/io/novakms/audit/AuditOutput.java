package io.novakms.audit;

import io.novakms.diagnostics.LogOutput;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;

/** The destination of a node's audit events. Implementations are thread-safe. */
public interface AuditOutput {
  /** The place of an event in a node's log. */
  record Position(String run, long seq) {}

  /** Returns false if the operator has turned the log off. */
  boolean isOn();

  /**
   * Queues {@code lines} behind those of earlier calls, without waiting.
   *
   * @return a bounded wait, whose result says whether the lines are known to be written
   */
  BooleanSupplier append(List<String> lines);

  /** Returns the current state, without waiting. */
  LogOutput.Status status();

  /** Returns the time of the oldest event in the files, if they are full. Does not wait. */
  default Optional<Instant> fullSince() {
    return Optional.empty();
  }

  /** Starts the periodic upkeep, without waiting for it. */
  default void maintain() {}

  /** Releases the files. A later {@link #append} opens them again. */
  default void release() {}
}
