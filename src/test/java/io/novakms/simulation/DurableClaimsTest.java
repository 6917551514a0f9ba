package io.novakms.simulation;

import static io.novakms.simulation.DataCalls.ok;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.journal.JournalStatus.State;
import io.novakms.journal.NodeJournal;
import io.novakms.journal.RewriteState;
import io.novakms.model.Reason;
import io.novakms.sync.claim.TestClaims;
import io.novakms.testing.Payments;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** One of three members is down, and the others restart with their journals. */
@Tag("ci")
class DurableClaimsTest {
  private static final Duration TWO_TICKS = Duration.ofSeconds(10);
  private static final Duration SLOW_SYNC = Duration.ofMillis(100);
  private static final int ROUNDS = 5;
  private static final Payments KEY = new Payments("budgeted", 100, 3_600);

  static final Map<String, String> SOON_COMPACTED =
      Map.of("TOMBSTONE_RETENTION_MS", "40000", "SYNC_INTERVAL_SECONDS", "20");

  @AutoClose private ChangingCluster cluster;
  private LockCalls calls;
  private Machine a;
  private Machine b;
  private Machine c;
  private int names;

  @Test
  void claimsPaymentsAndLocksWorkAfterRestartsInAnyOrder() {
    start(Map.of());
    c.kill();
    ok(cluster.put(a, "once", "first", true));

    for (List<Machine> restarted : List.of(List.of(b), List.of(a), List.of(a, b))) {
      restart(restarted);

      assertThat(cluster.put(b, "once", "second", true).status()).isEqualTo(409);
      ok(calls.use(a, "/kms/sign", KEY.pay(++names, 30)));
      ok(calls.disable(b, "agent-" + names));
      assertClaimsWork();
    }
    assertThat(calls.use(b, "/kms/sign", KEY.pay(++names, 30)).code()).isEqualTo("budget_exceeded");
  }

  @Test
  void interruptedClaimsAreFinishedByTheRemainingMajority() {
    start(Map.of());
    AppClient app = cluster.app();
    for (int i = 0; i < 12; i++) {
      String prefix = "job-" + i + "-";
      cluster
          .nodes()
          .begin(
              app.process(),
              Duration.ofMillis(7L * i),
              () -> {
                for (int n = 0; c.isRunning(); n++) {
                  cluster.sendPut(a, prefix + n, "v", true);
                }
                return null;
              });
    }
    cluster.pass(Duration.ofMillis(400));
    c.kill();
    b.kill();
    cluster.pass(TWO_TICKS);

    restart(List.of(b));

    ok(cluster.nodes().within(app.process(), () -> app.get(a, "/kms/data?limit=10000")));
  }

  @Test
  void memberVotesOnlyWithWhatItsDiskHas() {
    start(Map.of());
    c.kill();
    for (Machine hanging : List.of(a, b)) {
      Machine other = hanging == a ? b : a;
      String key = "at-" + hanging.name();
      hanging.delays().hang("sync journal-.*");

      assertThat(cluster.put(a, key, "v", true).status()).isEqualTo(503);

      assertThat(other.allRecords()).noneMatch(change -> change.record().key().equals(key));
      hanging.delays().end();
      cluster.pass(TWO_TICKS.multipliedBy(3));
    }
  }

  @Test
  void nodeWhoseDiskHangsRepeatsALostRequestForAVote() {
    start(Map.of());
    ok(cluster.put(a, "taken", "first", true));
    cluster.pass(TWO_TICKS);
    a.delays().hang("sync journal-.*");
    Network.Link link = new Network.Link(a.name(), c.name());
    cluster.nodes().network().cut(link);
    cluster
        .app()
        .process()
        .after(Duration.ofMillis(500), () -> cluster.nodes().network().mend(link));

    assertThat(cluster.put(a, "taken", "second", true).status()).isEqualTo(409);
  }

  @Test
  void plainWriteTakesOneSyncAndAClaimThree() {
    start(Map.of());
    // An app's first call writes key records.
    syncsOfAWrite(false);

    assertThat(syncsOfAWrite(false)).containsOnly(1L);
    assertThat(syncsOfAWrite(true)).containsOnly(3L);
  }

  @Test
  void manyClaimsOnSlowDisksStopNeitherEachOtherNorPlainWrites() {
    start(Map.of());
    c.kill();
    List.of(a, b).forEach(node -> node.delays().slow("sync journal-.*", Duration.ofMillis(200)));
    List<Integer> statuses = new ArrayList<>();

    for (int i = 0; i < 24; i++) {
      String prefix = "job-" + i + "-";
      Machine node = i % 2 == 0 ? a : b;
      boolean isClaim = i >= 4;
      cluster
          .nodes()
          .begin(
              cluster.app().process(),
              Duration.ofMillis(17L * i),
              () -> {
                for (int n = 0; n < 3; n++) {
                  statuses.add(cluster.sendPut(node, prefix + n, "v", isClaim).status());
                }
                return null;
              });
    }

    cluster.nodes().becomes(() -> statuses.size() == 72);
    assertThat(statuses).containsOnly(200);
  }

  @Test
  void thirtyClaimsOfOneKeyAreAllDecidedOnSlowDisks() {
    start(Map.of());
    cluster.machines().forEach(node -> node.delays().slow("sync journal-.*", SLOW_SYNC));
    AppClient app = cluster.app();
    List<Integer> statuses = new ArrayList<>();

    for (int i = 0; i < 30; i++) {
      // With an id, even a refusal needs a proposal.
      ObjectNode write = DataCalls.value("lock", "v").put("if_absent", true).put("id", "id-" + i);
      Machine node = cluster.machines().get(i % 3);
      cluster
          .nodes()
          .begin(
              app.process(),
              Duration.ZERO,
              () -> statuses.add(app.call(node, "PUT", "/kms/data", write).status()));
    }

    cluster.nodes().becomes(() -> statuses.size() == 30);
    assertThat(statuses).containsOnly(200, 409).containsOnlyOnce(200);
  }

  @Test
  void slowDisksCauseNoRepeatedVotes() {
    start(Map.of());
    syncsOfAWrite(false);
    cluster
        .machines()
        .forEach(node -> node.delays().slow("sync journal-.*", Duration.ofMillis(800)));

    assertThat(syncsOfAWrite(true)).containsOnly(3L);
  }

  @ParameterizedTest
  @ValueSource(ints = {400, 600})
  void nodesWithSlowDisksTakeTurnsAtOneBudget(int syncMs) {
    List<Integer> statuses =
        callAllAtOnce(
            syncMs,
            (node, _) -> cluster.app().call(node, "POST", "/kms/sign", KEY.pay(++names, 1)));

    assertThat(statuses).containsOnly(200);
  }

  @Test
  void nodesWithSlowDisksDecideWhoCreatesAKey() {
    List<Integer> statuses =
        callAllAtOnce(
            400, (node, round) -> cluster.sendPut(node, "lock-" + round, node.name(), true));

    assertThat(statuses)
        .containsOnly(200, 409)
        .filteredOn(Integer.valueOf(200)::equals)
        .hasSize(ROUNDS);
  }

  @Test
  void slowDisksThatAreBusyWithPlainWritesAlsoDecideAClaimAndAPayment() {
    start(Map.of());
    c.kill();
    List.of(a, b).forEach(node -> node.delays().slow("sync journal-.*", Duration.ofMillis(1_100)));
    AppClient app = cluster.app();
    for (int i = 0; i < 40; i++) {
      ObjectNode write = DataCalls.value("plain-" + i, "v");
      Duration delay = Duration.ofMillis(500L * i);
      cluster.nodes().begin(app.process(), delay, () -> app.call(b, "PUT", "/kms/data", write));
    }
    cluster.pass(Duration.ofSeconds(2));

    ok(cluster.put(a, "claimed", "v", true));
    ok(calls.use(a, "/kms/sign", KEY.pay(++names, 30)));
  }

  @Test
  void outcomesOfRequestsOutlastARestartOfAllMembers() {
    start(Map.of());
    ObjectNode write =
        LockCalls.object()
            .put("key", "k")
            .put("value", "AA==")
            .put("if_absent", true)
            .put("id", "1");
    JsonNode first = ok(put(write));
    ok(cluster.put(a, "k", "replaced", false));

    restart(cluster.machines());

    assertThat(ok(put(write)).required("version")).isEqualTo(first.required("version"));
  }

  @Test
  void claimsAreInTheJournalThatReplacesAFailedOne() {
    start(Map.of());
    c.kill();
    b.disk().failNext("sync journal-.*");
    b.delays().slow("write journal-.*", Duration.ofMillis(200));
    String failed = b.disk().segments().getFirst();
    cluster
        .nodes()
        .begin(
            cluster.app().process(), Duration.ZERO, () -> cluster.sendPut(a, "fails", "v", false));
    passUntil(() -> !b.disk().segments().contains(failed));
    b.cutPower();
    b.delays().end();

    restart(List.of(b));

    assertClaimsWork();
  }

  @Test
  void claimsAreInTheJournalOfARotatedSecret() {
    start(Map.of());
    Rotator rotator = new Rotator(cluster);
    rotator.prepare(a);
    b.delays().slow("write journal-.*", Duration.ofMillis(200));
    cluster.nodes().chain().resetHash();
    NodeJournal journal = b.node().journal().orElseThrow();
    passUntil(
        () ->
            journal.position().filter(at -> at.generation() == 1).isPresent()
                && journal.rewriteState() == RewriteState.COMPLETE);
    b.cutPower();
    b.delays().end();
    cluster.pass(Rotator.NOTICE);
    c.kill();

    restart(List.of(a, b));

    assertClaimsWork();
  }

  @Test
  void claimsOutlastCompaction() {
    start(SOON_COMPACTED);
    c.kill();
    String first = b.disk().segments().getFirst();
    cluster.nodes().becomes(() -> !b.disk().segments().contains(first));

    restart(List.of(b));

    assertClaimsWork();
  }

  @Test
  void refusalIsDecidedOnAFullDisk() {
    start(SOON_COMPACTED);
    ok(cluster.put(a, "taken", "v", false));
    c.kill();
    fillDisk(cluster, b);

    assertThat(cluster.put(a, "taken", "w", true).status()).isEqualTo(409);
  }

  @Test
  void memberWithADamagedJournalDoesNotHoldUpOneThatCopiesClaims() {
    start(SOON_COMPACTED);
    c.stop(() -> {});
    cluster.pass(TWO_TICKS);
    c.disk().segments().forEach(segment -> c.disk().flip(segment, 20));
    b.kill();
    // Beyond the retention, it begins an incarnation that has to copy the claims.
    cluster.pass(Duration.ofMinutes(1));

    b.start();
    cluster.pass(TWO_TICKS);
    assertThat(b.node().claims().counts().isCaughtUp()).isFalse();
    cluster.isolate(List.of(a));
    c.start();
    cluster.pass(TWO_TICKS.multipliedBy(2));

    assertThat(c.isClosedFor(Reason.JOURNAL_DAMAGED)).isTrue();
    assertThat(b.node().claims().counts().isCaughtUp()).isTrue();
  }

  @Test
  void noJournalHasClaimsWhileAMemberRunsThePreviousRelease() {
    cluster = new ChangingCluster(3, 1, Map.of());
    a = cluster.machines().getFirst();
    ok(cluster.put(a, "alone", "v", true));
    b = cluster.add();
    b.equipWith(tee -> tee.stating(2));
    b.start();
    cluster.awaitSettled();
    ok(cluster.put(a, "mixed", "v", true));
    cluster.pass(TWO_TICKS);
    assertThat(TestClaims.areJournaled(a.node().keptClaims())).isFalse();

    b.equipWith(tee -> tee);
    restart(List.of(b));

    assertThat(TestClaims.areJournaled(a.node().keptClaims())).isTrue();
  }

  /** Returns the statuses of several rounds, in each of which all nodes get a call at once. */
  private List<Integer> callAllAtOnce(
      int syncMs, BiFunction<Machine, Integer, AppClient.Reply> call) {
    start(Map.of());
    Duration sync = Duration.ofMillis(syncMs);
    cluster.machines().forEach(node -> node.delays().slow("sync journal-.*", sync));
    List<CompletableFuture<AppClient.Reply>> replies = new ArrayList<>();
    for (int round : IntStream.range(0, ROUNDS).toArray()) {
      Duration delay = TWO_TICKS.multipliedBy(round);
      for (Machine node : cluster.machines()) {
        replies.add(
            cluster.nodes().begin(cluster.app().process(), delay, () -> call.apply(node, round)));
      }
    }
    cluster.nodes().becomes(() -> replies.stream().allMatch(CompletableFuture::isDone));
    return replies.stream().map(reply -> reply.join().status()).toList();
  }

  private void start(Map<String, String> settings) {
    cluster = new ChangingCluster(3, 3, settings);
    calls = new LockCalls(cluster);
    a = cluster.machines().get(0);
    b = cluster.machines().get(1);
    c = cluster.machines().get(2);
    cluster.pass(TWO_TICKS.multipliedBy(3));
  }

  private void restart(List<Machine> nodes) {
    nodes.stream().filter(Machine::isRunning).forEach(Machine::cutPower);
    nodes.forEach(Machine::start);
    cluster.nodes().becomes(() -> nodes.stream().allMatch(Machine::isOpen));
    cluster.pass(TWO_TICKS);
  }

  /** Returns how many syncs one write causes at each member. */
  private List<Long> syncsOfAWrite(boolean isClaim) {
    List<Long> before = cluster.machines().stream().map(DurableClaimsTest::syncs).toList();
    ok(cluster.put(a, "counted-" + ++names, "v", isClaim));
    cluster.pass(Duration.ofSeconds(1));
    return IntStream.range(0, before.size())
        .mapToObj(i -> syncs(cluster.machines().get(i)) - before.get(i))
        .toList();
  }

  private static long syncs(Machine node) {
    return node.node().journal().orElseThrow().status().orElseThrow().syncs();
  }

  /** Stops within 10 ms of the moment at which {@code condition} holds. */
  private void passUntil(BooleanSupplier condition) {
    for (int step = 0; step < 20_000 && !condition.getAsBoolean(); step++) {
      cluster.pass(Duration.ofMillis(10));
    }
    assertThat(condition.getAsBoolean()).isTrue();
  }

  static void fillDisk(ChangingCluster cluster, Machine node) {
    node.disk().setFull(true);
    NodeJournal journal = node.node().journal().orElseThrow();
    cluster.nodes().becomes(() -> journal.status().orElseThrow().state() == State.FULL);
  }

  private void assertClaimsWork() {
    for (Machine node : List.of(a, b)) {
      ok(cluster.put(node, "new-" + ++names, "v", true));
    }
  }

  private AppClient.Reply put(ObjectNode body) {
    AppClient app = cluster.app();
    return cluster.nodes().within(app.process(), () -> app.call(a, "PUT", "/kms/data", body));
  }
}
