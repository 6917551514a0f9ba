package io.novakms.client;

import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.DoubleSupplier;
import java.util.function.Supplier;

/**
 * The latest result of each call to the registry, including those of readings that were
 * interrupted. Times are in seconds. Only one thread at a time may change it.
 */
final class RegistryResults {
  private final DoubleSupplier clock;
  private final Map<Registry.Call, Result> latest = new ConcurrentHashMap<>();
  private final AtomicLong count = new AtomicLong();

  private record Result(double requestedAt, ContractAnswer value) {}

  RegistryResults(DoubleSupplier clock) {
    this.clock = clock;
  }

  /** Returns how many results have arrived. */
  long count() {
    return count.get();
  }

  Optional<ContractAnswer> latest(Registry.Call call) {
    return Optional.ofNullable(latest.get(call)).map(Result::value);
  }

  /** Returns the latest result, or fetches one if it is too old. */
  ContractAnswer get(Registry.Call call, double maxAge, Supplier<ContractAnswer> fetch) {
    double now = clock.getAsDouble();
    Result result = latest.get(call);
    if (result == null || now - result.requestedAt() >= maxAge) {
      result = new Result(now, fetch.get());
      latest.put(call, result);
      count.incrementAndGet();
    }
    return result.value();
  }

  /** Drops the results of all other calls, and returns the time of the oldest remaining one. */
  double retain(Set<Registry.Call> calls) {
    latest.keySet().retainAll(calls);
    return latest.values().stream().mapToDouble(Result::requestedAt).min().orElseThrow();
  }
}
