package io.novakms.bench;

import io.novakms.bench.LoadDriver.Outcome;
import io.novakms.bench.LoadDriver.Request;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * What came out where several loads were sent by turns, so that what else goes on meets all alike.
 *
 * @param cpuMicros the mean of what the node took of the processors for each request
 * @param compilerMicros the part of it that its compilers took, which passes as it goes on
 * @param medianMillis the mean of the medians of what a request waited for
 */
record Turns(double cpuMicros, double compilerMicros, double medianMillis) {
  private static final int ROUNDS = 4;

  /** What the node itself took of the processors for each request. */
  double nodeMicros() {
    return cpuMicros - compilerMicros;
  }

  /**
   * Sends {@code requests}, each by the driver at its place, for {@link Settings#load} seconds each
   * in all.
   */
  static List<Turns> measure(List<LoadDriver> drivers, List<Request> requests, Settings settings) {
    return measure(drivers, requests, settings.threads(), settings);
  }

  /** Like {@link #measure(List, List, Settings)}, with {@code threads} requests at once. */
  static List<Turns> measure(
      List<LoadDriver> drivers, List<Request> requests, int threads, Settings settings) {
    Duration time = Duration.ofMillis(1_000L * settings.load() / ROUNDS);
    double[] cpu = new double[drivers.size()];
    double[] compiler = new double[drivers.size()];
    double[] median = new double[drivers.size()];
    for (int round = 0; round < ROUNDS; round++) {
      for (int i = 0; i < drivers.size(); i++) {
        Outcome outcome = drivers.get(i).run(requests.get(i), threads, time);
        cpu[i] += outcome.cpuMicros() / ROUNDS;
        compiler[i] += outcome.cpuMicros(CpuTime.Work.COMPILER) / ROUNDS;
        median[i] += outcome.millis(50) / ROUNDS;
      }
    }
    List<Turns> all = new ArrayList<>();
    for (int i = 0; i < drivers.size(); i++) {
      all.add(new Turns(cpu[i], compiler[i], median[i]));
    }
    return all;
  }
}
