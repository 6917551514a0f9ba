package io.novakms.metrics;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.novakms.diagnostics.Counts;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.function.DoubleSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.DoubleStream;
import java.util.stream.Stream;

/**
 * Makes meters, all under the prefix {@code nova.kms.}, with names in Micrometer's manner: {@code
 * nova.kms.store.bytes} is shown as {@code nova_kms_store_bytes}.
 */
final class Meters {
  private static final String PREFIX = "nova.kms.";

  /** One list, so that histograms can be compared. */
  private static final Duration[] BOUNDS =
      DoubleStream.of(
              0.5, 1, 2, 2.5, 5, 10, 25, 50, 100, 250, 500, 1_000, 2_500, 5_000, 10_000, 30_000)
          .mapToObj(ms -> Duration.ofNanos((long) (ms * 1_000_000)))
          .toArray(Duration[]::new);

  private final MeterRegistry registry;

  // The registry holds what counters read from weakly.
  private final Collection<LongSupplier> kept = new CopyOnWriteArrayList<>();

  Meters(MeterRegistry registry) {
    this.registry = registry;
  }

  /** A value that goes up and down; {@code tags} alternate names and values. */
  void gauge(String name, String help, DoubleSupplier value, String... tags) {
    Gauge.builder(PREFIX + name, value::getAsDouble)
        .strongReference(true)
        .description(help)
        .tags(tags)
        .register(registry);
  }

  /** A gauge that is 1 where something is so, else 0. */
  void flag(String name, String help, BooleanSupplier value, String... tags) {
    gauge(name, help, () -> value.getAsBoolean() ? 1 : 0, tags);
  }

  /** Something that was counted elsewhere, and never goes down. */
  void counter(String name, String help, LongSupplier count, String... tags) {
    kept.add(count);
    FunctionCounter.builder(PREFIX + name, count, LongSupplier::getAsLong)
        .description(help)
        .tags(tags)
        .register(registry);
  }

  /** One counter for each of {@code counts}, told apart by {@code tag}, and by {@code others}. */
  <K> void counters(
      String name,
      String help,
      String tag,
      Counts<K> counts,
      Function<K, String> word,
      String... others) {
    for (K key : counts.keys()) {
      counter(name, help, () -> counts.of(key), tags(tag, word.apply(key), others));
    }
  }

  /** Returns a new counter. */
  LongAdder adder(String name, String help) {
    LongAdder count = new LongAdder();
    counter(name, help, count::sum);
    return count;
  }

  /** Returns new counters, one for each of {@code keys}, whose {@link #word} is the {@code tag}. */
  <E extends Enum<E>> Counts<E> counts(
      String name, String help, String tag, E[] keys, String... others) {
    Counts<E> counts = new Counts<>(List.of(keys));
    counters(name, help, tag, counts, Meters::word, others);
    return counts;
  }

  private static String[] tags(String name, String value, String... others) {
    return Stream.concat(Stream.of(name, value), Stream.of(others)).toArray(String[]::new);
  }

  /** Measures how long things take, with a bucket up to each of {@link #BOUNDS}. */
  Timer timer(String name, String help, String... tags) {
    return Timer.builder(PREFIX + name)
        .description(help)
        .serviceLevelObjectives(BOUNDS)
        .tags(tags)
        .register(registry);
  }

  /** Measures how long things take, apart for each of {@code results}, by which they end. */
  <E extends Enum<E>> Map<E, Timer> timers(
      String name, String help, Class<E> results, String... others) {
    Map<E, Timer> timers = new EnumMap<>(results);
    for (E result : results.getEnumConstants()) {
      timers.put(result, timer(name, help, tags("result", word(result), others)));
    }
    return timers;
  }

  /** Unix seconds. */
  static double seconds(Instant at) {
    return at.toEpochMilli() / 1000.0;
  }

  /** Unix seconds; not a number where there is no time. */
  static double seconds(Optional<Instant> at) {
    return at.map(Meters::seconds).orElse(Double.NaN);
  }

  /** The word for a constant of an enum. */
  static String word(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT);
  }
}
