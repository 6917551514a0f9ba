package io.novakms.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.model.Reason;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Two processes with the keys of one member, and members whose URL leads elsewhere. */
@Tag("ci")
class ClonedMemberTest {
  private static final Duration MINUTE = Duration.ofMinutes(1);

  private final ChangingCluster cluster =
      new ChangingCluster(77, 3, Map.of("KMS_DATA_DIR", "/data", "SYNC_INTERVAL_SECONDS", "3600"));
  private final Machine first = cluster.machines().get(0);
  private final Machine second = cluster.machines().get(1);
  private final Machine original = cluster.machines().get(2);
  private final Machine clone = original.copy(4);

  @AfterEach
  void end() {
    if (clone.isRunning()) {
      clone.kill();
    }
    cluster.close();
  }

  @Test
  void cloneClosesWithoutDisturbingTheOriginal() {
    long incarnation = original.node().catchUp().incarnation();
    second.kill();
    clone.start();
    cluster.nodes().becomes(() -> clone.isClosedFor(Reason.DUPLICATE_NODE));

    assertThat(cluster.put(clone, "wallet", "a", false).status()).isEqualTo(503);
    assertThat(cluster.status(clone).at("/node/reason_detail").asString())
        .contains("another process", original.url());
    assertThat(cluster.put(original, "wallet", "b", false).status()).isEqualTo(200);
    assertThat(original.node().catchUp().incarnation()).isEqualTo(incarnation);
  }

  @Test
  void membersExposeACloneThatCannotReachTheUrl() {
    cut(clone, original);
    clone.start();

    cluster.nodes().becomes(() -> clone.isClosedFor(Reason.DUPLICATE_NODE));

    assertThat(clone.node().gate().openings()).isZero();
  }

  @Test
  void membersExposeACloneWhoseHostsFileLeadsToItself() {
    cluster.nodes().network().alias(new Network.Link(clone.name(), original.name()), clone.name());
    second.kill();

    clone.start();
    cluster.pass(MINUTE);
    assertThat(cluster.status(clone).at("/node/url_problem").asString())
        .contains("another process");

    second.start();
    cluster.nodes().becomes(() -> clone.isClosedFor(Reason.DUPLICATE_NODE));
    assertThat(original.isOpen()).isTrue();
  }

  @Test
  void cloneOfAStoppedMemberDoesNotCountWhileAnotherIsDown() {
    second.kill();
    original.kill();
    clone.start();
    cluster.pass(MINUTE.multipliedBy(2));

    assertThat(cluster.put(clone, "wallet", "a", false).status()).isEqualTo(503);
  }

  @Test
  void originalCatchesUpAfterItsCloneHasCounted() {
    original.kill();
    clone.start();
    cluster.pass(MINUTE.multipliedBy(2));
    second.kill();
    assertThat(cluster.put(clone, "wallet", "a", false).status()).isEqualTo(200);

    clone.kill();
    first.kill();

    assertAbsenceIsNotConfirmedBy(original);
  }

  @Test
  void cloneThatTakesOverTheUrlReplacesTheOriginal() {
    assertThat(cluster.put(original, "wallet", "a", false).status()).isEqualTo(200);
    cluster.pass(MINUTE);

    cluster.nodes().network().add(original.name(), clone);
    clone.start();
    cluster.nodes().becomes(() -> original.isClosedFor(Reason.DUPLICATE_NODE));
    cluster.awaitServing(clone);

    assertThat(cluster.get(clone, "wallet", true).status()).isEqualTo(200);
  }

  @Test
  void restoredMachineDoesNotReportALaterWriteAsAbsent() {
    assertThat(cluster.put(first, "earlier", "a", false).status()).isEqualTo(200);
    cluster.pass(MINUTE);
    second.kill();
    assertThat(cluster.put(first, "wallet", "a", false).status()).isEqualTo(200);
    first.kill();
    original.kill();

    original.restoreFrom(clone);

    assertAbsenceIsNotConfirmedBy(original);
  }

  @Test
  void restartedMajorityContinuesWithoutTheThirdMemberOrItsOwnAddress() {
    assertThat(cluster.put(first, "earlier", "a", false).status()).isEqualTo(200);
    cluster.pass(MINUTE);
    long incarnation = original.node().catchUp().incarnation();
    cluster.machines().forEach(Machine::kill);
    cluster.machines().forEach(machine -> cut(machine, machine));

    second.start();
    original.start();
    cluster.pass(MINUTE.multipliedBy(2));

    assertThat(original.node().catchUp().incarnation()).isEqualTo(incarnation);
    assertThat(cluster.put(original, "wallet", "a", false).status()).isEqualTo(200);
    assertThat(cluster.get(original, "other", false).status()).isEqualTo(404);
    assertThat(cluster.status(original).at("/node/url_problem").isNull()).isTrue();
  }

  @Test
  void nodeSaysThatItsUrlLeadsElsewhereUntilThatIsCorrected() {
    cluster.nodes().chain().retype(original.wallet(), first.url());
    cluster.pass(MINUTE.multipliedBy(3));

    assertThat(cluster.status(original).at("/node/url_problem").asString())
        .contains(first.url() + " does not lead to this node", first.wallet().toString());
    assertThat(cluster.put(original, "wallet", "a", false).status()).isEqualTo(200);

    cluster.nodes().chain().retype(original.wallet(), original.url());
    cluster.nodes().becomes(() -> original.node().observer().urlProblem().isEmpty());
  }

  /** Starts it with the second member, which lacks the value too, and then with the holder. */
  private void assertAbsenceIsNotConfirmedBy(Machine member) {
    second.start();
    member.start();
    cluster.pass(MINUTE);
    assertThat(cluster.get(member, "wallet", false).status()).isEqualTo(503);
    assertThat(cluster.get(second, "wallet", false).status()).isEqualTo(503);

    first.start();
    cluster.nodes().becomes(() -> cluster.get(member, "wallet", false).isOk());
  }

  private void cut(Machine from, Machine to) {
    cluster.nodes().network().cut(new Network.Link(from.name(), to.name()));
  }
}
