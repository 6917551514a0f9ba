package io.novakms.dev;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.novakms.cli.TestShell;
import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.StrictJson;
import io.novakms.devnet.Anvil;
import io.novakms.devnet.AnvilExtension;
import io.novakms.devnet.DevChain;
import io.novakms.devnet.DevChain.NewInstance;
import io.novakms.devnet.FreePorts;
import io.novakms.devnet.RpcClient;
import io.novakms.model.AppId;
import io.novakms.model.Wallet;
import io.novakms.tee.KeystoreFile;
import io.novakms.tee.TeeKeys;
import io.novakms.testing.FrozenCluster;
import io.novakms.tool.SettingsFile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.web3j.abi.datatypes.generated.Bytes32;
import tools.jackson.databind.JsonNode;

/**
 * Starts real nodes from the files of earlier releases, on a chain with the same contracts and
 * records as theirs.
 */
@Tag("ci")
@ExtendWith(AnvilExtension.class)
class ReleasedClustersTest {
  private static final CryptoProviders CRYPTO = CryptoProviders.available();

  /** More blocks than any frozen cluster's chain had. */
  private static final int BLOCKS = 40;

  private final List<NodeInEnclave> nodes = new ArrayList<>();
  private final Map<String, String> settings = new HashMap<>();
  private final Map<String, Integer> ports = new HashMap<>();
  private final TestShell shell = new TestShell();
  @TempDir private Path directory;
  private DevChain chain;
  private String emptyChain;
  private String appName = "shop";

  @BeforeEach
  void deploy(Anvil anvil) throws IOException {
    emptyChain = new RpcClient(anvil.url()).call("evm_snapshot").asString();
    chain = DevChain.deploy(anvil.url());
    chain.mine(BLOCKS);
    settings.put("NODE_URL", anvil.url().toString());
    settings.put("NOVA_APP_REGISTRY_ADDRESS", chain.appRegistry().address().address());
    settings.put("KMS_REGISTRY_ADDRESS", chain.kmsRegistry().address().address());
    settings.put("KMS_APP_ID", chain.kmsAppId().toString());
    settings.forEach(shell::with);
    Path key = Files.writeString(directory.resolve("owner.key"), DevChain.OWNER_PRIVATE_KEY);
    shell.with("NOVA_KMS_KEY_FILE", key).with("KMS_CUSTODIAN_PASSWORD", FrozenCluster.PASSWORD);

    settings.put("KMS_NODE_TICK_SECONDS", "1");
    settings.put("KMS_GATE_LEASE_SECONDS", "60");
    settings.put("CHAIN_TIMEOUT_SECONDS", "20");
    settings.put("CHAIN_CONFIRMATIONS", "0");
    settings.put("KMS_WARM_UP_SECONDS", "0");
    settings.put("NONCE_RATE_LIMIT_PER_MINUTE", "100000");
    settings.put("PUBLIC_RATE_LIMIT_PER_MINUTE", "100000");
    // This chain makes blocks only for transactions, and each may move its time ahead by a second.
    settings.put("CHAIN_MAX_AGE_SECONDS", "0");
    settings.put("MAX_CLOCK_SKEW_MS", "3600000");
    // The files are then always older than the retention, so the result is the same on any day.
    settings.put("TOMBSTONE_RETENTION_MS", "600000");
    // The frozen clusters have custodians with P-384 keys.
    settings.put("KMS_POST_QUANTUM", "prefer");
  }

  @AfterEach
  void stop() {
    nodes.forEach(NodeInEnclave::close);
    chain.rpc().call("evm_revert", emptyChain);
  }

  @ParameterizedTest
  @MethodSource("io.novakms.testing.FrozenCluster#all")
  void directoriesServeTheirKeysAndValuesWithoutConsent(FrozenCluster frozen) throws IOException {
    register(frozen, 1, frozen.unpack("a", directory), frozen.unpack("b", directory));
    NodeInEnclave a = start("a");
    NodeInEnclave b = start("b");

    awaitGate(a, "open");
    awaitGate(b, "open");
    if (frozen.isAtLeast("2.0.0")) {
      assertThat(keyList().get("since_ms")).isEqualTo(frozen.json("keys.json").get("since_ms"));
    }
    assertServes(frozen, 1);
  }

  @ParameterizedTest
  @ValueSource(strings = "2.0.0")
  void anotherAppWithTheRecordedIdIsRefused(FrozenCluster frozen) throws IOException {
    appName = "another";
    awaitGate(startAlone(frozen, "c-displaced"), "open");

    assertThat(shell.run("kv", "get", "first", "--json").err()).contains("app_id_reassigned");
  }

  @ParameterizedTest
  @ValueSource(strings = "2.0.0")
  void displacedLocksJoinThoseOfTheBackup(FrozenCluster frozen) throws IOException {
    awaitGate(startAlone(frozen, "c-displaced"), "open");

    await().atMost(ClusterOnAnvil.PATIENCE).untilAsserted(() -> assertDisabled("agent-8"));
    assertDisabled("agent-7");
  }

  @ParameterizedTest
  @ValueSource(strings = {"1.4.0", "1.6.0", "1.11.0", "2.0.0"})
  void debtorStaysClosedUntilAMemberHasItsData(FrozenCluster frozen) throws IOException {
    register(frozen, 1, frozen.unpack("a", directory), frozen.unpack("b-in-debt", directory));
    NodeInEnclave debtor = start("b-in-debt");
    awaitGate(debtor, "journal_lost");

    NodeInEnclave a = start("a");

    awaitGate(a, "open");
    awaitGate(debtor, "open");
    assertServes(frozen, 1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"1.5.0", "1.6.0", "1.11.0"})
  void nodeThatStartedEmptyStillWaitsForItsData(FrozenCluster frozen) throws IOException {
    awaitGate(startAlone(frozen, "c-started-empty"), "journal_lost");
  }

  @ParameterizedTest
  @CsvSource({"1.10.0, true", "1.11.0, false"})
  void salvagedJournalServesItsIntactRecordsAfterOneConsent(
      FrozenCluster frozen, boolean lacksConsent) throws IOException {
    NodeInEnclave node = startAlone(frozen, "c-salvaged");
    if (lacksConsent) {
      awaitGate(node, "journal_damaged");
      shell.run("node", "lost", "self", "--node", node.url()).ok();
    }

    awaitGate(node, "open");
    assertServes(frozen, 1);
    assertThat(shell.run("kv", "get", "last").ok().out())
        .isEqualTo("stored after the damaged record");
    assertThat(shell.run("kv", "get", "damaged", "--json").err()).contains("not_found");
  }

  @ParameterizedTest(name = "{0}, generation {1}, custody format {2}")
  @CsvSource({"1.1.0, 0, 1", "1.1.0, 1, 2", "1.11.0, 1, 3", "2.0.0, 1, 3"})
  void custodiansAndABackupRecoverTheCluster(FrozenCluster frozen, int generation, int format)
      throws IOException {
    Path kept = frozen.unpack("generation-" + generation, directory);
    Path custody = kept.resolve("custody.json");
    Path keys = frozen.unpack("custodians", directory);
    assertThat(custody).content().contains("nova-kms-custody-" + format);
    // A node with the former settings and new keys.
    Path home = frozen.unpack("a/node.env", directory).getParent();
    frozen.unpack("a/ca.pem", directory);
    Files.createDirectory(home.resolve("data"));
    settings.put("KMS_EMPTY_START", "ask");
    register(frozen, generation, home);
    NodeInEnclave node = start("a");

    awaitGate(node, "secret_lost");
    for (String name : List.of("anna", "ben")) {
      String rpc = settings.get("NODE_URL");
      Path key = keys.resolve(name + ".pem");
      shell
          .run(
              "custodian",
              "give",
              custody,
              "--key",
              key,
              "--node",
              node.url(),
              "--rpc",
              rpc,
              "--yes")
          .ok();
    }
    awaitGate(node, "journal_lost");
    shell
        .run("node", "restore", "--upload", kept.resolve("values.backup"), "--node", node.url())
        .ok();

    awaitGate(node, "open");
    assertServes(frozen, generation);
  }

  private void assertServes(FrozenCluster frozen, int newest) {
    if (frozen.isAtLeast("2.0.0")) {
      assertKeyRecordsApply(frozen);
      shell.run("key", "min-generation", 0, "--app=2").ok();
    }
    JsonNode values = frozen.values(newest);
    assertThat(values.properties())
        .isNotEmpty()
        .allSatisfy(
            value -> assertThat(read(value.getKey())).isEqualTo(value.getValue().asString()));
    assertThat(shell.run("kv", "get", "deleted", "--json").err()).contains("not_found");
    for (int generation = 0; generation <= newest; generation++) {
      assertThat(shell.run("derive", "database", "--generation", generation).ok().out().strip())
          .isEqualTo(frozen.expected("keys").get(generation).asString());
      JsonNode signed =
          shell
              .run("sign", "treasury", "--message=hi", "--generation", generation, "--json")
              .json();
      assertThat(signed.path("address").asString())
          .isEqualToIgnoringCase(frozen.expected("addresses").get(generation).asString());
    }
  }

  /** Must precede the app's calls, which change the notes of use. */
  private void assertKeyRecordsApply(FrozenCluster frozen) {
    JsonNode listed = keyList();
    for (String field : List.of("keys", "generations", "locks", "revision")) {
      assertThat(listed.get(field)).as(field).isEqualTo(frozen.json("keys.json").required(field));
    }
    if (frozen.isAtLeast("3.0.0")) {
      for (String field : List.of("grants", "revoked")) {
        assertThat(listed.get(field)).as(field).isEqualTo(frozen.json("keys.json").required(field));
      }
    }
    assertDisabled("agent-7");
    assertThat(shell.run("derive", "database", "--json").err()).contains("generation_retired");
    assertThat(shell.run("derive", "database", "--json", "--app-keys", laterApp()).err())
        .contains("generation_required");
  }

  private void assertDisabled(String name) {
    assertThat(shell.run("derive", name, "--generation=1", "--json").err())
        .contains("key_disabled");
  }

  private JsonNode keyList() {
    return StrictJson.value(whenCaughtUp("key", "list", "--app=2", "--json"));
  }

  private String read(String key) {
    return whenCaughtUp("kv", "get", key);
  }

  /** Repeats a command until the members have caught up, which can follow the gate's opening. */
  private String whenCaughtUp(Object... command) {
    return await()
        .atMost(ClusterOnAnvil.PATIENCE)
        .pollDelay(Duration.ZERO)
        .until(() -> shell.run(command), result -> result.status() != 3)
        .ok()
        .out();
  }

  /** Returns the keys of app 3, which the frozen clusters did not have at their rotation. */
  private Path laterApp() {
    return directory.resolve("later-app");
  }

  private NodeInEnclave startAlone(FrozenCluster frozen, String name) throws IOException {
    register(frozen, 1, frozen.unpack(name, directory));
    return start(name);
  }

  /** Registers the apps and the nodes in {@code homes}, and sets the hash of a generation. */
  private void register(FrozenCluster frozen, int generation, Path... homes) throws IOException {
    Path app = frozen.unpack("app", directory);
    shell.with("NOVA_KMS_APP_KEYS", app);
    // As on the frozen clusters' chains, the first version has the app's name.
    shell.run("registry", "enroll", appName, "--new-app", "--yes").ok();
    register(AppId.of(2), new AppKeyFiles(app).read(CRYPTO), "");
    shell.run("init-app", laterApp()).ok();
    AppId later = chain.registerApp("later", Optional.empty(), Optional.empty());
    register(later, new AppKeyFiles(laterApp()).read(CRYPTO), "");
    List<Wallet> members = new ArrayList<>();
    for (Path home : homes) {
      String password = SettingsFile.read(home.resolve("node.env")).get("KMS_KEYSTORE_PASSWORD");
      TeeKeys keys = new KeystoreFile(home.resolve("keys.p12"), password, CRYPTO).loadOrCreate();
      int port = FreePorts.next();
      ports.put(home.getFileName().toString(), port);
      register(chain.kmsAppId(), keys, "http://127.0.0.1:" + port);
      members.add(keys.walletKey().wallet());
    }
    Bytes32 hash = new Bytes32(frozen.secret(generation).hash().bytes());
    chain.impersonate(members.get(0));
    chain.kmsRegistry().send(members.get(0), "setMasterSecretHash", hash);
  }

  private void register(AppId app, TeeKeys keys, String url) {
    byte[] key = keys.envelopeKeys().publicKey().spki();
    chain.registerInstance(
        app, DevChain.FIRST_VERSION, NewInstance.verified(keys.walletKey().wallet(), url, key));
  }

  private NodeInEnclave start(String name) throws IOException {
    Path home = directory.resolve(name);
    Map<String, String> all = new HashMap<>(SettingsFile.read(home.resolve("node.env")));
    // A node runs in its directory, and this test does not.
    for (String path : List.of("KMS_KEYSTORE_FILE", "KMS_DATA_DIR", "KMS_CA_FILE", "AUDIT_LOG")) {
      all.computeIfPresent(path, (setting, file) -> home.resolve(file).toString());
    }
    all.putAll(settings);
    NodeInEnclave node = new NodeInEnclave(all, ports.get(name), home.resolve("work"));
    nodes.add(node);
    return node;
  }

  private static void awaitGate(NodeInEnclave node, String reason) {
    await()
        .atMost(ClusterOnAnvil.PATIENCE)
        .untilAsserted(
            () -> {
              JsonNode now = status(node).path("node");
              assertThat(now.path("reason").asString("open")).as("%s", now).isEqualTo(reason);
            });
  }

  private static JsonNode status(NodeInEnclave node) throws IOException {
    try (InputStream body = node.url().resolve("/status").toURL().openStream()) {
      return StrictJson.value(new String(body.readAllBytes(), StandardCharsets.UTF_8));
    }
  }
}
