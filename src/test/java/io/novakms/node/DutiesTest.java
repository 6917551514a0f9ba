package io.novakms.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.novakms.model.NotReady;
import io.novakms.model.Reason;
import io.novakms.node.Duty.When;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class DutiesTest {
  private final List<String> ran = new ArrayList<>();

  @Test
  void runsOnlyTheDutiesOfTheConditionInTheirOrder() {
    Duties duties =
        new Duties(
            List.of(
                duty(When.MEMBER, "a"),
                duty(When.READY, "b"),
                duty(When.READY, "c"),
                duty(When.TICK_ENDED, "d")));

    duties.run(When.READY, new TickFindings());

    assertThat(ran).containsExactly("b", "c");
  }

  @Test
  void rejectsAListWhoseOrderMisleadsTheReader() {
    List<Duty> reversed = List.of(duty(When.READY, "push"), duty(When.MEMBER, "probe"));

    assertThatIllegalArgumentException()
        .isThrownBy(() -> new Duties(reversed))
        .withMessageContaining("'probe' runs before 'push'");
  }

  @Test
  void firstMissingRequirementSkipsTheLaterOnes() {
    NotReady first = new NotReady(Reason.CLOCK_SKEW, "first");
    TickFindings findings = new TickFindings();

    findings.require(Optional::empty);
    findings.require(() -> Optional.of(first));
    findings.require(
        () -> {
          ran.add("later");
          return Optional.empty();
        });

    assertThat(findings.missing()).contains(first);
    assertThat(ran).isEmpty();
  }

  private Duty duty(When when, String name) {
    return new Duty(when, name, tick -> ran.add(name));
  }
}
