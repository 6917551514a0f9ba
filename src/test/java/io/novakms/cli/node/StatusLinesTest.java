package io.novakms.cli.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.cli.Output;
import java.util.List;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.ObjectNode;

/** The lines of {@code nova-kms node status}. */
class StatusLinesTest {
  private final ObjectNode status = Output.object().put("serving", true);

  @Test
  void openGateHasNoCause() {
    status.putNull("grace_left_seconds").putNull("grace_cause");

    assertThat(texts("gate")).containsExactly("open");
    assertThat(texts("cause")).isEmpty();
  }

  @Test
  void gracePeriodIsShownWithItsRestAndItsCause() {
    status.put("grace_left_seconds", 2570.5).put("grace_cause", "out of sync");

    assertThat(texts("gate").get(0)).contains("grace period, 42 min left", "refuses writes");
    assertThat(texts("cause")).containsExactly("out of sync");
  }

  @Test
  void eachPeerIsShownWithItsLastPush() {
    status.withArrayProperty("peers").addObject().put("last_success", "2027-01-01T10:00:00Z");
    status.withArrayProperty("peers").addObject().putNull("last_success");

    assertThat(texts("peer"))
        .satisfiesExactly(
            line -> assertThat(line).endsWith("last push 2027-01-01T10:00:00Z"),
            line -> assertThat(line).endsWith("no push yet"));
  }

  private List<String> texts(String label) {
    return StatusCommand.rows(status).stream()
        .filter(row -> row.get(0).equals(label))
        .map(row -> row.get(1))
        .toList();
  }
}
