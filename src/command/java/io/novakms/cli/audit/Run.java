package io.novakms.cli.audit;

import io.novakms.audit.AuditLog;
import io.novakms.audit.AuditStatus;
import io.novakms.audit.Predecessor;
import java.time.Instant;
import java.util.Optional;

/**
 * What the logs have of one run of a node, from its start to its stop. It has one event or more.
 */
final class Run {
  private final Period period;
  private final SeqSet numbers = new SeqSet();
  private Optional<String> node = Optional.empty();
  private Optional<String> id = Optional.empty();
  private Predecessor previous = Predecessor.notNoted(Optional.empty());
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
    id = id.or(event::run);
    if (seq == 1) {
      previous = event.predecessor();
    }
    if (AuditLog.STOP.equals(event.fields().path("event").stringValue(null))) {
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

  boolean isRunOf(LatestEvent event) {
    return id.map(AuditStatus::hashOfRun).filter(event.runSha256()::equals).isPresent();
  }

  /** Returns what its first event says about the run before it. */
  Predecessor previous() {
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
