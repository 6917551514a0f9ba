package io.novakms.registry;

import io.novakms.model.KmsException;
import io.novakms.model.KmsException.Kind;
import io.novakms.registry.CallerPlan.Subject;
import io.novakms.registry.RemovalLog.State;
import io.novakms.registry.rpc.ChainBlock;
import io.novakms.registry.rpc.ChainException;
import io.novakms.registry.rpc.PinnedReads;
import io.novakms.registry.rpc.PinnedReads.Reading;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Compares one reading of callers with the removals that were seen before (docs/design/chain.md).
 * Not thread-safe.
 */
final class RemovalCheck {
  private final RemovalLog log;
  private final PinnedReads reads;
  private final Reading reading;

  /** The instances of a version share one request for the block of its revocation. */
  private final Map<Long, Optional<ChainBlock>> ancestors = new HashMap<>();

  RemovalCheck(RemovalLog log, PinnedReads reads, Reading reading) {
    this.log = log;
    this.reads = reads;
    this.reading = reading;
  }

  /** Notes the removals that the reading shows, unless its block is in doubt. */
  void note(CallerPlan plan) {
    if (reading.doubt().isEmpty()) {
      plan.subjects(reading.answers()).stream()
          .filter(Subject::isRemoved)
          .map(it -> new Removal(it.app(), it.name(), it.since(), plan.wallet(), reading.block()))
          .forEach(removal -> log.note(removal, State.IN_FORCE));
    }
  }

  /**
   * Returns unless the reading admits {@code caller} only because it lacks a removal.
   *
   * @throws KmsException FORBIDDEN if the chain has lost the removal; UNAVAILABLE if that is
   *     unknown
   */
  void require(CallerPlan plan, AppCaller caller) {
    for (Removal removal : log.of(caller.appId())) {
      plan.subjects(reading.answers()).stream()
          .filter(subject -> subject.name().equals(removal.subject()))
          .forEach(subject -> review(removal, subject));
    }
  }

  private void review(Removal removal, Subject present) {
    boolean isRegisteredAnew = present.since().compareTo(removal.since()) > 0;
    long number = removal.block().number();
    if (isRegisteredAnew || ancestor(number).equals(Optional.of(removal.block()))) {
      log.note(removal, State.ENDED);
    } else if (log.binds(removal)) {
      throw refusal(removal, ancestor(number).isPresent() && reading.doubt().isEmpty());
    }
  }

  private KmsException refusal(Removal removal, boolean isUndone) {
    String fact = removal.describe() + " was removed as of block " + removal.block().number();
    String remedy = "If it should have access, have an operator run '" + removal.consent() + "'";
    if (!isUndone) {
      return new ChainException(
          fact + ", and this node's provider does not show that block. " + remedy, null);
    }
    log.note(removal, State.UNDONE);
    return new KmsException(
        Kind.FORBIDDEN, fact + ", and the chain has since lost that block. " + remedy);
  }

  private Optional<ChainBlock> ancestor(long number) {
    return ancestors.computeIfAbsent(number, height -> reads.ancestor(reading.block(), height));
  }
}
