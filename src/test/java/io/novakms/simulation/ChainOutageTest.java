package io.novakms.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.admin.AdminOperation;
import io.novakms.admin.RemoteAdmin;
import io.novakms.crypto.StrictJson;
import io.novakms.crypto.SyncMac;
import io.novakms.http.api.ClusterKeyResource;
import io.novakms.http.api.ClusterKeyResource.ClusterKeyResponse;
import io.novakms.metrics.ScrapeFormat;
import io.novakms.model.Reason;
import io.novakms.node.GateState;
import io.novakms.node.PeerSnapshot;
import io.novakms.simulation.AppClient.Reply;
import io.novakms.testing.PersonBeans;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Whole nodes in virtual time, while the chain answers some of them or none. */
@Tag("ci")
class ChainOutageTest {
  private static final Duration SECOND = Duration.ofSeconds(1);
  private static final Duration MINUTE = Duration.ofMinutes(1);
  private static final Duration FOREVER = Duration.ofDays(1);
  private static final Duration LEASE = Duration.ofSeconds(15);
  private static final String GRACE = "KMS_CHAIN_GRACE_SECONDS";

  private static final String BUDGET =
      """
      {"policy": 1, "budgets": {"ether": {"max": 1000000, "seconds": 3600}},
       "allow": [{"message": {"prefix": "hi"}},
                 {"transaction": {"chain_id": 1, "max_value": 10, "max_fee": 21000,
                  "to": ["0x1111111111111111111111111111111111111111"], "charge": ["ether"]}}]}
      """;
  private static final String PAYMENT =
      """
      {"chainId": 1, "nonce": 0, "gas": 21000, "gasPrice": 1, "value": 1,
       "to": "0x1111111111111111111111111111111111111111"}
      """;

  private ChangingCluster cluster;
  private List<Machine> nodes;
  private Machine a;
  private Machine b;
  private Machine c;

  @AfterEach
  void close() {
    cluster.close();
  }

  @ParameterizedTest
  @CsvSource({"1, 3, 5, 60", "3, 2, 5, 5"})
  void silentChainCostsARunningAppNoDeriveSignatureOrRead(
      long seed, int size, String tick, String ttl) {
    rideOutSilence(seed, size, tick, ttl);
  }

  @Tag("long")
  @ParameterizedTest
  @CsvSource({"2, 3, 5, 60", "4, 5, 15, 60", "5, 3, 2, 60"})
  void silentChainCostsNothingWithOtherSizesAndTicks(long seed, int size, String tick, String ttl) {
    rideOutSilence(seed, size, tick, ttl);
  }

  private void rideOutSilence(long seed, int size, String tick, String ttl) {
    start(seed, size, Map.of("KMS_NODE_TICK_SECONDS", tick, "REGISTRY_CACHE_TTL_SECONDS", ttl));
    long before = closings();

    silence(nodes, MINUTE.multipliedBy(2));
    useFor(MINUTE.multipliedBy(3));

    assertThat(closings()).isEqualTo(before);
    assertThat(nodes).noneMatch(this::isInGrace);
    assertThat(cluster.put(a, "later", "x", true).status()).isEqualTo(200);
  }

  @Test
  void haltedChainIsRiddenOutForHalfAnHour() {
    start(1, 3, Map.of("CHAIN_MAX_AGE_SECONDS", "120"));
    long before = closings();

    nodes.forEach(node -> cluster.stall(node, MINUTE.multipliedBy(30)));
    cluster.pass(MINUTE.multipliedBy(29));
    assertThat(nodes).allMatch(this::isInGrace);
    use();
    cluster.pass(MINUTE.multipliedBy(2));

    assertThat(nodes).allMatch(Machine::isOpen).noneMatch(this::isInGrace);
    assertThat(closings()).isEqualTo(before);
  }

  @Test
  void everythingThatNeedsOtherMembersIsRefusedAtOnce() {
    startInGrace();
    AppClient app = cluster.app();
    AppClient stranger = cluster.nodes().app();
    ObjectNode secret = object().put("name", "TOKEN").put("value", "eA==");

    assertRefusedAtOnce(app, () -> cluster.sendPut(a, "kept", "y", false));
    assertRefusedAtOnce(app, () -> cluster.sendPut(a, "lock", "y", true));
    assertRefusedAtOnce(app, () -> app.call(a, "DELETE", "/kms/data", DataCalls.key("kept")));
    assertRefusedAtOnce(app, () -> cluster.sendGet(a, "kept", true));
    assertRefusedAtOnce(app, () -> cluster.sendGet(a, "missing", false));
    assertRefusedAtOnce(app, () -> app.callAsPerson(a, "/apps/2/secrets/set", secret));
    assertRefusedAtOnce(stranger, () -> derive(stranger, a));
    assertThat(DataCalls.text(cluster.get(a, "kept", false))).isEqualTo("x");
    assertThat(call(() -> app.get(a, "/kms/data")).body().path("fresh").asBoolean()).isTrue();
    assertThat(
            call(() -> app.get(a, "/kms/data?consistent=false"))
                .body()
                .path("complete")
                .asBoolean(true))
        .isFalse();
  }

  @Test
  void keyWithABudgetSignsOnlyWhatIsNotCharged() {
    startInGrace();
    AppClient app = cluster.app();
    ObjectNode key = object().put("key", "wallet").set("policy", StrictJson.object(BUDGET));
    ObjectNode payment = key.deepCopy().set("transaction", StrictJson.object(PAYMENT));

    assertRefusedAtOnce(app, () -> app.call(a, "POST", "/kms/sign", payment));
    assertRefusedAtOnce(
        app, () -> app.call(a, "POST", "/kms/public-key", key.deepCopy().put("usage", true)));
    DataCalls.ok(
        call(() -> app.call(a, "POST", "/kms/sign", key.deepCopy().put("message", "hi there"))));
    DataCalls.ok(
        call(() -> app.call(a, "POST", "/kms/public-key", key.deepCopy().put("proof", true))));
  }

  @Test
  void rotationIsRefusedAtOnce() {
    startInGrace();
    RemoteAdmin admin = new PersonBeans(a.node()).admin();

    assertThatThrownBy(
            () -> admin.run(AdminOperation.ROTATE_PREPARE, object(), target -> {}, done -> {}))
        .hasMessageContainingAll("chain_unreachable", "rotation");
  }

  @Test
  void batchServesItsReadsAndRefusesItsWrites() {
    startInGrace();
    ObjectNode batch = object();
    batch.withArray("operations").add(DataCalls.key("kept").put("op", "get"));
    batch.withArray("operations").add(DataCalls.value("other", "y").put("op", "put"));

    JsonNode results = DataCalls.ok(call(() -> cluster.app().call(a, "POST", "/kms/batch", batch)));

    assertThat(results.path("results").findValuesAsString("status")).containsExactly("200", "503");
    assertThat(results.at("/results/1/reason").asString()).isEqualTo("chain_unreachable");
  }

  @ParameterizedTest
  @CsvSource({"master_secret_request", "snapshot_page", "delta", "claim", "rotation"})
  void membersGetNeitherTheSecretNorAVote(String type) {
    startInGrace();
    SyncMac mac = ((GateState.Serving) b.node().gate().state()).secret().syncMac();

    assertThat(cluster.nodes().syncStatus(b, a, object().put("type", type), Optional.of(mac)))
        .isEqualTo(503);
  }

  @Test
  void statusShowsTheTimeLeftAndThatNoWritesAreTaken() {
    startInGrace();

    JsonNode node = cluster.status(a).path("node");

    assertThat(node.path("service_available").asBoolean()).isTrue();
    assertThat(node.path("takes_writes").asBoolean(true)).isFalse();
    assertThat(node.path("grace_left_ms").asLong()).isBetween(3_500_000L, 3_540_000L);
    assertThat(new String(a.node().metrics().scrape(ScrapeFormat.TEXT), StandardCharsets.UTF_8))
        .containsPattern("nova_kms_gate_grace_left_seconds 35\\d\\d");
  }

  @Test
  void nodesCloseWhenTheGracePeriodEnds() {
    start(1, 3, Map.of(GRACE, "120"));
    silence(nodes, FOREVER);

    cluster.pass(Duration.ofSeconds(110));
    assertThat(nodes).allMatch(this::isInGrace);
    cluster.pass(Duration.ofSeconds(10));
    assertThat(nodes).allMatch(node -> node.isClosedFor(Reason.CHAIN_UNREACHABLE));
  }

  @ParameterizedTest
  @CsvSource({"3, 3, 0", "3, 1, 3600", "3, 2, 3600", "5, 4, 3600", "1, 1, 3600"})
  void nodeClosesWithItsLeaseUnlessGraceIsSetAndNoOtherMemberReads(
      int size, int silent, String grace) {
    start(1, size, Map.of(GRACE, grace));
    List<Machine> cutOff = nodes.subList(0, silent);

    silence(cutOff, FOREVER);
    cluster.pass(LEASE);

    assertStayClosed(cutOff);
  }

  @Test
  void hostCannotDelayARevocationByHidingTheMemberThatReads() {
    start(1, 3, Map.of());
    silence(List.of(a), FOREVER);
    cluster.isolate(List.of(a));
    cluster.pass(LEASE);

    assertStayClosed(List.of(a));
  }

  @Test
  void nativeMemberThatServesKeepsTheOthersOutOfGrace() {
    start(1, 2, Map.of());
    cluster.nodes().addLegacyMember();
    cluster.pass(MINUTE);
    silence(nodes, FOREVER);
    cluster.pass(LEASE);

    assertStayClosed(nodes);
  }

  @Test
  void majorityServesWithoutTheMemberThatItCannotReach() {
    start(1, 3, Map.of());
    long before = a.node().gate().closings().of(Reason.LEASE_EXPIRED);
    cluster.isolate(List.of(c));
    silence(nodes, FOREVER);
    cluster.pass(MINUTE);

    assertThat(List.of(a, b)).allMatch(this::isInGrace);
    assertThat(a.node().gate().closings().of(Reason.LEASE_EXPIRED)).isEqualTo(before);
    assertThat(c.isOpen()).isFalse();
  }

  @Test
  void nodeClosesWithoutConfirmationsAndOpensWhenTheyResume() {
    startInGrace();

    cluster.isolate(List.of(a));
    cluster.pass(LEASE);
    assertThat(a.isClosedFor(Reason.CHAIN_UNREACHABLE)).isTrue();

    cluster.reconnect();
    cluster.pass(LEASE);
    assertThat(isInGrace(a)).isTrue();
  }

  @Test
  void graceEndsWithinALeaseOnceOneMemberReadsAgain() {
    startInGrace();

    silence(List.of(c), Duration.ZERO);
    cluster.nodes().becomes(() -> !isInGrace(c));
    cluster.pass(LEASE);

    assertStayClosed(List.of(a, b));
  }

  @Test
  void nodeThatMissedWhatOthersReadGetsNoGraceFromTheirLaterOutage() {
    start(1, 3, Map.of());
    silence(List.of(a), FOREVER);
    cluster.nodes().chain().leave(cluster.app().tee().wallet());
    cluster.pass(MINUTE.multipliedBy(2));
    silence(nodes, FOREVER);

    assertStayClosed(List.of(a));
    assertThat(List.of(b, c)).allMatch(this::isInGrace);
  }

  @Test
  void nodeThatMissedAChangeOfTheMembersGetsNoGraceFromALaterOutage() {
    start(1, 5, Map.of());
    silence(List.of(a), FOREVER);
    cluster.remove(nodes.get(4));
    cluster.pass(MINUTE);
    silence(nodes, FOREVER);

    assertStayClosed(List.of(a));
    assertThat(List.of(b, c)).allMatch(this::isInGrace);
  }

  @Test
  void hostCannotDelayARevocationByHidingACallerFromTheOtherMembers() {
    start(1, 3, Map.of());
    AppClient hidden = cluster.nodes().app();
    cluster.pass(SimulatedChain.BLOCK.multipliedBy(2));
    cluster.isolate(List.of(a));
    DataCalls.ok(call(hidden, () -> derive(hidden, a)));
    silence(List.of(a), FOREVER);
    cluster.nodes().chain().leave(hidden.tee().wallet());
    cluster.pass(MINUTE.multipliedBy(2));
    silence(nodes, FOREVER);
    cluster.reconnect();

    assertStayClosed(List.of(a));
  }

  @ParameterizedTest
  @CsvSource({"1, false", "1, true", "2, false", "3, false"})
  void readingsThatGetThroughAnOutageCostAKnownAppNothing(int lucky, boolean withPermissions) {
    startInGrace();
    String wallet = cluster.app().tee().wallet().address().substring(2);

    for (Machine node : nodes.subList(0, lucky)) {
      SimulatedProvider provider = cluster.nodes().provider(nodes.indexOf(node) + 1);
      provider.letThrough(request -> withPermissions || !request.contains(wallet));
      cluster.nodes().becomes(() -> node.isOpen() && !isInGrace(node));
      cluster.pass(SECOND);
      provider.letThrough(request -> false);
      DataCalls.ok(call(() -> derive(cluster.app(), node)));
      cluster.pass(LEASE.plus(SECOND));
      useFor(LEASE);
    }

    assertThat(nodes).allMatch(this::isInGrace);
  }

  @Test
  void instanceThatCalledOneNodeIsServedByTheOthersAfterThatNodeFails() {
    start(1, 3, Map.of());
    AppClient sticky = cluster.nodes().app();
    cluster.pass(SimulatedChain.BLOCK.multipliedBy(2));
    DataCalls.ok(call(sticky, () -> derive(sticky, a)));
    cluster.pass(SECOND);

    silence(nodes, FOREVER);
    a.kill();
    cluster.pass(MINUTE);

    DataCalls.ok(call(sticky, () -> derive(sticky, b)));
    DataCalls.ok(call(sticky, () -> derive(sticky, c)));
  }

  @Test
  void nodeThatRestartedBeforeTheOutageServesInstancesThatCalledEarlier() {
    start(1, 3, Map.of());
    b.kill();
    b.start();
    cluster.awaitSettled();
    cluster.pass(LEASE);

    silence(nodes, FOREVER);
    cluster.pass(MINUTE);

    use();
  }

  @Test
  void clientThatStartsInTheOutageCanCheckANodeAgainstItsPin() {
    start(1, 3, Map.of());
    ClusterKeyResource route =
        new ClusterKeyResource(a.node().gate(), a.node().chainFacts(), a.node().signer());
    silence(nodes, FOREVER);
    cluster.pass(MINUTE);

    ClusterKeyResponse inGrace = cluster.nodes().within(a.process(), route::clusterKey);
    JsonNode status = cluster.status(a).path("node");
    assertThat(isInGrace(a)).isTrue();
    silence(nodes, Duration.ZERO);
    cluster.nodes().becomes(() -> a.isOpen() && !isInGrace(a));

    assertThat(inGrace.certificates()).hasSize(1);
    assertThat(inGrace).isEqualTo(cluster.nodes().within(a.process(), route::clusterKey));
    assertThat(status.path("tee_wallet").asString()).isEqualTo(a.wallet().address());
    assertThat(status.toString()).contains(a.keys().envelopeKeys().publicKey().hex());
  }

  @Test
  void removedNodeGetsNoGrace() {
    start(1, 3, Map.of());
    cluster.remove(a);
    cluster.nodes().becomes(() -> a.isClosedFor(Reason.NOT_REGISTERED));
    silence(nodes, FOREVER);

    assertStayClosed(List.of(a));
  }

  @Test
  void nodeWhoseClockIsSetLeavesTheGracePeriod() {
    startInGrace();

    a.clock().setOffset(Duration.ofSeconds(-45));

    assertStayClosed(List.of(a));
  }

  @Test
  void instanceThatWasIdleBeforeTheOutageIsServed() {
    start(1, 3, Map.of());
    cluster.pass(MINUTE.multipliedBy(10));
    silence(nodes, FOREVER);
    cluster.pass(MINUTE);

    use();
  }

  @Test
  void instanceThatWasRevokedWhileIdleIsNotServed() {
    start(1, 3, Map.of());
    cluster.nodes().chain().leave(cluster.app().tee().wallet());
    cluster.pass(MINUTE.multipliedBy(2));
    silence(nodes, FOREVER);
    cluster.pass(MINUTE);

    assertRefusedAtOnce(cluster.app(), () -> derive(cluster.app(), a));
  }

  @Test
  void closedPeersAreNotShownAsOpenDuringAnOutage() {
    start(1, 3, Map.of(GRACE, "0"));
    silence(nodes, FOREVER);
    cluster.pass(Duration.ofSeconds(40));

    assertThat(cluster.snapshot(a).cluster().peers())
        .noneMatch(peer -> peer.state() == PeerSnapshot.State.SERVING);
  }

  @Test
  void nodeWithALaggingProviderOpensOnItsPeersAuthenticatedClocks() {
    start(1, 3, Map.of());
    cluster.pass(MINUTE.multipliedBy(2));
    cluster.lag(a, 8);
    a.kill();
    a.start();
    cluster.awaitServing(a);
    cluster.pass(MINUTE.multipliedBy(3));

    assertThat(a.node().gate().closings().of(Reason.CLOCK_SKEW)).isZero();
  }

  private void start(long seed, int size, Map<String, String> more) {
    Map<String, String> settings = new HashMap<>(Map.of(GRACE, "3600"));
    settings.putAll(more);
    cluster = new ChangingCluster(seed, size, settings);
    nodes = cluster.machines();
    a = nodes.get(0);
    b = nodes.get(1 % size);
    c = nodes.get(2 % size);
    cluster.pass(Duration.ofSeconds(30 + seed));
    DataCalls.ok(cluster.put(a, "kept", "x", false));
    use();
  }

  private void startInGrace() {
    start(1, 3, Map.of());
    silence(nodes, FOREVER);
    cluster.pass(MINUTE);
    assertThat(nodes).allMatch(this::isInGrace);
  }

  private void silence(List<Machine> some, Duration time) {
    for (Machine node : some) {
      cluster.nodes().provider(nodes.indexOf(node) + 1).silence(now() + time.toNanos());
    }
  }

  private void useFor(Duration time) {
    long end = now() + time.toNanos();
    while (now() < end) {
      use();
    }
  }

  /** Derives, signs and reads at every node. */
  private void use() {
    AppClient app = cluster.app();
    ObjectNode message =
        object().put("key", "wallet").put("algorithm", "secp256k1").put("message", "hi there");
    for (Machine node : nodes) {
      call(
          () -> {
            DataCalls.ok(derive(app, node));
            DataCalls.ok(app.call(node, "POST", "/kms/sign", message));
            return DataCalls.ok(cluster.sendGet(node, "kept", false));
          });
    }
  }

  private static Reply derive(AppClient app, Machine node) {
    return app.call(node, "POST", "/kms/derive", object().put("path", "a"));
  }

  private void assertRefusedAtOnce(AppClient app, Supplier<Reply> request) {
    cluster
        .nodes()
        .within(
            app.process(),
            () -> {
              long sent = now();
              Reply reply = request.get();
              assertThat(reply.status()).as(reply.toString()).isEqualTo(503);
              assertThat(reply.message()).contains("chain_unreachable");
              assertThat(reply.body().path("reason").asString()).isEqualTo("chain_unreachable");
              assertThat(Duration.ofNanos(now() - sent)).isLessThan(SECOND);
              return reply;
            });
  }

  private void assertStayClosed(List<Machine> some) {
    for (int second = 0; second < 90; second++) {
      assertThat(some).noneMatch(Machine::isOpen);
      cluster.pass(SECOND);
    }
  }

  private boolean isInGrace(Machine node) {
    return node.node().gate().snapshot().graceLeft().isPresent();
  }

  /** Returns how often any gate has closed so far. */
  private long closings() {
    return nodes.stream()
        .flatMap(node -> List.of(Reason.values()).stream().map(node.node().gate().closings()::of))
        .reduce(0L, Long::sum);
  }

  private <T> T call(Supplier<T> work) {
    return call(cluster.app(), work);
  }

  private <T> T call(AppClient app, Supplier<T> work) {
    return cluster.nodes().within(app.process(), work);
  }

  private long now() {
    return cluster.nodes().now();
  }

  private static ObjectNode object() {
    return JsonNodeFactory.instance.objectNode();
  }
}
