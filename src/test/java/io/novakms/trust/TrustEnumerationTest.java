package io.novakms.trust;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Enumerates every sequence of accidents, damage, remedies, rotations and registry changes around
 * one write, up to a depth. Each cluster has one to three founders, and one more node that can
 * join.
 */
class TrustEnumerationTest {
  @Tag("ci")
  @ParameterizedTest(name = "{0} founders, {1} steps")
  @CsvSource({"1, 6", "2, 5", "3, 4"})
  void noAbsenceIsFalseAndNoConsentIsNeededOnceEveryDiskIsBack(int founders, int depth) {
    assertThat(violation(founders, depth, false)).isEmpty();
  }

  @Tag("long")
  @ParameterizedTest(name = "{0} founders, {1} steps")
  @CsvSource({"1, 7", "2, 6", "3, 5"})
  void theSameHoldsForLongerSequences(int founders, int depth) {
    assertThat(violation(founders, depth, false)).isEmpty();
  }

  @Tag("ci")
  @ParameterizedTest(name = "{0} founders, {1} steps")
  @CsvSource({"1, 5", "2, 4", "3, 3"})
  void theSameHoldsIfJournalsAreDamaged(int founders, int depth) {
    assertThat(violation(founders, depth, true)).isEmpty();
  }

  @Tag("long")
  @ParameterizedTest(name = "{0} founders, {1} steps")
  @CsvSource({"1, 6", "2, 5", "3, 4"})
  void theSameHoldsForLongerSequencesWithDamage(int founders, int depth) {
    assertThat(violation(founders, depth, true)).isEmpty();
  }

  /** Returns a shortest sequence that breaks one of the two promises. */
  private static Optional<String> violation(int founders, int depth, boolean hasDamage) {
    Set<ModelCluster> seen = new HashSet<>();
    Map<ModelCluster, String> level = Map.of(ModelCluster.of(founders), "start");
    List<String> violations = new ArrayList<>();
    for (int step = 1; step <= depth && violations.isEmpty(); step++) {
      boolean isLast = step == depth;
      Map<ModelCluster, String> next = new LinkedHashMap<>();
      for (Map.Entry<ModelCluster, String> from : level.entrySet()) {
        from.getKey()
            .steps(
                hasDamage,
                (name, cluster) -> {
                  if (isLast || seen.add(cluster)) {
                    String path = from.getValue() + ", " + name;
                    fault(cluster).ifPresent(what -> violations.add(what + " after: " + path));
                    if (!isLast) {
                      next.put(cluster, path);
                    }
                  }
                });
      }
      level = next;
    }
    return violations.stream().findFirst();
  }

  private static Optional<String> fault(ModelCluster cluster) {
    if (cluster.confirmsFalseAbsence()) {
      return Optional.of("a false absence");
    }
    return Optional.of("a false alarm").filter(any -> cluster.needsConsentWithEveryDisk());
  }
}
