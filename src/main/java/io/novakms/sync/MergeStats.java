package io.novakms.sync;

import io.novakms.diagnostics.Counts;
import io.novakms.message.DeltaResponse;
import io.novakms.message.Rejection;
import io.novakms.message.UncountedWrites;
import io.novakms.quorum.IncarnationView;
import io.novakms.store.MergeOutcome;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** What became of the records of one body. Not thread-safe. */
public final class MergeStats {
  private final Map<MergeOutcome, Long> outcomes = new EnumMap<>(MergeOutcome.class);
  private final Map<Rejection, Long> rejections = new EnumMap<>(Rejection.class);

  void count(MergeOutcome outcome) {
    outcomes.merge(outcome, 1L, Long::sum);
  }

  void count(Rejection rejection) {
    rejections.merge(rejection, 1L, Long::sum);
  }

  public void add(MergeStats other) {
    other.outcomes.forEach((outcome, count) -> outcomes.merge(outcome, count, Long::sum));
    other.rejections.forEach((why, count) -> rejections.merge(why, count, Long::sum));
  }

  public long total() {
    return merged() + skipped() + rejected();
  }

  public long merged() {
    return sum(outcomes, MergeOutcome::isMerged);
  }

  public long rejected() {
    return sum(rejections, why -> true);
  }

  /** Records that were refused since there is no room for them. */
  public long withoutRoom() {
    return sum(rejections, why -> why == Rejection.APP_FULL || why == Rejection.STORE_FULL);
  }

  /** Records that were refused since it is unknown whether their app is registered. */
  public long ofUnknownApps() {
    return sum(rejections, why -> why == Rejection.APP_UNKNOWN);
  }

  /**
   * How many of those that were rejected another node may rightly have accepted: by its clock or
   * its limits.
   */
  public long rejectedByLimits() {
    return sum(rejections, Rejection::isByLimits);
  }

  private long skipped() {
    return sum(outcomes, outcome -> !outcome.isMerged());
  }

  private static <K> long sum(Map<K, Long> counts, Predicate<K> which) {
    return counts.entrySet().stream()
        .filter(count -> which.test(count.getKey()))
        .mapToLong(Map.Entry::getValue)
        .sum();
  }

  /** Every word that {@link #addTo} counts by. */
  static List<String> words() {
    return Stream.concat(
            Stream.of(MergeOutcome.values()).map(MergeOutcome::code),
            Stream.of(Rejection.values()).map(Rejection::word))
        .toList();
  }

  /** Adds these counts to {@code all}, which counts {@link #words()}. */
  void addTo(Counts<String> all) {
    outcomes.forEach((outcome, count) -> all.add(outcome.code(), count));
    rejections.forEach((why, count) -> all.add(why.word(), count));
  }

  /** Why records were skipped or rejected, with how many were. */
  private Map<String, Long> reasons() {
    Map<String, Long> reasons = new TreeMap<>();
    outcomes.keySet().stream()
        .filter(outcome -> !outcome.isMerged())
        .forEach(outcome -> reasons.put(outcome.code(), outcomes.get(outcome)));
    rejections.forEach((why, count) -> reasons.put(why.word(), count));
    return reasons;
  }

  /** The answer to the {@code delta} whose records these are. */
  DeltaResponse toResponse(Optional<String> epoch, Optional<IncarnationView> view) {
    return new DeltaResponse(
        total(), merged(), skipped(), rejected(), reasons(), epoch, view, UncountedWrites.NONE);
  }

  /** The counts, for a log. */
  @Override
  public String toString() {
    return total() + " records, " + merged() + " merged, " + rejected() + " rejected " + reasons();
  }
}
