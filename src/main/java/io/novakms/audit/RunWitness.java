package io.novakms.audit;

import java.util.Optional;
import java.util.function.BooleanSupplier;

/**
 * Remembers a node's latest run outside its audit log, because a log that has failed can't report
 * what it lacks. Implementations are thread-safe.
 */
public interface RunWitness {
  /** Remembers and proves nothing. */
  RunWitness ABSENT = run -> Predecessor.notNoted(Optional.empty());

  /** Notes that {@code run} has begun, and returns what came before it. It is called once. */
  Predecessor begin(String run);

  /** Starts to note that the run has reached event {@code seq}, and returns a bounded wait. */
  default BooleanSupplier reached(long seq) {
    return () -> false;
  }

  /** Notes that the run has stopped with event {@code seq}. The wait is bounded. */
  default void stopped(long seq) {}
}
