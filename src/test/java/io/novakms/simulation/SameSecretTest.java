package io.novakms.simulation;

import static io.novakms.simulation.SimulatedSettings.ANY_SECRET;
import static io.novakms.simulation.SimulatedSettings.OPENS_EMPTY;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.journal.SimulatedDisk;
import io.novakms.model.Reason;
import io.novakms.model.SecretHash;
import io.novakms.secret.TestSecrets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Accidents after which a simulated cluster must still have its master secret. */
@Tag("ci")
class SameSecretTest {
  private static final Duration LONG = Duration.ofMinutes(3);
  private static final Map<String, String> ALL_GENERATE = Map.of("KMS_BOOTSTRAP", "generate");
  private static final SecretHash UNRELATED = TestSecrets.secret(9).hash();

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

    cluster.nodes().becomes(() -> first.isClosedFor(Reason.JOURNAL_NEEDS_CONSENT));
    cluster.nodes().becomes(() -> second.isOpen() && third.isOpen());
    assertThat(cluster.getOwn(second, "wallet").isOk()).isTrue();
    first.process().execute(() -> first.node().journal().orElseThrow().readOlderJournal());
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
    cluster.pass(Duration.ofSeconds(40));
    first.start();

    assertAllServeWithTheValue(candidate);
  }

  @Test
  void memberThatStaysDownAfterAPowerCutDelaysTheRotationByTwoMinutes() {
    start(Map.of());
    SecretHash candidate = rotator.prepare(first).candidate().hash();
    cutPowerAndReset();

    List.of(second, third).forEach(Machine::start);
    cluster.pass(LONG.plus(Rotator.NOTICE));

    assertThat(List.of(second, third)).allMatch(node -> Rotator.serves(node, candidate));
    assertThat(cluster.getOwn(second, "wallet").isOk()).isTrue();
    for (Machine node : List.of(second, third)) {
      new Remedies(cluster).lost(node, "awaited");
    }
    assertThat(cluster.get(second, "wallet", false).isOk()).isTrue();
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

    assertThat(cluster.status(first).at("/node/reason").asString()).isEqualTo("secret_unreadable");
  }

  @Test
  void withAskAnEmptyMajorityWaitsForTheLastMember() {
    start(Map.of());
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

  @Test
  void withAskNodesRefuseAnUnrelatedSecretAndSetTheirOwnAfterAReset() {
    Machine stranger = plantUnrelatedSecret(start(Map.of()));

    assertThat(List.of(first, second, third))
        .allMatch(node -> node.isClosedFor(Reason.SECRET_NEEDS_CONSENT));
    assertThat(detail(first)).contains(old.toString(), "use-secret " + UNRELATED);
    second.cutPower();
    second.forgetSecrets();
    second.start();
    cluster.pass(LONG);
    assertThat(second.isClosedFor(Reason.SECRET_NEEDS_CONSENT)).isTrue();

    stranger.kill();
    cluster.remove(stranger);
    assertThat(rotator.reset()).isEqualTo(old);
    assertAllServeWithTheValue(old);
  }

  @Test
  void withAskNodesServeAnUnrelatedSecretOnceTheOperatorConsents() {
    plantUnrelatedSecret(start(OPENS_EMPTY));

    cluster.members().forEach(node -> node.node().secretChoice().use(UNRELATED));

    cluster.nodes().becomes(() -> Rotator.serves(first, UNRELATED));
    assertThat(replaced(first)).isEmpty();
  }

  @Test
  void withAcceptATakeoverIsReportedAndTheOperatorUndoesItEvenAfterARestart() {
    plantUnrelatedSecret(start(SimulatedSettings.and(ANY_SECRET, OPENS_EMPTY)));
    assertThat(Rotator.serves(first, UNRELATED)).isTrue();
    assertThat(replaced(first)).contains(old.toString());
    List.of(second, third).forEach(Machine::cutPower);
    List.of(second, third).forEach(Machine::start);

    cluster.members().forEach(node -> node.node().secretChoice().use(old));

    assertThat(rotator.reset()).isEqualTo(old);
    assertAllServeWithTheValue(old);
    assertThat(replaced(first)).isEmpty();
  }

  @Test
  void nodeWithAnOriginServesItsRotationsAndNoOtherSecretWhateverTheOperatorSays() {
    Map<String, String> settings = start(Map.of());
    settings.put("KMS_SECRET_ORIGIN", old.toString());
    Machine pinned = cluster.add();
    pinned.start();
    cluster.awaitSettled();
    assertThat(Rotator.serves(pinned, rotator.rotate(first))).isTrue();
    settings.remove("KMS_SECRET_ORIGIN");

    plantUnrelatedSecret(settings);
    pinned.kill();
    wipe(pinned);
    pinned.start();
    pinned.node().secretChoice().use(UNRELATED);
    cluster.pass(LONG);

    assertThat(pinned.isClosedFor(Reason.SECRET_WRONG_ORIGIN)).isTrue();
  }

  @Test
  void operatorCannotPutACancelledCandidateOnTheChain() {
    start(Map.of());
    SecretHash cancelled = rotator.prepare(first).candidate().hash();
    rotator.abort(first);

    cluster.members().forEach(node -> node.node().secretChoice().use(cancelled));

    assertThat(rotator.reset()).isEqualTo(old);
  }

  @Test
  void nodesThatStartAfterTheNewHashLandedStillNeedConsentForTheirJournals() {
    start(Map.of());
    SecretHash candidate = rotator.prepare(first).candidate().hash();
    cutPowerAndReset();
    chain.setHash(candidate);
    cluster.pass(SimulatedChain.BLOCK);

    cluster.members().forEach(Machine::start);
    cluster.pass(LONG);

    assertThat(cluster.members()).allMatch(node -> node.isClosedFor(Reason.JOURNAL_NEEDS_CONSENT));
  }

  @Test
  void journalOfAGenerationThatWasRetiredEarlierStillNeedsConsent() {
    start(Map.of());
    SimulatedDisk stolen = new SimulatedDisk();
    stolen.overwriteWith(first.disk());
    rotator.rotate(first);
    rotator.prepare(first);
    cutPowerAndReset();
    cluster.members().forEach(node -> node.disk().overwriteWith(stolen));

    cluster.members().forEach(Machine::start);
    cluster.pass(LONG);

    assertThat(first.isClosedFor(Reason.JOURNAL_NEEDS_CONSENT)).isTrue();
  }

  /** Adds a member that has an unrelated secret, and puts its hash on the chain. */
  private Machine plantUnrelatedSecret(Map<String, String> settings) {
    settings.put("MASTER_SECRET_HEX", "09".repeat(32));
    Machine stranger = cluster.add();
    chain.setHash(UNRELATED);
    cluster.pass(SimulatedChain.BLOCK);
    stranger.start();
    cluster.pass(LONG);
    return stranger;
  }

  private Optional<String> replaced(Machine node) {
    return cluster.snapshot(node).standing().replaced();
  }

  /** Returns the settings of nodes that are added later. */
  private Map<String, String> start(Map<String, String> more) {
    Map<String, String> settings = new HashMap<>(more);
    cluster = new ChangingCluster(1, 3, settings);
    rotator = new Rotator(cluster);
    chain = cluster.nodes().chain();
    first = cluster.members().get(0);
    second = cluster.members().get(1);
    third = cluster.members().get(2);
    old = rotator.hash();
    assertThat(cluster.put(first, "wallet", "x", false).isOk()).isTrue();
    cluster.pass(Rotator.NOTICE);
    return settings;
  }

  private void cutPowerAndReset() {
    cluster.members().forEach(Machine::cutPower);
    chain.resetHash();
    cluster.pass(SimulatedChain.BLOCK);
  }

  private void wipe(Machine node) {
    node.forgetSecrets();
    node.disk().overwriteWith(new SimulatedDisk());
  }

  private long after(Duration time) {
    return cluster.nodes().now() + time.toNanos();
  }

  private String detail(Machine node) {
    return cluster.status(node).at("/node/reason_detail").asString();
  }

  private void assertAllServeWithTheValue(SecretHash hash) {
    rotator.awaitServing(hash);
    assertThat(cluster.members()).allMatch(node -> cluster.get(node, "wallet", false).isOk());
  }
}
