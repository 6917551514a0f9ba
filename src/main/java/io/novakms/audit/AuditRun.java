package io.novakms.audit;

import io.novakms.model.Wallet;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * The events of one node from one start to its stop. Gives each event the fields that place it in
 * the log: {@code time}, {@code seq}, {@code node} and {@code run}. The first event also names the
 * {@link Predecessor}, so that a reader notices if a whole run or its end is missing.
 *
 * <p>Events reach the output in the order of their numbers. A log that is cut off at either end
 * therefore has no gap. Thread-safe.
 */
public final class AuditRun {
  private final String id;
  private final Supplier<Optional<Wallet>> wallet;
  private final AuditOutput output;
  private final RunWitness witness;
  private final AtomicLong settled = new AtomicLong();
  private final Clock clock;
  private final String link;

  private volatile String identity;
  private long seq;

  /**
   * Begins a run.
   *
   * @param id hexadecimal digits that no other run of any node has
   * @param wallet returns the node's wallet without waiting; an enclave learns it after its start
   */
  public AuditRun(
      String id,
      Supplier<Optional<Wallet>> wallet,
      AuditOutput output,
      RunWitness witness,
      Clock clock) {
    this.id = id;
    this.wallet = wallet;
    this.output = output;
    this.clock = clock;
    this.witness = witness;
    this.link = fields(witness.begin(id));
  }

  String id() {
    return id;
  }

  /** Returns the highest number whose caller no longer waits, whether or not it was written. */
  long settled() {
    return settled.get();
  }

  /** Tells the witness how far the run has come, without waiting. */
  void noteProgress() {
    witness.reached(settled());
  }

  void noteStop() {
    witness.stopped(settled());
  }

  AuditOutput output() {
    return output;
  }

  boolean knowsWallet() {
    return wallet.get().isPresent();
  }

  /** Leaves a gap for events that occur while the log is off. */
  void skip(int events) {
    long last;
    synchronized (this) {
      seq += events;
      last = seq;
    }
    settle(last, false);
  }

  /**
   * Numbers and queues events.
   *
   * @param events JSON objects with at least one field
   * @return a bounded wait, whose result says whether the events are known to be written
   */
  BooleanSupplier append(List<String> events) {
    String names = identity();
    List<String> lines = new ArrayList<>(events.size());
    synchronized (this) {
      String start = AuditLog.EVENT_START + clock.instant() + "\",\"seq\":";
      for (String event : events) {
        seq++;
        lines.add(start + seq + names + (seq == 1 ? link : "") + "," + event.substring(1));
      }
      long last = seq;
      BooleanSupplier written = output.append(lines);
      return () -> settle(last, written.getAsBoolean());
    }
  }

  /** A loss is noted before the response leaves, because the process may be killed at any time. */
  private boolean settle(long last, boolean isWritten) {
    settled.accumulateAndGet(last, Math::max);
    if (!isWritten) {
      witness.reached(last).getAsBoolean();
    }
    return isWritten;
  }

  private static String fields(Predecessor previous) {
    String end = field("previous_end", previous.end().word());
    return previous
            .last()
            .map(last -> field("previous_run", last.run()) + ",\"previous_seq\":" + last.seq())
            .orElse("")
        + (previous.end() == Predecessor.End.NOT_NOTED ? "" : end);
  }

  private String identity() {
    if (identity == null) {
      wallet.get().ifPresent(own -> identity = field("node", own.address()) + field("run", id));
    }
    return identity == null ? field("run", id) : identity;
  }

  private static String field(String name, String value) {
    return ",\"" + name + "\":\"" + value + "\"";
  }
}
