package io.novakms.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.audit.AuditEvent;
import io.novakms.secret.TestSecrets;
import io.novakms.testing.LogLines;
import io.novakms.testing.TestNode;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The tests of the servers' consoles show that a tick reads the real system property. */
class DrainSwitchTest {
  private final TestNode node = TestNode.serving(TestSecrets.verified(1));
  private final Gate gate = node.heart.gate();
  private final List<AuditEvent> events = new ArrayList<>();
  private String setting = "";
  private final DrainSwitch drainSwitch = new DrainSwitch(() -> setting, events::add);

  @ParameterizedTest
  @ValueSource(strings = {"true", "TRUE", " yes ", "\"true\"", "1", "on\r"})
  void drainsOnceWhenSwitchedOn(String text) {
    tickWith(text);
    tickWith(text);
    tickWith("true");

    assertThat(gate.snapshot().isOpen()).isFalse();
    assertThat(events).extracting(AuditEvent::action).containsExactly("admin.drain");
    assertThat(events.get(0).actor().user()).contains("KMS_DRAIN");
  }

  @ParameterizedTest
  @ValueSource(strings = {"false", "No", "", " "})
  void resumesWhenSwitchedOffOrRemoved(String text) {
    tickWith("true");

    tickWith(text);

    assertThat(gate.snapshot().isOpen()).isTrue();
    assertThat(events).extracting(AuditEvent::action).endsWith("admin.resume");
  }

  @Test
  void leavesAnotherOperatorsDrainAlone() {
    gate.drain();

    tickWith("");
    tickWith("false");

    assertThat(gate.isDrained()).isTrue();
    assertThat(events).isEmpty();
  }

  @Test
  void laterResumeOverrulesTheSetting() {
    tickWith("true");

    node.maintenance.resume();
    tickWith("true");

    assertThat(gate.isDrained()).isFalse();
  }

  @Test
  void mistypedValueChangesNothingAndIsReportedOnce() {
    tickWith("true");
    try (LogLines log = new LogLines("io.novakms.node")) {
      tickWith("flase");
      tickWith("flase");

      assertThat(gate.isDrained()).isTrue();
      assertThat(log.lines()).singleElement().asString().contains("KMS_DRAIN", "true nor false");
    }
  }

  private void tickWith(String text) {
    setting = text;
    drainSwitch.obey(node.maintenance);
  }
}
