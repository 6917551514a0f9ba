package io.novakms.cluster;

import static io.novakms.cluster.Clusters.LEASE;
import static io.novakms.cluster.Clusters.awaitClosed;
import static io.novakms.cluster.Clusters.awaitServing;
import static io.novakms.cluster.Clusters.awaitTicks;
import static io.novakms.cluster.Clusters.status;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.novakms.caller.CallerKeys;
import io.novakms.caller.HttpTransport;
import io.novakms.caller.RuntimeAttestation;
import io.novakms.crypto.CryptoProviders;
import io.novakms.devnet.AppCallException;
import io.novakms.devnet.AppClient;
import io.novakms.devnet.AppHttp;
import io.novakms.devnet.AppKeys;
import io.novakms.devnet.Devnet;
import io.novakms.devnet.DevnetApp;
import io.novakms.devnet.DevnetNode;
import io.novakms.devnet.NodeContact;
import io.novakms.devnet.NodePlan;
import io.novakms.devnet.NodeView;
import io.novakms.hostile.Attack;
import io.novakms.hostile.AttackedServer;
import io.novakms.hostile.Held;
import io.novakms.hostile.HostileClient;
import io.novakms.hostile.HostileClientContract;
import io.novakms.model.Hex;
import io.novakms.model.Reason;
import io.novakms.model.SecretHash;
import io.novakms.registry.InstanceStatus;
import io.novakms.testing.ExampleClient;
import io.novakms.testing.JvmProcess;
import io.novakms.testing.OwnThread;
import io.novakms.testing.RawHttp;
import io.novakms.testing.TestApp;
import io.novakms.testing.TestCustodians;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.StringNode;

/**
 * Three nodes that start together without a secret, what apps get from them, and what may happen.
 */
@Tag("ci")
class ThreeNodesIT
    implements MonitoringContract,
        PythonClientContract,
        JavaClientContract,
        BudgetsContract,
        HealthyPageContract {
  /** What an answer on its way, and the clock's own grain, make of a lease that a node tells. */
  private static final Duration PRECISION = Duration.ofMillis(500);

  /** Within this a lease that ran out is noticed, by the test if by none else. */
  private static final Duration NOTICED = Duration.ofSeconds(30);

  private static Devnet devnet;
  private static List<DevnetNode> nodes;
  private static List<String> originsAtFirst;
  private static DevnetApp writer;
  private static List<AppClient> app;
  private static List<AppClient> otherApp;

  @BeforeAll
  static void startTogether() {
    Map<String, String> settings = new HashMap<>(new TestCustodians(3).asSettings());
    settings.put("MAX_APP_STORAGE_BYTES", Integer.toString(LIMIT));
    settings.put("MAX_KV_VALUE_SIZE_BYTES", Integer.toString(LIMIT));
    devnet = Clusters.start(ThreeNodesIT.class, settings);
    nodes =
        devnet.addNodes(
            List.of(NodePlan.named("node-1"), NodePlan.named("node-2"), NodePlan.named("node-3")));
    awaitServing(nodes);
    originsAtFirst = origins();
    writer = devnet.addApp("writer");
    app = Clusters.clients(devnet, writer);
    otherApp = Clusters.clients(devnet, devnet.addApp("other"));
  }

  @AfterAll
  static void stop() {
    devnet.close();
  }

  @BeforeEach
  void allServe() {
    awaitServing(nodes);
  }

  @Override
  public Devnet devnet() {
    return devnet;
  }

  @Test
  void everyNodeVerifiesTheAttestationOfAnAppForItself() {
    ObjectNode request = TestApp.object().put("path", "attested");
    request
        .putObject("policy")
        .put("policy", 1)
        .putObject("callers")
        .putObject("attested")
        .putArray("measurements")
        .add(DevnetApp.IMAGE.codeMeasurement());
    CryptoProviders crypto = CryptoProviders.available();
    CallerKeys keys = new CallerKeys(writer.identity().keys(crypto), crypto);
    ObjectNode proven = request.deepCopy();
    try (HttpTransport http = new HttpTransport(Optional.empty())) {
      proven.set("attestation", new RuntimeAttestation(writer.capsule().url(), keys, http).fetch());
    }

    List<JsonNode> derived = new ArrayList<>();
    for (AppClient node : app) {
      assertThatThrownBy(() -> node.call("POST", "/kms/derive", Optional.of(request)))
          .isInstanceOfSatisfying(
              AppCallException.class, e -> assertThat(e.code()).isEqualTo("attestation_required"));
      derived.add(node.call("POST", "/kms/derive", Optional.of(proven)).required("key"));
    }

    assertThat(derived).hasSize(3).containsOnly(derived.get(0));
  }

  @Test
  void nodesStartedTogetherEndWithTheSecretOfOneOfThem() {
    assertThat(devnet.chain().masterSecretHash()).isPresent();
    assertThat(originsAtFirst).containsExactlyInAnyOrder("generated", "synced", "synced");
  }

  @Tag("long")
  @Test
  void latecomerJoinsBySealedTransfer() {
    try (DevnetNode latecomer = devnet.addNode(NodePlan.named("latecomer"))) {
      awaitServing(latecomer);

      assertThat(status(latecomer).at("/node/master_secret/state").asString()).isEqualTo("synced");
      assertThat(status(latecomer).at("/node/master_secret/synced_from").asString())
          .isIn(nodes.stream().map(node -> node.url().toString()).toList());
      latecomer.setStatus(InstanceStatus.STOPPED);
    }
  }

  @Test
  void nodeTakenOffTheRegistryClosesWithinATickAndOpensWhenItIsBack() throws IOException {
    DevnetNode removed = nodes.get(2);
    removed.setStatus(InstanceStatus.STOPPED);

    // The first of them may have begun before.
    awaitTicks(removed, 2);
    assertThat(removed.health()).contains(503);
    assertThat(removed.look().reason()).isEqualTo(Reason.NOT_REGISTERED.code());
    assertThat(nodes.get(0).health()).contains(200);
    // What it pushed before, and to whom.
    assertThat(Files.readString(removed.log(), StandardCharsets.ISO_8859_1))
        .containsPattern("the registry removed this node: .* other nodes .*took \\d+ records");

    removed.setStatus(InstanceStatus.ACTIVE);
    awaitServing(removed);
  }

  @Test
  void resetOfTheHashIsSurvivedWithTheSameSecret() {
    Optional<SecretHash> hash = devnet.chain().masterSecretHash();
    List<String> origins = origins();

    devnet.chain().resetMasterSecretHash();

    await()
        .atMost(Duration.ofMinutes(1))
        .untilAsserted(() -> assertThat(devnet.chain().masterSecretHash()).isEqualTo(hash));
    nodes.forEach(node -> awaitTicks(node, 2));
    awaitServing(nodes);
    assertThat(origins()).isEqualTo(origins);
  }

  @Test
  void nodesServeUntilTheirLeaseEndsWhenTheChainStopsAndAgainWhenItIsBack() {
    devnet.stopChain();
    try {
      Map<DevnetNode, Instant> leaseEnds = new HashMap<>();
      for (DevnetNode node : nodes) {
        await().atMost(LEASE).until(() -> lastTickFailed(node));
        leaseEnds.put(node, leaseEnd(node));
      }
      for (DevnetNode node : nodes) {
        awaitClosed(node, Reason.CHAIN_UNREACHABLE);
        assertThat(closedAt(node))
            .isBetween(leaseEnds.get(node).minus(PRECISION), leaseEnds.get(node).plus(NOTICED));
      }
    } finally {
      devnet.restartChain();
    }
    awaitServing(nodes);
  }

  /** {@link AnsweredWritesIT} does it to nodes that are cut off, and to several. */
  @Test
  void killedNodeLosesNothingThatItAnsweredAndComesBackWithTheSecretOfTheOthers() {
    String signature = signature(app.get(0));
    assertThat(app).extracting(ThreeNodesIT::signature).containsOnly(signature);
    await().atMost(Clusters.DEADLINE).until(() -> nodes.stream().allMatch(DevnetNode::hasCaughtUp));
    DevnetNode killed = nodes.get(1);
    app.get(1).put("answered", bytes("at the last moment"), 0);
    killed.process().kill();
    assertThat(killed.look().phase()).isEqualTo(NodeView.Phase.ENDED);
    for (AppClient client : List.of(app.get(0), app.get(2))) {
      assertThat(client.get("answered").orElseThrow().bytes())
          .isEqualTo(bytes("at the last moment"));
    }

    killed.process().start();

    awaitServing(killed);
    assertThat(killed.look().secret()).isEqualTo("synced");
    assertThat(app.get(1).get("answered").orElseThrow().bytes())
        .isEqualTo(bytes("at the last moment"));
    assertThat(signature(app.get(1))).isEqualTo(signature);
  }

  /** A signing key's address, and what it makes of a message. */
  private static String signature(AppClient node) {
    JsonNode signed = node.sign("treasury", "message", StringNode.valueOf("hello"));
    return node.address("treasury") + " " + signed.path("signature").stringValue(null);
  }

  @Test
  void keyOfAnAppIsAlikeOnEveryNodeAndNoOtherApps() {
    byte[] key = app.get(0).derive("wallet/root", "", 32);

    assertThat(app)
        .allSatisfy(client -> assertThat(client.derive("wallet/root", "", 32)).isEqualTo(key));
    assertThat(otherApp.get(0).derive("wallet/root", "", 32)).isNotEqualTo(key);
  }

  @Test
  void writeOfOneNodeIsReadOnTheOthersAndSoIsItsDelete() {
    app.get(0).put("spread/me", bytes("there"), 0);
    awaitEverywhere(
        client ->
            assertThat(client.get("spread/me"))
                .get()
                .satisfies(value -> assertThat(value.bytes()).isEqualTo(bytes("there"))));
    assertThat(otherApp).allSatisfy(client -> assertThat(client.get("spread/me")).isEmpty());

    assertThat(app.get(1).delete("spread/me")).isTrue();
    awaitEverywhere(client -> assertThat(client.get("spread/me")).isEmpty());
  }

  @Test
  void clientOfAnotherLanguageAndOursUnderstandTheSame() throws Exception {
    ExampleClient client =
        ExampleClient.installed(
            Map.of("NODE_EXTRA_CA_CERTS", devnet.certificateAuthority().file().toString()));
    String file = devnet.file().toString();
    String appId = writer.id().toString();

    assertThat(client.run(file, "node-2", appId, "derive", "wallet/root"))
        .isEqualTo(Hex.encode(app.get(0).derive("wallet/root", "", 32)));
    client.run(file, "node-1", appId, "put", "by/node.js", "written");
    assertThat(app.get(0).get("by/node.js").orElseThrow().bytes()).isEqualTo(bytes("written"));
    app.get(2).put("by/java", bytes("read"), 0);
    assertThat(client.run(file, "node-3", appId, "get", "by/java")).isEqualTo("read");
    assertThat(client.run(file, "node-3", appId, "delete", "by/java")).isEqualTo("true");
  }

  /** {@code AnsweredWritesIT} has a shorter form. */
  @Tag("soak")
  @Test
  void everyWriteThatALivingNodeAcknowledgedIsOnAllNodesAfterAnotherWasKilledDuringPushes()
      throws Exception {
    Set<String> acknowledged = new ConcurrentSkipListSet<>();
    AtomicBoolean enough = new AtomicBoolean();
    CompletableFuture<Void> writing =
        CompletableFuture.runAsync(() -> writeUntil(enough, acknowledged), OwnThread.EXECUTOR);
    await().atMost(Clusters.DEADLINE).until(() -> acknowledged.size() >= 50);

    nodes.get(2).process().kill();
    int atTheKill = acknowledged.size();
    await().atMost(Clusters.DEADLINE).until(() -> acknowledged.size() >= atTheKill + 50);
    enough.set(true);
    writing.get(1, TimeUnit.MINUTES);
    devnet.startAgain(nodes.get(2));
    awaitServing(nodes.get(2));

    awaitEverywhere(client -> assertThat(client.keys()).containsAll(acknowledged));
    for (String key : acknowledged) {
      assertThat(app.get(2).get(key).orElseThrow().bytes()).isEqualTo(bytes(key));
    }
  }

  /** Each attack alone, and what the app waits meanwhile, is in {@link HostileClientContract}. */
  @Tag("long")
  @Test
  void nodeUnderAllAttacksAtOnceTicksAndReplicatesAndHoldsNothingAfterwards() {
    DevnetNode attacked = nodes.get(0);
    SSLContext tls = devnet.certificateAuthority().trustingContext();
    HostileClient hostile = new HostileClient(attacked.url(), tls);
    AppKeys keys = AppKeys.of(devnet.addApp("honest").identity());
    JvmProcess process = new JvmProcess(attacked.process().pid());
    Held before = Held.by(process);
    List<Attack> attacks = new ArrayList<>();
    try {
      AttackedServer.attacks().values().forEach(attack -> attacks.add(attack.apply(hostile)));

      for (DevnetNode node : nodes) {
        writeOnAll(node, keys);
      }
      awaitTicks(attacked, 3);
      assertThat(new RawHttp(attacked.url(), tls).send("GET", "/health/live").status())
          .isEqualTo(200);
      assertThat(attacks).allMatch(Attack::isUnderWay);
    } finally {
      attacks.forEach(Attack::close);
    }
    before.awaitAgainOf(process);
  }

  /** Has {@code node} take a write, again and again until all members hold it. */
  private static void writeOnAll(DevnetNode node, AppKeys keys) {
    AppHttp http = AppHttp.trusting(devnet.certificateAuthority(), NOTICED);
    AppClient app = new AppClient(keys, NodeContact.of(node), http);
    JsonNode write = TestApp.value(node.name(), "on all").put("write_concern", "all");
    await()
        .atMost(Clusters.DEADLINE)
        .pollDelay(Duration.ZERO)
        .ignoreExceptionsMatching(e -> e instanceof AppCallException late && late.status() == 503)
        .until(() -> app.call("PUT", TestApp.DATA, Optional.of(write)).has("key"));
  }

  private static void writeUntil(AtomicBoolean enough, Set<String> acknowledged) {
    for (int i = 0; !enough.get(); i++) {
      String key = "killed/" + i;
      app.get(i % 2).put(key, bytes(key), 0);
      acknowledged.add(key);
    }
  }

  private static void awaitEverywhere(Consumer<AppClient> assertion) {
    for (AppClient client : app) {
      await().atMost(Clusters.DEADLINE).untilAsserted(() -> assertion.accept(client));
    }
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  private static List<String> origins() {
    return nodes.stream().map(node -> node.look().secret()).toList();
  }

  private static boolean lastTickFailed(DevnetNode node) {
    return status(node).at("/last_tick/steps/0/outcome").asString().equals("failed");
  }

  /** When the lease that the node has now runs out; nothing renews it. */
  private static Instant leaseEnd(DevnetNode node) {
    Instant before = Instant.now();
    return before.plusMillis(status(node).at("/node/lease_left_ms").asLong());
  }

  private static Instant closedAt(DevnetNode node) {
    return Instant.parse(status(node).at("/node/since").asString());
  }
}
