package io.novakms.simulation;

import io.novakms.model.Wallet;
import java.util.List;

/** One write or deletion of a value, as far as its app knows what came of it. */
final class Write {
  /** What an app knows of its write. */
  enum Outcome {
    /** It has no answer, and may never get one. */
    UNKNOWN,
    /** It was answered with 200. */
    DONE,
    /** It was refused, and has changed nothing. */
    REFUSED
  }

  /** The value; null for a deletion. */
  final String value;

  /** For how many milliseconds it is valid; 0 for ever. */
  final long ttlMs;

  /** Which node was asked. */
  final Machine node;

  /** Whether that node kept a journal by then. */
  final boolean journalled;

  /** The wallet of that node by then. */
  final Wallet wallet;

  /** The incarnation in which that node was asked. */
  final int incarnation;

  /** When it was asked. */
  final long invoked;

  /** The earliest time with which that node may have stamped it. */
  final long earliestMs;

  Outcome outcome = Outcome.UNKNOWN;

  /** When the answer came; {@code Long.MAX_VALUE} before. */
  long ended = Long.MAX_VALUE;

  /** How many members the node that was asked knew at that time, itself included. */
  int members;

  /** Whether the answer says that a majority of the members holds it. */
  boolean kept;

  /** The stamp in the answer; 0 where none came. */
  long updatedAtMs;

  /** Whether no running node had it, or a later one, any more at some moment. */
  boolean lost;

  Write(String value, long ttlMs, Machine node, long invoked, long earliestMs) {
    this.value = value;
    this.ttlMs = ttlMs;
    this.node = node;
    this.incarnation = node.incarnations();
    this.journalled = node.keepsJournal();
    this.wallet = node.wallet();
    this.invoked = invoked;
    this.earliestMs = earliestMs;
  }

  private Write(String value, long ttlMs, long invoked) {
    this.value = value;
    this.ttlMs = ttlMs;
    this.node = null;
    this.journalled = false;
    this.wallet = null;
    this.incarnation = 0;
    this.invoked = invoked;
    this.earliestMs = 0;
  }

  /** A write that an app made at a legacy member; what came of it is unknown. */
  static Write elsewhere(String value, long ttlMs, long invoked) {
    return new Write(value, ttlMs, invoked);
  }

  /** That member answered it with 200, and does not lose it. */
  void keptElsewhere(long now) {
    kept = true;
    ended = now;
  }

  /** An app got {@code reply}, and no other will come. */
  void end(AppClient.Reply reply, long now) {
    ended = now;
    boolean unchanged = reply.status() == 503 && !reply.code().equals("not_replicated");
    if (reply.isOk()) {
      outcome = Outcome.DONE;
    } else if (reply.again()) {
      // A request that was doubled on its way may have been carried out before it was refused.
      outcome = Outcome.UNKNOWN;
    } else if (List.of(400, 404, 413, 429, 507).contains(reply.status()) || unchanged) {
      outcome = Outcome.REFUSED;
    }
  }

  boolean isDeletion() {
    return value == null;
  }

  boolean isDone() {
    return outcome == Outcome.DONE;
  }

  /** Whether it may have been carried out. */
  boolean mayBe() {
    return outcome != Outcome.REFUSED;
  }

  @Override
  public String toString() {
    return (isDeletion() ? "deletion" : value)
        + " by "
        + (node == null ? "a deployed node" : node.name())
        + " ("
        + outcome
        + ")";
  }
}
