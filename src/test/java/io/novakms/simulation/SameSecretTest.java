package io.novakms.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.model.SecretHash;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Accidents after which a simulated cluster must still have its master secret. */
@Tag("ci")
class SameSecretTest {
  private static final Duration LONG = Duration.ofMinutes(3);
  private static final Map<String, String> ALL_GENERATE = Map.of("KMS_BOOTSTRAP", "generate");
  private static final Map<String, String> ASK = Map.of("KMS_NEW_SECRET", "ask");

  private ChangingCluster cluster;
  private Rotator rotator;
  private SimulatedChain chain;
  private SecretHash old;

  /** Has {@code KMS_BOOTSTRAP=generate}. The other two have {@code wait} by default. */
  private Machine first;

  private Machine second;
  private Machine third;

  @AfterEach
  void end() {
    cluster.close();
  }

  @Test
  void nodeThatLostItsSecretsFilesAndStartsFirstGeneratesNothing() {
    start(Map.of());
    SecretHash candidate = rotator.prepare(first).candidate().hash();
    cutPowerAndReset();
    first.forgetSecrets();

    first.start();
    cluster.pass(LONG);
    assertThat(chain.nextHash()).isEmpty();
    second.start();
    third.start();

    assertAllServeWithTheValue(candidate);
  }

  @Test
  void emptyNodeGeneratesNothingWhileIntactNodesCannotReadTheChain() {
    start(Map.of());
    cutPowerAndReset();
    wipe(first);
    List.of(2, 3).forEach(n -> cluster.nodes().provider(n).silence(after(LONG.multipliedBy(2))));

    cluster.members().forEach(Machine::start);
    cluster.pass(LONG);

    assertThat(chain.nextHash()).isEmpty();
    assertAllServeWithTheValue(old);
  }

  @Test
  void emptyNodeGeneratesNothingWhileTheOthersCannotReadTheirSecrets() {
    start(Map.of());
    cutPowerAndReset();
    wipe(first);
    List.of(second, third).forEach(node -> Keystore.of(node).setUnreadable(true));

    cluster.members().forEach(Machine::start);
    cluster.pass(LONG);

    assertThat(chain.nextHash()).isEmpty();
    List.of(second, third).forEach(node -> Keystore.of(node).setUnreadable(false));
    assertAllServeWithTheValue(old);
  }

  @Test
  void emptyNodeGeneratesNothingWhileTheHoldersCannotPay() {
    start(ALL_GENERATE);
    cutPowerAndReset();
    wipe(first);
    List.of(second, third).forEach(node -> chain.spendAll(node.wallet()));

    second.start();
    third.start();
    cluster.pass(Rotator.NOTICE);
    first.start();
    cluster.pass(LONG);

    assertThat(chain.nextHash()).isEmpty();
  }

  @Test
  void waitingNodesRecoverByThemselvesFromAPowerCutAfterTheReset() {
    start(Map.of());
    SecretHash candidate = rotator.prepare(first).candidate().hash();
    cutPowerAndReset();

    second.start();
    cluster.pass(Duration.ofMinutes(1));
    third.start();
    cluster.pass(LONG);
    assertThat(List.of(second, third)).allMatch(node -> Rotator.serves(node, candidate));

    first.start();
    assertAllServeWithTheValue(candidate);
  }

  @Test
  void secretIsTakenFromTheCandidatesIfEverySecretsFileIsLost() {
    start(ALL_GENERATE);
    SecretHash candidate = rotator.prepare(first).candidate().hash();
    cutPowerAndReset();
    cluster.members().forEach(node -> Keystore.of(node).loseSecrets());

    cluster.members().forEach(Machine::start);

    assertAllServeWithTheValue(candidate);
  }

  @Test
  void nodeWithAnOldSeedStaysClosedWhileItsSecretsFileIsUnreadable() {
    start(Map.of("MASTER_SECRET_HEX", "03".repeat(32)));
    rotator.rotate(first);
    cluster.members().forEach(Machine::kill);
    chain.setHash(old);
    cluster.pass(SimulatedChain.BLOCK);
    Keystore.of(first).setUnreadable(true);

    first.start();
    cluster.pass(LONG);

    assertThat(cluster.status(first).at("/node/reason").asText()).isEqualTo("secret_unreadable");
  }

  @Test
  void withAskAnEmptyMajorityWaitsForTheLastMember() {
    start(ASK);
    cutPowerAndReset();
    List.of(first, second).forEach(this::wipe);

    List.of(first, second).forEach(Machine::start);
    cluster.pass(LONG);

    assertThat(chain.nextHash()).isEmpty();
    assertThat(detail(first)).contains(third.wallet().address(), "KMS_NEW_SECRET=ask");
    third.start();
    cluster.pass(LONG);
    assertThat(cluster.members()).allMatch(node -> Rotator.serves(node, old));
  }

  private void start(Map<String, String> more) {
    Map<String, String> settings = new HashMap<>(more);
    settings.put("KMS_DATA_DIR", "/data");
    cluster = new ChangingCluster(1, 3, settings);
    rotator = new Rotator(cluster);
    chain = cluster.nodes().chain();
    first = cluster.members().get(0);
    second = cluster.members().get(1);
    third = cluster.members().get(2);
    old = rotator.hash();
    assertThat(cluster.put(first, "wallet", "x", false).isOk()).isTrue();
    cluster.pass(Rotator.NOTICE);
  }

  private void cutPowerAndReset() {
    cluster.members().forEach(Machine::cutPower);
    chain.resetHash();
    cluster.pass(SimulatedChain.BLOCK);
  }

  private void wipe(Machine node) {
    node.forgetSecrets();
    node.disk().overwriteWith(new SparseDisk(new Chance(1)));
  }

  private long after(Duration time) {
    return cluster.nodes().now() + time.toNanos();
  }

  private String detail(Machine node) {
    return cluster.status(node).at("/node/reason_detail").asText();
  }

  private void assertAllServeWithTheValue(SecretHash hash) {
    rotator.awaitServing(hash);
    assertThat(cluster.members()).allMatch(node -> cluster.get(node, "wallet", false).isOk());
  }
}
