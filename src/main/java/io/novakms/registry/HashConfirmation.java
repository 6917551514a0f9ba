package io.novakms.registry;

import io.novakms.diagnostics.LogContext;
import io.novakms.model.SecretHash;
import io.novakms.model.Ticker;
import io.novakms.registry.rpc.ChainBlock;
import io.novakms.registry.rpc.PinnedReads;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.Optional;

/**
 * Whether the master secret's hash on the chain counts as final. A hash that this node sees for the
 * first time may be in a block that a reorganisation removes, and data that was stored under its
 * secret would be lost with it. So it counts from a depth of {@link PinnedReads#DEPTH} blocks on,
 * that is, where
 *
 * <ul>
 *   <li>the state that many blocks ago has it, or
 *   <li>that many blocks were made since this node first saw it, or
 *   <li>there are no blocks to wait for: the chain says that it makes them for transactions only,
 *       as development chains do, or makes none for {@link #STANDSTILL}, many times what passes
 *       between two blocks of any other.
 * </ul>
 *
 * <p>If the blocks take less than a second, the hash must also be {@link #MIN_AGE} old.
 *
 * <p>One that counts goes on counting until another, or none, is seen.
 */
final class HashConfirmation {
  /** How long no block has to come for a chain to count as one without blocks to wait for. */
  static final Duration STANDSTILL = Duration.ofMinutes(2);

  /** The minimum time for which a hash must have been on the chain. */
  static final Duration MIN_AGE = Duration.ofSeconds(2);

  private static final System.Logger LOG = LogContext.logger("io.novakms.registry");

  private final int confirmations;
  private final Ticker ticker;
  private SecretHash confirmed;
  private First first;

  /** Where a hash that does not count yet was seen first, and when the head moved last. */
  private record First(SecretHash hash, ChainBlock block, long since, long head, long headSince) {}

  /** Of readings that many blocks behind the newest. */
  HashConfirmation(int confirmations, Ticker ticker) {
    this.confirmations = confirmations;
    this.ticker = ticker;
  }

  /** No hash is set. */
  synchronized void none() {
    confirmed = null;
    first = null;
  }

  /** Whether {@code hash}, which was read at {@code block}, counts without a further request. */
  synchronized boolean isConfirmed(SecretHash hash, ChainBlock block, ChainBlock head) {
    if (confirmations >= PinnedReads.DEPTH && spansMinAge(block, head)) {
      confirmed = hash;
    }
    return hash.equals(confirmed);
  }

  /**
   * Judges a hash that does not count yet.
   *
   * @param head the newest block
   * @param earlier the block {@link PinnedReads#DEPTH} below it, if that is known to have the hash
   * @return what is waited for, in words for an operator; empty where the hash counts now
   */
  synchronized Optional<String> awaited(
      SecretHash hash, ChainBlock head, Optional<ChainBlock> earlier) {
    long now = ticker.nanos();
    if (first == null || !first.hash.equals(hash)) {
      first = new First(hash, head, now, head.number(), now);
    } else if (first.head != head.number()) {
      first = new First(hash, first.block, first.since, head.number(), now);
    }
    if (earlier.filter(block -> isOldEnough(block, head, now)).isPresent()
        || head.number() - first.block.number() >= PinnedReads.DEPTH
            && isOldEnough(first.block, head, now)
        || standsStill(now)) {
      confirm(hash);
      return Optional.empty();
    }
    return Optional.of(
        "the hash is on the chain, and will be accepted "
            + PinnedReads.DEPTH
            + " blocks later; the newest block is "
            + head.number());
  }

  /** {@code hash} counts: there are no blocks to wait for. */
  synchronized void confirm(SecretHash hash) {
    confirmed = hash;
    first = null;
  }

  /** Returns whether a hash that {@code block} had is at least {@link #MIN_AGE} old. */
  private boolean isOldEnough(ChainBlock block, ChainBlock head, long now) {
    return spansMinAge(block, head) || now - first.since >= MIN_AGE.toNanos();
  }

  private static boolean spansMinAge(ChainBlock block, ChainBlock head) {
    return !block.timestamp().plus(MIN_AGE).isAfter(head.timestamp());
  }

  private boolean standsStill(long now) {
    if (now - first.headSince < STANDSTILL.toNanos()) {
      return false;
    }
    LOG.log(
        Level.WARNING,
        "the chain made no block for {0} s: the hash is accepted without further blocks",
        Long.toString(STANDSTILL.toSeconds()));
    return true;
  }
}
