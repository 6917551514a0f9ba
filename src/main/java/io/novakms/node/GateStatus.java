package io.novakms.node;

import io.novakms.model.Reason;
import io.novakms.node.GateState.Serving;
import io.novakms.node.GateState.Unavailable;
import java.time.Instant;

/**
 * The state that the ticks gave the gate, and whether an operator holds it closed: both change
 * independently, so one immutable value holds them.
 *
 * @param verified what the gate would be if no operator had closed it
 * @param drainedSince null unless an operator holds it closed
 */
record GateStatus(GateState verified, Instant drainedSince) {
  /**
   * The effective state. Where there are two reasons to be closed, the one that has to be fixed
   * counts: {@link Reason#DRAINED} means that only a resume is missing, or a restore and a resume.
   * Recovery scripts wait for that reason before they restore a backup.
   */
  GateState effective() {
    return isDrained() ? drained() : verified;
  }

  boolean isDrained() {
    return drainedSince != null;
  }

  /** The same, with the ticks' new state. */
  GateStatus with(GateState now) {
    return new GateStatus(now, drainedSince);
  }

  /** The same, held closed since {@code now}; or since before, where it is already. */
  GateStatus drained(Instant now) {
    return isDrained() ? this : new GateStatus(verified, now);
  }

  /** The same, no longer drained; an open gate is open since {@code now}. */
  GateStatus resumed(Instant now) {
    if (!isDrained()) {
      return this;
    }
    return new GateStatus(
        verified instanceof Serving open
            ? new Serving(open.secret(), now, open.leaseEnd(), open.doubt(), open.grace())
            : verified,
        null);
  }

  private GateState drained() {
    if (verified instanceof Unavailable closed) {
      return closed.reason() == Reason.STOPPING
          ? closed
          : new Unavailable(
              closed.reason().isLossOfData() ? Reason.DRAINED : closed.reason(),
              closed.detail() + "; an operator has also drained this node",
              closed.since());
    }
    return new Unavailable(
        Reason.DRAINED, "an operator drained this node, and has to resume it", drainedSince);
  }
}
