package io.novakms.bench;

import java.util.Arrays;
import java.util.SplittableRandom;
import java.util.function.IntToDoubleFunction;
import java.util.random.RandomGenerator;

/** The mean times of two short operations that were measured by turns. */
record Pairs(double first, double second) {
  private static final int COUNT = 4_000;

  /** Each function gets the number of the turn, and returns the time that it took. */
  static Pairs measure(IntToDoubleFunction one, IntToDoubleFunction other) {
    double[] first = new double[COUNT];
    double[] second = new double[COUNT];
    // In a fixed order, work that recurs at every nth request would always fall on the same side.
    RandomGenerator order = new SplittableRandom(1);
    // The first half warms the JVM up, and its results are overwritten.
    for (int n = 0; n < 2 * COUNT; n++) {
      boolean isInOrder = order.nextBoolean();
      if (isInOrder) {
        first[n % COUNT] = one.applyAsDouble(n);
      }
      second[n % COUNT] = other.applyAsDouble(n);
      if (!isInOrder) {
        first[n % COUNT] = one.applyAsDouble(n);
      }
    }
    return new Pairs(mean(first), mean(second));
  }

  double ratio() {
    return first / second;
  }

  /** Leaves out the slowest twentieth, whose few interruptions outweigh small differences. */
  private static double mean(double[] times) {
    return Arrays.stream(times).sorted().limit(times.length * 19L / 20).average().orElseThrow();
  }
}
