package io.novakms.simulation;

import static io.novakms.simulation.DataCalls.ok;
import static io.novakms.simulation.DataCalls.text;
import static io.novakms.simulation.DataCalls.value;
import static io.novakms.simulation.RotatingCalls.journal;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.journal.RewriteState;
import io.novakms.model.Reason;
import io.novakms.model.SecretHash;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Whole nodes with journals that restart before, during and after a rotation. */
@Tag("ci")
class JournalsAcrossRotationTest {

  private final DataCalls calls = new DataCalls(3, 3, Map.of("KMS_DATA_DIR", "/data"));
  private final RotatingCalls operator = new RotatingCalls(calls);
  private final List<Machine> all = calls.nodes.machines();

  @AfterEach
  void end() {
    calls.close();
  }

  @Test
  void allNodesReturnFromAPowerFailureAfterTheRewrite() {
    ok(calls.send(0, value("before", "1")));
    List<Long> incarnations = incarnations();
    operator.rotate();
    // Nodes tick every second after a commit, which uses up the provider's rate limit.
    calls.nodes.pass(Duration.ofSeconds(15));
    ok(calls.send(1, value("after", "2")));
    awaitRewritten();

    all.forEach(Machine::cutPower);
    all.forEach(Machine::start);
    calls.awaitWell();
    // The starts have used up the provider's rate limit, which the app's lookup needs.
    calls.nodes.pass(Duration.ofSeconds(30));

    assertThat(text(calls.read(2, "before"))).isEqualTo("1");
    assertThat(text(calls.read(2, "after"))).isEqualTo("2");
    assertThat(incarnations()).isEqualTo(incarnations);
  }

  @Test
  void nodeThatWasDownTakesTheDataOfTheOthersWithoutConsent() {
    ok(calls.send(0, value("before", "1")));
    long incarnation = incarnations().get(2);
    SecretHash candidate = operator.prepare();
    calls.node(2).kill();
    operator.commit(candidate, all.subList(0, 2));

    calls.node(2).start();
    calls.awaitWell();
    awaitRewritten();

    assertThat(incarnations().get(2)).isGreaterThan(incarnation);
    assertThat(calls.node(2).contents()).hasSize(1);
    assertThat(journal(calls.node(2)).status().orElseThrow().loadedRecords()).isZero();
    String digits = candidate.hex().substring(0, 16);
    assertThat(calls.node(2).disk().files())
        .filteredOn(name -> name.startsWith("journal-"))
        .isNotEmpty()
        .allMatch(name -> name.contains(digits));
  }

  @Test
  void twoNodesThatWereDownWaitForConsentAndLoseNothing() {
    SecretHash candidate = operator.prepare();
    calls.separate(0, 1);
    calls.separate(0, 2);
    ok(calls.send(1, value("journaled", "1")));
    List<Machine> down = all.subList(1, 3);
    down.forEach(Machine::cutPower);
    calls.nodes.network().mendAll();
    operator.commit(candidate, all.subList(0, 1));

    down.forEach(Machine::start);
    calls.nodes.pass(Duration.ofMinutes(10));
    assertThat(down).allMatch(machine -> machine.isClosedFor(Reason.JOURNAL_NEEDS_CONSENT));
    assertThat(calls.read(0, "journaled").status()).isEqualTo(503);

    down.forEach(machine -> journal(machine).readOlderJournal());
    calls.awaitWell();
    awaitRewritten();
    assertThat(text(calls.read(0, "journaled"))).isEqualTo("1");
  }

  @Test
  void declaringTheOthersLostDoesNotDiscardAnUnreadJournal() {
    ok(calls.send(2, value("before", "1")));
    SecretHash candidate = operator.prepare();
    Machine late = calls.node(2);
    late.kill();
    operator.commit(candidate, all.subList(0, 2));
    late.start();
    // It has seen that the others have caught up, and they fail before it has merged their data.
    for (int ms = 0; late.node().catchUp().reported().isEmpty(); ms++) {
      assertThat(ms).isLessThan(300_000);
      calls.nodes.pass(Duration.ofMillis(1));
    }
    all.subList(0, 2).forEach(Machine::kill);

    late.node().catchUp().lost(List.of(calls.node(0).wallet(), calls.node(1).wallet()));
    calls.nodes.pass(Duration.ofMinutes(10));

    assertThat(late.isClosedFor(Reason.JOURNAL_NEEDS_CONSENT)).isTrue();
    assertThat(journal(late).rewriteState()).isEqualTo(RewriteState.UNREAD);
  }

  private void awaitRewritten() {
    calls.nodes.becomes(
        () -> all.stream().allMatch(one -> journal(one).rewriteState() == RewriteState.COMPLETE));
    calls.nodes.pass(Duration.ofSeconds(5));
  }

  private List<Long> incarnations() {
    return all.stream().map(machine -> machine.node().catchUp().incarnation()).toList();
  }
}
