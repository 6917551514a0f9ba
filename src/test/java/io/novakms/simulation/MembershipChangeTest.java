package io.novakms.simulation;

import static io.novakms.simulation.SimulatedSettings.ANY_BLOCK_AGE;
import static io.novakms.simulation.SimulatedSettings.and;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.metrics.ScrapeFormat;
import io.novakms.model.Reason;
import io.novakms.testing.Exposition;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** Whole nodes in virtual time, while members join, leave, never start or read old blocks. */
@Tag("ci")
class MembershipChangeTest {
  private static final Duration FOREVER = Duration.ofDays(1);
  private static final Duration MINUTE = Duration.ofMinutes(1);
  private static final String WALLET = "wallet/eth/app/main/private_key";

  private ChangingCluster cluster;
  private Machine a;
  private Machine b;
  private Machine c;

  @AfterEach
  void close() {
    if (cluster != null) {
      cluster.close();
    }
  }

  @Test
  void memberThatNeverStartsDoesNotLetAWalletBeOverwritten() {
    start(Map.of());
    cluster.enrollVersion();
    cluster.add();
    cluster.pass(MINUTE);

    assertThat(cluster.put(a, WALLET, "first", false).status()).isEqualTo(200);
    assertThat(cluster.put(b, WALLET, "second", false).status()).isEqualTo(409);
    assertThat(cluster.put(c, "lock", "mine", true).status()).isEqualTo(200);
  }

  @Test
  void nodeWithAStalledProviderClosesAfterTheClusterHasGrownAndOpensWhenItRecovers() {
    start(ANY_BLOCK_AGE);
    cluster.stall(a, FOREVER);
    cluster.add().start();
    cluster.pass(MINUTE);

    JsonNode status = cluster.status(a);
    assertThat(status.at("/node/reason").asString()).isEqualTo("registry_behind");
    assertThat(status.at("/cluster/membership/behind").asBoolean()).isTrue();
    assertThat(cluster.put(b, "lock", "mine", true).status()).isEqualTo(200);

    cluster.heal();
    cluster.awaitSettled();
    assertThat(cluster.put(a, "lock", "other", true).status()).isEqualTo(409);
  }

  @Test
  void nodeThatHasNotClosedYetCannotWriteWithAMajorityOfTheFormerMembership() {
    start(and(ANY_BLOCK_AGE, Map.of("KMS_GATE_LEASE_SECONDS", "600")));
    cluster.stall(a, FOREVER);
    cluster.awaitServing(join());
    Machine e = join();
    cluster.awaitServing(e);
    cluster.isolate(List.of(a, b));

    assertThat(a.isOpen()).isTrue();
    assertThat(cluster.put(a, "plain", "x", false).status()).isEqualTo(503);
    assertThat(cluster.put(e, "lock", "e", true).status()).isEqualTo(200);
    assertThat(cluster.put(a, "lock", "a", true).status()).isEqualTo(503);
    assertThat(cluster.get(a, "lock", false).status()).isEqualTo(503);
  }

  @Test
  void newMembershipDoesNotCountWhileAMajorityOfTheFormerOneHasNotHeardOfIt() {
    start(ANY_BLOCK_AGE);
    cluster.stall(a, FOREVER);
    cluster.stall(b, FOREVER);
    cluster.isolate(List.of(a, b));
    join();
    join();
    cluster.pass(MINUTE.multipliedBy(2));

    assertThat(cluster.put(a, "lock", "a", true).status()).isEqualTo(200);
    assertThat(cluster.put(c, "plain", "x", false).status()).isEqualTo(503);
    JsonNode status = cluster.status(c);
    assertThat(status.at("/node/takes_writes").asBoolean()).isFalse();
    assertThat(status.at("/cluster/membership/settled").asBoolean()).isFalse();
    assertThat(metrics(c).value("nova_kms_membership_settled")).isZero();
    assertThat(status.at("/cluster/membership/awaited").valueStream().map(JsonNode::asString))
        .containsExactlyInAnyOrder(a.wallet().address(), b.wallet().address());

    cluster.heal();
    cluster.awaitSettled();
    assertThat(cluster.put(c, "lock", "c", true).status()).isEqualTo(409);
  }

  @Test
  void removedMembersWithAStalledProviderAreToldAndClose() {
    start(ANY_BLOCK_AGE);
    cluster.stall(a, FOREVER);
    cluster.stall(b, FOREVER);
    cluster.remove(a);
    cluster.remove(b);
    cluster.pass(MINUTE);

    assertThat(a.isClosedFor(Reason.REGISTRY_BEHIND)).isTrue();
    assertThat(b.isClosedFor(Reason.REGISTRY_BEHIND)).isTrue();
    assertThat(cluster.put(c, "lock", "c", true).status()).isEqualTo(200);
  }

  @Test
  void removedMembersThatCannotBeToldAreWaitedForUntilTheirHeadIsTooOld() {
    start(Map.of("CHAIN_MAX_AGE_SECONDS", "120"));
    cluster.stall(a, FOREVER);
    cluster.stall(b, FOREVER);
    cluster.isolate(List.of(a, b));
    cluster.remove(a);
    cluster.remove(b);
    cluster.pass(MINUTE);

    assertThat(a.isOpen()).isTrue();
    assertThat(cluster.put(c, "lock", "c", true).status()).isEqualTo(503);

    cluster.awaitSettled();
    assertThat(a.isOpen() || b.isOpen()).isFalse();
    assertThat(cluster.put(c, "plain", "x", false).status()).isEqualTo(200);
  }

  @Test
  void valueSurvivesTheRemovalOfTwoOfItsThreeHolders() {
    start(Map.of());
    Machine d = join();
    Machine e = join();
    cluster.awaitSettled();
    cluster.isolate(List.of(d, e));
    assertThat(cluster.put(a, "plain", "x", false).status()).isEqualTo(200);
    a.kill();
    b.kill();
    cluster.remove(a);
    cluster.remove(b);
    cluster.pass(MINUTE.multipliedBy(2));

    assertThat(cluster.get(d, "plain", false).status()).isEqualTo(503);
    assertThat(cluster.get(d, "plain", true).status()).isEqualTo(503);

    cluster.heal();
    cluster.awaitSettled();
    c.kill();
    assertThat(cluster.get(d, "plain", true).status()).isEqualTo(200);
  }

  @Test
  void removedNodeStillCountsItselfInItsStatus() {
    start(Map.of());
    cluster.remove(c);
    cluster.pass(MINUTE);

    JsonNode majority = cluster.status(c).at("/cluster/majority");

    assertThat(majority.path("members").asInt()).isEqualTo(3);
    assertThat(majority.path("available").asBoolean()).isFalse();
  }

  @Test
  void statusNamesTheRecordsToRemoveWhenNoMajorityIsReachableAndRemovingThemRestoresWrites() {
    start(Map.of());
    List<Machine> dead = List.of(cluster.add(), cluster.add(), cluster.add());
    cluster.pass(MINUTE);

    JsonNode status = cluster.status(a);
    assertThat(cluster.put(a, "plain", "x", false).status()).isEqualTo(503);
    assertThat(status.at("/node/takes_writes").asBoolean()).isFalse();
    assertThat(status.at("/cluster/majority"))
        .hasToString("{\"members\":6,\"needed\":4,\"reachable\":3,\"available\":false}");
    assertThat(status.at("/cluster/unreachable_members").findValuesAsString("wallet"))
        .containsExactlyInAnyOrderElementsOf(
            dead.stream().map(node -> node.wallet().address()).toList());
    assertThat(metrics(a).value("nova_kms_majority_available")).isZero();
    assertThat(metrics(a).sum("nova_kms_peer_unreachable")).isEqualTo(3);

    dead.forEach(cluster::remove);
    cluster.awaitSettled();
    assertThat(metrics(a).value("nova_kms_majority_available")).isOne();
    assertThat(metrics(a).value("nova_kms_membership_settled")).isOne();
    assertThat(cluster.status(a).at("/node/takes_writes").asBoolean()).isTrue();
    assertThat(cluster.put(a, "lock", "mine", true).status()).isEqualTo(200);
  }

  @Test
  void operatorEndsTheWaitForLostMembersThatAreStillRegistered() {
    start(Map.of());
    a.kill();
    b.kill();
    List<Machine> alive = List.of(c, join(), join());
    cluster.pass(MINUTE);
    assertThat(cluster.put(c, "plain", "x", false).status()).isEqualTo(503);

    alive.forEach(node -> node.node().catchUp().lost(List.of(a.wallet(), b.wallet())));
    cluster.awaitSettled();

    assertThat(cluster.put(c, "lock", "mine", true).status()).isEqualTo(200);
  }

  /** The writer never retries, and uses every node that is not being replaced. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void plannedReplacementOfEveryNodeFailsNoWrite(boolean removesFirst) {
    start(Map.of());
    cluster.enrollVersion();
    List<Machine> serving = new ArrayList<>(cluster.members());
    AtomicBoolean isOver = new AtomicBoolean();
    CompletableFuture<List<AppClient.Reply>> replies =
        cluster.nodes().begin(cluster.app().process(), Duration.ZERO, () -> write(serving, isOver));

    for (Machine old : cluster.members()) {
      if (!removesFirst) {
        serving.add(joinAndSettle());
      }
      serving.remove(old);
      cluster.remove(old);
      cluster.awaitSettled();
      old.kill();
      if (removesFirst) {
        serving.add(joinAndSettle());
      }
    }
    isOver.set(true);
    cluster.nodes().becomes(replies::isDone);

    assertThat(replies.join()).hasSizeGreaterThan(100).allMatch(AppClient.Reply::isOk);
  }

  @Test
  void promisesHoldInASeededHistory() {
    assertThat(new MembershipRun(1).run()).isEmpty();
  }

  @Tag("long")
  @Test
  void promisesHoldInMoreSeededHistories() {
    LongStream.range(2, 12)
        .forEach(seed -> assertThat(new MembershipRun(seed).run()).as("seed " + seed).isEmpty());
  }

  private List<AppClient.Reply> write(List<Machine> serving, AtomicBoolean isOver) {
    List<AppClient.Reply> replies = new ArrayList<>();
    for (int i = 0; !isOver.get(); i++) {
      replies.add(cluster.sendPut(serving.get(i / 2 % serving.size()), "k" + i, "x", i % 2 == 0));
      cluster.sleep(Duration.ofMillis(300));
    }
    return replies;
  }

  private void start(Map<String, String> settings) {
    cluster = new ChangingCluster(1, 3, settings);
    a = cluster.members().get(0);
    b = cluster.members().get(1);
    c = cluster.members().get(2);
  }

  private Machine join() {
    Machine added = cluster.add();
    added.start();
    return added;
  }

  private Machine joinAndSettle() {
    Machine added = join();
    cluster.awaitSettled();
    return added;
  }

  private static Exposition metrics(Machine machine) {
    byte[] text = machine.node().metrics().scrape(ScrapeFormat.TEXT);
    return Exposition.text(new String(text, StandardCharsets.UTF_8));
  }
}
