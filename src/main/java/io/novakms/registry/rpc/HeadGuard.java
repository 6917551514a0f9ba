package io.novakms.registry.rpc;

import io.novakms.diagnostics.LogContext;
import io.novakms.model.Ticker;
import java.lang.System.Logger.Level;
import java.time.Clock;
import java.time.Duration;
import java.util.Optional;

/**
 * Keeps reads from going back to an older state. Behind one URL may be many nodes, and one of them
 * may lag behind, hang, or follow another fork: its answers may be outdated, and a permission in
 * them may have been revoked since.
 *
 * <p>A head below the highest one that was read is doubtful, and so is another block of that
 * height. Neither counts as the chain's state for {@link #PATIENCE}. Where only doubtful heads are
 * read in all that time, the chain is taken to have been reset, as a devnet may be, and the head
 * counts. A true reorganisation needs no such exception: the branch that wins is higher than the
 * one that loses within a block or two.
 *
 * <p>Safe for use by many threads.
 */
final class HeadGuard {
  /**
   * How many blocks nodes behind one URL differ by in good health, or a reorganisation takes back.
   */
  static final int MAX_REORG_BLOCKS = 8;

  /** The same limit as a time, for chains that make several blocks a second. */
  static final Duration MAX_LAG = Duration.ofSeconds(8);

  /** How long doubtful heads only have to come until they are believed. */
  static final Duration PATIENCE = Duration.ofSeconds(60);

  private static final System.Logger LOG = LogContext.logger("io.novakms.registry");

  private final HeadAge age;
  private final LastingCondition doubting;

  /** The highest head that counts; null before the first. */
  private ChainBlock highest;

  private boolean hasGoneBack;
  private long setbacks;

  /**
   * A guard without a head.
   *
   * @param maxAge how old a head may be; zero where its age does not matter
   * @param clock tells its age
   * @param ticker measures the patience, and the age a second time
   */
  HeadGuard(Duration maxAge, Clock clock, Ticker ticker) {
    this.age = new HeadAge(maxAge, clock, ticker);
    this.doubting = new LastingCondition(PATIENCE, ticker);
  }

  /**
   * Judges a head that a node has just given.
   *
   * @return what is doubtful about it, in words for an operator: it is {@link #MAX_REORG_BLOCKS}
   *     blocks or {@link #MAX_LAG} behind at most, or another block of the same height; empty where
   *     nothing is
   * @throws ChainException where it is further behind, or too old
   */
  synchronized Optional<String> doubt(ChainBlock head) {
    age.check(head);
    Optional<String> doubt = highest == null ? Optional.empty() : compared(head);
    if (doubting.hasLasted(doubt.isPresent())) {
      LOG.log(
          Level.WARNING,
          "{0}, and this persists: the node assumes that the chain was reset",
          doubt.get());
      highest = head;
      hasGoneBack = true;
      endDoubt();
      return Optional.empty();
    }
    if (doubt.isEmpty()) {
      endDoubt();
    } else if (isFarBehind(head)) {
      hasGoneBack = true;
      throw new ChainException(doubt.get());
    }
    return doubt;
  }

  /** Returns how often heads have counted again after a reset, or after being far behind. */
  synchronized long setbacks() {
    return setbacks;
  }

  private void endDoubt() {
    setbacks += hasGoneBack ? 1 : 0;
    hasGoneBack = false;
  }

  /** A lower block with a later timestamp belongs to a chain that was reset. */
  private boolean isFarBehind(ChainBlock head) {
    Duration lag = Duration.between(head.timestamp(), highest.timestamp());
    return highest.number() - head.number() > MAX_REORG_BLOCKS
        && (lag.isNegative() || lag.compareTo(MAX_LAG) > 0);
  }

  private Optional<String> compared(ChainBlock head) {
    long behind = highest.number() - head.number();
    if (behind > 0) {
      return Optional.of(JsonRpc.NAME + " is " + behind + " block(s) behind what it showed before");
    }
    return behind == 0 && !head.hash().equals(highest.hash())
        ? Optional.of(
            JsonRpc.NAME
                + " shows two blocks of height "
                + head.number()
                + ": there are two forks, and the next blocks will decide between them")
        : Optional.empty();
  }

  /** Remembers a head at which everything was read, where it is above all others. */
  synchronized void verified(ChainBlock head) {
    age.verified(head);
    if (highest == null || head.number() > highest.number()) {
      highest = head;
    }
  }
}
