package io.novakms.registry;

import io.novakms.model.KmsException;
import io.novakms.model.Wallet;
import io.novakms.registry.CallerPlan.Subject;
import io.novakms.registry.rpc.ChainBlock;
import io.novakms.registry.rpc.PinnedReads;
import io.novakms.registry.rpc.PinnedReads.Reading;
import java.math.BigInteger;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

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

  /**
   * Notes the removals that the reading shows, and returns the caller that {@code registry} admits,
   * unless it does so only because the chain lacks a removal.
   *
   * @throws KmsException as {@code registry}; FORBIDDEN if the chain has lost the removal;
   *     UNAVAILABLE if that is unknown
   */
  AppCaller admit(CallerPlan plan, Supplier<AppCaller> registry) {
    Wallet wallet = plan.wallet();
    List<Subject> subjects = plan.subjects(reading.answers());
    subjects.stream()
        .filter(subject -> subject.isRemoved() && reading.doubt().isEmpty())
        .map(it -> new Removal(it.app(), it.name(), it.since(), wallet, reading.block()))
        .forEach(removal -> log.note(removal, false));
    AppCaller caller;
    try {
      caller = registry.get();
    } catch (KmsException e) {
      if (AppAuthorizer.isRefusal(e)) {
        log.judged(wallet, Optional.empty());
      }
      throw e;
    }
    for (Removal removal : log.of(caller.appId())) {
      subjects.stream()
          .filter(subject -> subject.name().equals(removal.subject()))
          .forEach(subject -> review(removal, subject, wallet));
    }
    log.judged(wallet, Optional.empty());
    return caller;
  }

  private void review(Removal removal, Subject present, Wallet wallet) {
    ChainBlock seenAt = removal.block();
    // A registration that a reorganization has only delayed is older than the removal's block.
    boolean isRegisteredAnew =
        present.since().compareTo(removal.since()) > 0
            && present.since().compareTo(BigInteger.valueOf(seenAt.timestamp().getEpochSecond()))
                >= 0;
    if (isRegisteredAnew || ancestor(seenAt.number()).equals(Optional.of(seenAt))) {
      log.note(removal, true);
    } else if (log.binds(removal)) {
      throw refusal(removal, wallet);
    }
  }

  private KmsException refusal(Removal removal, Wallet wallet) {
    String fact = removal.describe() + " was removed as of block " + removal.block().number();
    String remedy = "If it should have access, have an operator run '" + removal.consent() + "'";
    if (!isLost(removal.block())) {
      return new MissingBlockException(
          fact + ", and this node's provider does not show that block. " + remedy);
    }
    log.judged(wallet, Optional.of(removal));
    return KmsException.forbidden(fact + ", and the chain has since lost that block. " + remedy);
  }

  /** A chain that is shorter and yet has a later block was restored. It does not merely lag. */
  private boolean isLost(ChainBlock missing) {
    ChainBlock now = reading.block();
    boolean isRestored =
        now.number() < missing.number() && now.timestamp().isAfter(missing.timestamp());
    return reading.doubt().isEmpty() && (isRestored || ancestor(missing.number()).isPresent());
  }

  private Optional<ChainBlock> ancestor(long number) {
    return ancestors.computeIfAbsent(number, height -> reads.ancestor(reading.block(), height));
  }
}
