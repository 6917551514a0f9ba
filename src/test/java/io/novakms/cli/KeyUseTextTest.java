package io.novakms.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.ObjectNode;

/** The words for the use of generations, which runbooks take as a proof. */
class KeyUseTextTest {
  private final ObjectNode report = Output.object().put("since_ms", ms("08:15"));
  private final KeyUseText text = new KeyUseText(report);

  KeyUseTextTest() {
    report.putArray("generations").addObject().put("generation", 0).putNull("last_used_hour_ms");
    addGeneration(1, "09:00");
    addGeneration(2, "10:00");
  }

  @Test
  void absenceOfUseIsClaimedOnlyForTheTimeAfterAGap() {
    report.put("complete_since_ms", ms("10:30"));

    assertThat(text.generationsBelow(3))
        .containsExactly(
            "Generation 0: no use since 2027-01-05T10:30:00Z.",
            "Generation 1: no use since 2027-01-05T10:30:00Z; last noted in the hour from"
                + " 2027-01-05T09:00:00Z.",
            "Generation 2: last used in the hour from 2027-01-05T10:00:00Z.");
    assertThat(text.coverage()).last().asString().startsWith("Use before 2027-01-05T10:30:00Z may");
  }

  @Test
  void incompleteReportClaimsNothingAndGivesItsReason() {
    report.putNull("complete_since_ms").putArray("unknown").add("A member is down.");

    assertThat(text.isComplete()).isFalse();
    assertThat(text.generationsBelow(2))
        .containsExactly(
            "Generation 0: unknown.",
            "Generation 1: unknown; last noted in the hour from 2027-01-05T09:00:00Z.");
    assertThat(text.coverage()).contains("Use may be missing. A member is down.");
  }

  private void addGeneration(int generation, String hour) {
    report
        .withArrayProperty("generations")
        .addObject()
        .put("generation", generation)
        .put("last_used_hour_ms", ms(hour));
  }

  private static long ms(String time) {
    return Instant.parse("2027-01-05T" + time + ":00Z").toEpochMilli();
  }
}
