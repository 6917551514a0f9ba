package io.novakms.sync.claim;

import io.novakms.store.DataRecord;
import java.util.Optional;

/** What became of a {@link ConditionalWrite}. */
public sealed interface Outcome {
  /**
   * It took effect.
   *
   * @param version the {@link DataRecord#valueVersion} of what was written, by the first of
   *     requests with the same id; empty for a deletion
   * @param updatedAtMs the time of that record
   * @param replicas how many members are known to have it, this node included
   */
  record Written(String version, long updatedAtMs, int replicas) implements Outcome {}

  /**
   * Its condition does not hold.
   *
   * @param present the value that is there; empty where there is none
   */
  record Conflict(Optional<DataRecord> present) implements Outcome {}

  /**
   * An earlier attempt was refused, which is final, and the key has changed since.
   *
   * @param version of the value that was there; empty if there was none
   * @param atMs when it was refused
   */
  record Refused(String version, long atMs) implements Outcome {}

  /**
   * An earlier attempt wrote a value with a TTL, and that value is gone.
   *
   * @param present the value that is there instead, if any
   */
  record Expired(Optional<DataRecord> present) implements Outcome {}
}
