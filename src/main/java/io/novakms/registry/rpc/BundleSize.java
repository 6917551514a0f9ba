package io.novakms.registry.rpc;

import io.novakms.model.Ticker;

/**
 * Learns how many reads a provider accepts in one bundle.
 *
 * <p>An error does not say whether the bundle caused it: Helios reports every failure with code 1,
 * and -32603 means both "not supported" and "try again". So a failure only makes the next attempt
 * smaller. A smaller size is remembered once it has helped twice in a row. Thread-safe.
 */
final class BundleSize {
  private static final int DIVISOR = 4;
  private static final int NO_TRIAL = 0;

  private final ProviderBatchLimit remembered;
  private int trial = NO_TRIAL;
  private boolean hasHelpedBefore;

  BundleSize(int max, Ticker ticker) {
    this.remembered = new ProviderBatchLimit(max, ticker);
  }

  /** Returns the size for the next attempt. 1 means single calls. */
  synchronized int next() {
    return trial == NO_TRIAL ? remembered.calls() : trial;
  }

  /** Returns the size to try after a bundle of {@code reads} has failed. */
  static int below(int reads) {
    return Math.max(1, reads / DIVISOR);
  }

  /**
   * Records that a bundle of {@code reads} failed in a way that a smaller one might not.
   *
   * @param isCertain whether the provider said that it does not understand the call
   */
  synchronized void failed(int reads, boolean isCertain) {
    trial = below(reads);
    hasHelpedBefore |= isCertain;
  }

  /** Records that single calls failed too, so the size was not the cause. */
  synchronized void singleCallsFailed() {
    trial = NO_TRIAL;
    hasHelpedBefore = false;
  }

  /** Records that an attempt with the bundle size {@code size} was answered. */
  synchronized void answered(int size) {
    boolean hasHelped = size < remembered.calls();
    if (hasHelped && hasHelpedBefore) {
      remembered.took(size);
    }
    hasHelpedBefore = hasHelped && !hasHelpedBefore;
    trial = NO_TRIAL;
  }
}
