package io.novakms.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The traffic of a restart does not grow with the number of members. */
@Tag("ci")
class RestartTrafficTest {
  @ParameterizedTest
  @CsvSource({"3, false", "3, true", "9, false"})
  void restartMovesAtMostOneAndAHalfCopiesOfTheStore(int members, boolean hasJournals) {
    try (RestartTraffic traffic = new RestartTraffic(members, hasJournals)) {
      double copies = traffic.copies();

      System.out.println(members + " members, journals " + hasJournals + ": " + copies + " copies");
      assertThat(copies).isBetween(hasJournals ? 0 : 0.9, hasJournals ? 0.3 : 1.5);
    }
  }
}
