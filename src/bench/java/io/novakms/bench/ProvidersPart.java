package io.novakms.bench;

import io.novakms.registry.MeteredCluster;
import io.novakms.registry.ProviderLimits;
import java.time.Duration;

/**
 * How long providers of the chain with limits keep a tick waiting, in time that passes only there:
 * so each run gives the same figures, on any machine.
 */
final class ProvidersPart implements Part {
  private static final int[] SIZES = {3, 20, 50};
  private static final Duration TARGET = Duration.ofMinutes(1);

  @Override
  public String name() {
    return "providers";
  }

  @Override
  public void measure(Settings settings, Report report) {
    double longest = 0;
    for (ProviderLimits limits : ProviderLimits.TYPICAL) {
      for (int size : SIZES) {
        try (MeteredCluster cluster = new MeteredCluster(limits, size)) {
          String what = limits + ", " + size + " members: ";
          double first = secondsToRead(cluster);
          report.add(Figure.of(name(), what + "first tick", first, "s elapsed"));
          cluster.mine();
          report.add(Figure.of(name(), what + "later one", secondsToRead(cluster), "s elapsed"));
          longest = Math.max(longest, first);
        }
      }
    }
    report.add(Target.below("first complete tick", TARGET.toSeconds(), longest, "s"));
  }

  /** As many ticks as it takes, one right after the other. */
  private static double secondsToRead(MeteredCluster cluster) {
    Duration start = cluster.elapsed();
    while (!cluster.read()) {
      if (cluster.elapsed().minus(start).compareTo(TARGET.multipliedBy(10)) > 0) {
        throw new IllegalStateException("a cluster is never read as a whole");
      }
    }
    return cluster.elapsed().minus(start).toMillis() / 1000.0;
  }
}
