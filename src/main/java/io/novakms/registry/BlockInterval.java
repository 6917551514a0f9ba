package io.novakms.registry;

import java.time.Duration;

/**
 * The time between a chain's blocks, and the settings that suit it. {@code docs/design/chain.md}
 * gives the reasons.
 *
 * @param time at least a millisecond
 */
public record BlockInterval(Duration time) {
  private static final Duration CONFIRMATION_TIME = Duration.ofSeconds(12);
  private static final int MIN_CONFIRMATIONS = 2;

  /** Providers keep the state of about 128 blocks, and the chain moves on during a reading. */
  private static final int MAX_CONFIRMATIONS = 64;

  private static final int MAX_AGE_BLOCKS = 10;
  private static final long MIN_MAX_AGE_SECONDS = 60;
  private static final long MAX_MAX_AGE_SECONDS = Duration.ofDays(1).toSeconds();

  /** Returns the value for {@code CHAIN_CONFIRMATIONS}. */
  public int confirmations() {
    long blocks = Math.round((double) CONFIRMATION_TIME.toMillis() / time.toMillis());
    return Math.clamp(blocks, MIN_CONFIRMATIONS, MAX_CONFIRMATIONS);
  }

  /** Returns the value for {@code CHAIN_MAX_AGE_SECONDS}. */
  public Duration maxAge() {
    long seconds = time.multipliedBy(MAX_AGE_BLOCKS).toSeconds();
    return Duration.ofSeconds(Math.clamp(seconds, MIN_MAX_AGE_SECONDS, MAX_MAX_AGE_SECONDS));
  }
}
