package io.novakms.node;

import io.novakms.registry.BlockInterval;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds settings that do not suit the measured time between blocks. A setting of 0 has a finding of
 * its own, and none here.
 */
public final class BlockFindings {
  /** Measurements are rounded to this, so that all nodes name the same value. */
  private static final long STEP_MILLIS = 50;

  /** A maximum age must outlast this many intervals, which allows one missed block. */
  private static final int MIN_AGE_BLOCKS = 2;

  private static final String APPLY = " on all nodes, and restart them one by one.";

  private BlockFindings() {}

  /** Returns the findings about both settings. */
  public static List<Finding> of(Duration measured, int confirmations, Duration maxAge) {
    return Stream.concat(
            confirmations(measured, confirmations).stream(), maxAge(measured, maxAge).stream())
        .toList();
  }

  /** Returns a finding if there are fewer than half of the confirmations that suit the chain. */
  static Optional<Finding> confirmations(Duration measured, int confirmations) {
    BlockInterval interval = rounded(measured);

    Duration covered = interval.time().multipliedBy(confirmations);
    return Finding.warning(
            "few_confirmations",
            pace(interval) + ", so CHAIN_CONFIRMATIONS covers only " + seconds(covered) + " s.",
            "The node acts on blocks that a short reorganization can undo.",
            "Set CHAIN_CONFIRMATIONS=" + interval.confirmations() + APPLY)
        .onlyIf(confirmations != 0 && confirmations * 2L < interval.confirmations());
  }

  /** Returns a finding if one missed block would exceed the maximum age. */
  static Optional<Finding> maxAge(Duration measured, Duration maxAge) {
    BlockInterval interval = rounded(measured);
    Duration tooShort = interval.time().multipliedBy(MIN_AGE_BLOCKS);
    return Finding.warning(
            "short_max_block_age",
            pace(interval) + ", but CHAIN_MAX_AGE_SECONDS is " + maxAge.toSeconds() + ".",
            "If the chain misses one block, the node can't read it until the next one.",
            "Set CHAIN_MAX_AGE_SECONDS=" + interval.maxAge().toSeconds() + APPLY)
        .onlyIf(!maxAge.isZero() && maxAge.compareTo(tooShort) <= 0);
  }

  private static BlockInterval rounded(Duration measured) {
    long steps = Math.max(1, Math.round((double) measured.toMillis() / STEP_MILLIS));
    return new BlockInterval(Duration.ofMillis(steps * STEP_MILLIS));
  }

  private static String pace(BlockInterval interval) {
    return "The chain makes a block every " + seconds(interval.time()) + " s";
  }

  private static String seconds(Duration time) {
    return BigDecimal.valueOf(time.toMillis(), 3).stripTrailingZeros().toPlainString();
  }
}
