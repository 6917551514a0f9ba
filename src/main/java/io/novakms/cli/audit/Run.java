package io.novakms.cli.audit;

import io.novakms.audit.AuditLog;
import io.novakms.audit.AuditOutput.Position;
import java.time.Instant;
import java.util.Optional;

/**
 * What the logs have of one run of a node, from its start to its stop. It has one event or more.
 */
final class Run {
  private final Period period;
  private final SeqSet numbers = new SeqSet();
  private Optional<String> node = Optional.empty();
  private Optional<Position> previous = Optional.empty();
  private Instant first = Instant.MAX;
  private Instant last = Instant.MIN;
  private long events;
  private long stopSeq;
  private long highestBeforePeriod;
  private long lowestNotBeforePeriod = Long.MAX_VALUE;
  private long lowestAfterPeriod = Long.MAX_VALUE;
  private long highestNotAfterPeriod;

  Run(Period period) {
    this.period = period;
  }

  /** Adds an event, and returns false if it is a duplicate. */
  boolean add(Event event) {
    long seq = event.seq();
    Instant time = event.time();
    if (!numbers.add(seq, time)) {
      return false;
    }
    events++;
    first = time.isBefore(first) ? time : first;
    last = time.isAfter(last) ? time : last;
    node = node.or(() -> event.field("node"));
    long previousSeq = event.fields().path("previous_seq").longValue();
    previous =
        previous.or(() -> event.field("previous_run").map(id -> new Position(id, previousSeq)));
    if (AuditLog.STOP.equals(event.fields().path("event").textValue())) {
      stopSeq = Math.max(stopSeq, seq);
    }
    if (time.isBefore(period.since())) {
      highestBeforePeriod = Math.max(highestBeforePeriod, seq);
    } else {
      lowestNotBeforePeriod = Math.min(lowestNotBeforePeriod, seq);
    }
    if (time.isBefore(period.until())) {
      highestNotAfterPeriod = Math.max(highestNotAfterPeriod, seq);
    } else {
      lowestAfterPeriod = Math.min(lowestAfterPeriod, seq);
    }
    return true;
  }

  /**
   * Returns whether the missing events from {@code firstSeq} to {@code lastSeq} may lie in the
   * period. They do not if an event on the period's side of them is outside it, and the clock has
   * not stepped across the boundary in between.
   */
  boolean mayBeInPeriod(long firstSeq, long lastSeq) {
    boolean isBefore = lastSeq < highestBeforePeriod && lastSeq + 1 < lowestNotBeforePeriod;
    boolean isAfter = firstSeq > lowestAfterPeriod && firstSeq - 1 > highestNotAfterPeriod;
    return !isBefore && !isAfter;
  }

  SeqSet numbers() {
    return numbers;
  }

  /** Returns the node's wallet. An enclave's first events can lack it. */
  Optional<String> node() {
    return node;
  }

  /** Returns the last event that this run found in its node's files when it started. */
  Optional<Position> previous() {
    return previous;
  }

  Instant first() {
    return first;
  }

  Instant last() {
    return last;
  }

  long events() {
    return events;
  }

  boolean endsWithStop() {
    return stopSeq == numbers.highest();
  }
}
