package io.novakms.policy;

import java.math.BigInteger;
import java.time.Instant;

/**
 * The time at which a request is checked.
 *
 * @param block the timestamp of the newest verified block, which decides
 * @param clock the node's own time. It never allows anything, and only shows that the block may be
 *     stale
 */
public record PolicyTime(Instant block, Instant clock) {
  BigInteger blockSeconds() {
    return BigInteger.valueOf(block.getEpochSecond());
  }

  BigInteger clockSeconds() {
    return BigInteger.valueOf(clock.getEpochSecond());
  }
}
