package io.novakms.simulation;

import static io.novakms.simulation.DataCalls.ok;
import static io.novakms.simulation.SimulatedSettings.ANY_BLOCK_AGE;
import static io.novakms.simulation.SimulatedSettings.NO_JOURNAL;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.simulation.AppClient.Reply;
import io.novakms.store.Change;
import io.novakms.store.LedgerKeys;
import io.novakms.testing.Payments;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.node.ObjectNode;

/** Budgets in clusters of whole nodes, in virtual time. */
@Tag("ci")
class BudgetsTest {
  private static final Payments DAILY = new Payments("agent", 100, 86_400);
  private static final Payments SHORT = new Payments("agent", 100, 60);
  private static final Payments LARGE = new Payments("agent", 1_000_000, 86_400);

  private ChangingCluster cluster;
  private long nonce;

  @AfterEach
  void stop() {
    cluster.close();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void ofNinetyRacingPaymentsExactlyThoseThatFitAreSigned(boolean hasJournals) {
    start(hasJournals ? Map.of() : NO_JOURNAL);
    List<CompletableFuture<Reply>> replies = new ArrayList<>();
    for (int i = 0; i < 90; i++) {
      replies.add(begin(node(i % 3), "/kms/sign", DAILY.pay(i, 4)));
    }

    Map<String, Long> byCode =
        replies.stream()
            .map(this::await)
            .collect(Collectors.groupingBy(Reply::code, Collectors.counting()));

    assertThat(byCode).isEqualTo(Map.of("", 25L, "budget_exceeded", 65L));
    assertThat(used(node(2), DAILY)).isEqualTo(100);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void contentionFailsNoCallerAndChargesEachPaymentOnce(boolean hasJournals) {
    start(hasJournals ? Map.of() : NO_JOURNAL);

    pay(32, 12);

    assertThat(used(node(0), LARGE)).isEqualTo(32 * 12);
  }

  @ParameterizedTest
  @CsvSource({"3, false, 90", "5, false, 150", "3, true, 105"})
  void nodesThatShareABudgetTakeTurnsInsteadOfOvertakingEachOther(
      int size, boolean hasJournals, long bound) {
    cluster = new ChangingCluster(58, size, hasJournals ? Map.of() : NO_JOURNAL);
    int payments = 10;
    // First calls wait for the registry, for different times at different nodes.
    pay(size, 1);
    long before = rounds();

    pay(32, payments);

    // At best, one claim and one proposal serve all callers of a node: 20 rounds for each node.
    // With journals the responses come later, so some callers miss their node's next turn.
    assertThat(rounds() - before).isLessThan(bound);
  }

  @Test
  void nodeThatDiesDuringItsTurnFailsNoPaymentAtTheOthers() {
    start(Map.of());
    pay(6, 3);
    long before = rounds();
    CompletableFuture<Reply> interrupted = begin(node(2), "/kms/sign", LARGE.pay(++nonce, 1));
    while (rounds() == before && !interrupted.isDone()) {
      cluster.pass(Duration.ofMillis(1));
    }
    cluster.pass(Duration.ofMillis(5));
    assertThat(rounds()).as("a claim without its proposal").isEqualTo(before + 1);
    node(2).kill();

    pay(2, 10);

    assertThat(used(node(0), LARGE)).isBetween(38L, 39L);
  }

  @Test
  void minoritySignsOnlyWhatChargesNothing() {
    start(Map.of());
    cluster.isolate(List.of(node(0)));

    Reply refused = sign(node(0), DAILY.pay(1, 60));

    assertThat(refused.status()).isEqualTo(503);
    assertThat(refused.code()).isEqualTo("undecided");
    assertThat(refused.body().has("signature")).isFalse();
    assertThat(await(begin(node(0), "/kms/public-key", DAILY.usage())).code())
        .isEqualTo("undecided");
    assertThat(ok(sign(node(0), DAILY.recover(1, 5_000))).has("charged")).isFalse();
    assertThat(Payments.charged(ok(sign(node(1), DAILY.pay(1, 60))))).isEqualTo(60);
    cluster.reconnect();
    assertThat(sign(node(0), DAILY.pay(2, 60)).code()).isEqualTo("budget_exceeded");
    assertThat(Payments.charged(ok(sign(node(0), DAILY.pay(1, 60))))).isZero();
  }

  @Test
  void chargeSurvivesAPowerCutOfAllNodesWithJournals() {
    start(Map.of());
    ok(sign(node(0), DAILY.pay(1, 60)));

    cluster.machines().forEach(Machine::cutPower);
    cluster.machines().forEach(Machine::start);
    cluster.awaitSettled();

    assertThat(used(node(1), DAILY)).isEqualTo(60);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void nodeWithoutAJournalAcknowledgesOnlyWhatTheOthersHaveInTheirs(boolean isConditionalWrite) {
    Map<String, String> settings = new HashMap<>();
    start(settings);
    settings.putAll(NO_JOURNAL);
    Machine inMemory = cluster.add();
    inMemory.start();
    cluster.awaitSettled();
    assertThat(inMemory.keepsJournal()).isFalse();
    AppClient app = cluster.app();

    // The power cut races with the push, which wins now and then.
    for (int round = 1; round <= 3; round++) {
      String lock = "lock-" + round;
      Supplier<Reply> request =
          () ->
              isConditionalWrite
                  ? cluster.sendPut(inMemory, lock, "mine", true)
                  : app.call(inMemory, "POST", "/kms/sign", DAILY.pay(++nonce, 1));
      ok(await(cluster.nodes().begin(app.process(), Duration.ZERO, request)));
      cluster.machines().forEach(Machine::cutPower);
      cluster.machines().forEach(Machine::start);
      cluster.awaitSettled();
      // The starts have used up the providers' rate limits, which the app's lookup needs.
      cluster.pass(Duration.ofSeconds(30));

      if (isConditionalWrite) {
        assertThat(cluster.put(node(1), lock, "yours", true).status()).isEqualTo(409);
      } else {
        assertThat(used(node(1), DAILY)).isEqualTo(round);
      }
    }
  }

  @Test
  void nodeWithAFullDiskStillRefusesAndReadsButReleasesNoSignature() {
    start(Map.of());
    node(0).disk().setFull(true);
    ok(sign(node(1), DAILY.pay(1, 30)));
    cluster.pass(Duration.ofSeconds(1));
    ok(sign(node(1), DAILY.pay(2, 30)));

    assertThat(used(node(0), DAILY)).isEqualTo(60);
    assertThat(sign(node(0), DAILY.pay(3, 60)).code()).isEqualTo("budget_exceeded");
    assertThat(sign(node(0), DAILY.pay(3, 40)).code()).isEqualTo("undecided");
    ok(sign(node(2), DAILY.pay(3, 40)));
  }

  @Test
  void chargeSurvivesARestartOfEachNodeWithoutJournals() {
    start(NO_JOURNAL);
    ok(sign(node(0), DAILY.pay(1, 60)));
    // By then the members have forgotten the claim, and only the record is left.
    cluster.pass(Duration.ofMinutes(11));

    for (Machine node : cluster.machines()) {
      node.kill();
      node.start();
      cluster.awaitSettled();
    }

    assertThat(used(node(1), DAILY)).isEqualTo(60);
  }

  @Test
  void chargesSurviveTheReplacementOfEveryNode() {
    start(NO_JOURNAL);
    for (int i = 0; i < 3; i++) {
      ok(sign(node(i), DAILY.pay(i, 30)));
      cluster.add().start();
      cluster.remove(node(i));
      cluster.awaitSettled();
      node(i).kill();
    }

    assertThat(sign(node(5), DAILY.pay(3, 30)).body().path("remaining").asString()).isEqualTo("10");
  }

  @Test
  void chargeSurvivesARotation() {
    start(Map.of());
    ok(sign(node(0), DAILY.pay(1, 60)));

    new Rotator(cluster).rotate(node(0));

    assertThat(sign(node(1), DAILY.pay(2, 60)).code()).isEqualTo("budget_exceeded");
    assertThat(Payments.charged(ok(sign(node(2), DAILY.pay(2, 40))))).isEqualTo(40);
  }

  @Test
  void paymentFitsWithinABlockOfTheWaitThatItsRefusalNames() {
    start(Map.of());
    ok(sign(node(0), SHORT.pay(0, 100)));
    for (int nonce = 1; nonce <= 8; nonce++) {
      cluster.pass(Duration.ofMillis(700L * nonce));
      Reply refused = sign(node(0), SHORT.pay(nonce, 100));

      cluster.pass(
          Duration.ofSeconds(refused.body().get("retry_after_seconds").longValue())
              .plus(SimulatedChain.BLOCK));

      ok(sign(node(0), SHORT.pay(nonce, 100)));
    }
  }

  @Test
  void nodeWithAStalledProviderRefillsNothingAndSendsTheClientElsewhere() {
    start(ANY_BLOCK_AGE);
    ok(sign(node(0), SHORT.pay(1, 100)));
    cluster.stall(node(1), Duration.ofMinutes(5));

    cluster.pass(Duration.ofSeconds(90));

    Reply refused = sign(node(1), SHORT.pay(2, 100));
    assertThat(refused.status()).isEqualTo(503);
    assertThat(refused.body().path("reason").asString()).isEqualTo("stale_block");
    ok(sign(node(0), SHORT.pay(2, 100)));
  }

  @Test
  void hostWhoseClockJumpsAheadNeitherRefillsNorFreezesABudget() {
    start(Map.of());
    ok(sign(node(0), SHORT.pay(1, 50)));
    node(1).clock().setOffset(Duration.ofSeconds(100));

    assertThat(sign(node(1), SHORT.pay(2, 100)).status()).isEqualTo(503);
    assertThat(sign(node(1), SHORT.pay(2, 50)).status()).isEqualTo(503);
    assertThat(used(node(0), SHORT)).isEqualTo(50);
  }

  @Test
  void nodeWhoseClockDriftsAheadChargesNothingBeforeItsGateCloses() {
    start(Map.of("MAX_CLOCK_SKEW_MS", "5000"));
    ok(sign(node(1), DAILY.pay(1, 50)));
    // One step of eight seconds would close the gate.
    node(1).clock().setOffset(Duration.ofSeconds(4));
    cluster.pass(Duration.ofSeconds(30));
    node(1).clock().setOffset(Duration.ofSeconds(8));

    // A read has no timestamp that the other members could refuse.
    assertThat(await(begin(node(1), "/kms/public-key", DAILY.usage())).status()).isEqualTo(503);
    Reply refused = sign(node(1), DAILY.pay(2, 10));

    assertThat(refused.status()).isEqualTo(503);
    assertThat(refused.message()).contains("cannot use budgets", "host's clock");
    assertThat(used(node(0), DAILY)).isEqualTo(50);
  }

  @Test
  void nodeThatMissedTheLatestChargeDoesNotDeleteItsLedger() {
    start(Map.of("KMS_DATA_DIR", "/data", "KMS_NODE_TICK_SECONDS", "60"));
    Payments key = new Payments("agent", 100, 600);
    ok(sign(node(0), key.pay(1, 100)));
    cluster.pass(Duration.ofMinutes(69));
    List<Change> ended = ledgers(node(0));
    // Once a write has failed, the node stores no records, but it can still make claims.
    node(0).disk().setFull(true);
    ok(cluster.put(node(1), "key", "value", false));
    cluster.pass(Duration.ofSeconds(1));
    ok(sign(node(1), key.pay(2, 100)));

    cluster.pass(Duration.ofMinutes(9));

    assertThat(ledgers(node(0))).hasSize(1).isEqualTo(ended);
    assertThat(used(node(1), key)).isEqualTo(100);
  }

  @Test
  void ledgerDisappearsAnHourAfterItsLastChargeHasEnded() {
    start(Map.of("KMS_NODE_TICK_SECONDS", "60"));
    Payments other = new Payments("other", 100, 86_400);
    ok(sign(node(0), SHORT.pay(1, 100)));
    ok(sign(node(0), other.pay(1, 100)));

    cluster.pass(Duration.ofMinutes(70));

    assertThat(cluster.machines()).allSatisfy(node -> assertThat(ledgers(node)).hasSize(1));
    assertThat(used(node(1), other)).isEqualTo(100);
    assertThat(Payments.charged(ok(sign(node(1), SHORT.pay(1, 100))))).isEqualTo(100);
  }

  @Test
  void nativeMemberCountsInTheMajorityButContributesNothing() {
    start(Map.of());
    replaceWithNative(node(2));
    node(1).kill();
    node(1).start();
    cluster.pass(Duration.ofMinutes(2));

    assertThat(Payments.charged(ok(sign(node(1), DAILY.pay(1, 60))))).isEqualTo(60);
    node(1).kill();
    assertThat(sign(node(0), DAILY.pay(2, 1)).code()).isEqualTo("undecided");
  }

  @Test
  void clusterWithAMajorityOfNativeMembersNamesThem() {
    start(Map.of());
    String first = replaceWithNative(node(1));
    String second = replaceWithNative(node(2));

    Reply refused = sign(node(0), DAILY.pay(1, 60));

    assertThat(refused.code()).isEqualTo("undecided");
    assertThat(refused.message()).contains(first, second);
  }

  private void start(Map<String, String> settings) {
    cluster = new ChangingCluster(58, 3, settings);
  }

  /** Lets {@code callers}, spread over the nodes, each make {@code count} payments of 1. */
  private void pay(int callers, int count) {
    List<CompletableFuture<Boolean>> all = new ArrayList<>();
    AppClient app = cluster.app();
    for (int i = 0; i < callers; i++) {
      Machine node = node(i % cluster.machines().size());
      Supplier<Boolean> caller =
          () -> {
            for (int n = 0; n < count; n++) {
              Reply reply = app.call(node, "POST", "/kms/sign", LARGE.pay(++nonce, 1));
              assertThat(Payments.charged(ok(reply))).isEqualTo(1);
            }
            return true;
          };
      all.add(cluster.nodes().begin(app.process(), Duration.ZERO, caller));
    }
    all.forEach(this::await);
  }

  /** Returns how many claims and proposals the nodes have sent. */
  private long rounds() {
    return cluster.machines().stream()
        .mapToLong(node -> node.node().claims().counts().rounds())
        .sum();
  }

  /** Returns the wallet of the native member. */
  private String replaceWithNative(Machine node) {
    cluster.remove(node);
    cluster.awaitSettled();
    node.kill();
    String wallet = cluster.nodes().addLegacyMember().wallet().address();
    cluster.pass(Duration.ofMinutes(2));
    return wallet;
  }

  private Machine node(int index) {
    return cluster.machines().get(index);
  }

  private Reply sign(Machine node, ObjectNode body) {
    return await(begin(node, "/kms/sign", body));
  }

  private long used(Machine node, Payments key) {
    return Payments.used(ok(await(begin(node, "/kms/public-key", key.usage()))));
  }

  private CompletableFuture<Reply> begin(Machine node, String route, ObjectNode body) {
    AppClient app = cluster.app();
    return cluster
        .nodes()
        .begin(app.process(), Duration.ZERO, () -> app.call(node, "POST", route, body));
  }

  private <T> T await(CompletableFuture<T> result) {
    while (!result.isDone()) {
      cluster.pass(Duration.ofMillis(1));
    }
    return result.join();
  }

  private static List<Change> ledgers(Machine node) {
    return node.contents().stream()
        .filter(
            change ->
                LedgerKeys.owner(change.record().key()).isPresent()
                    && !change.record().isTombstone())
        .toList();
  }
}
