package io.novakms.cli.node;

import static io.novakms.dev.ClusterOnAnvil.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.novakms.admin.AdminOperation;
import io.novakms.cli.ExitCode;
import io.novakms.cli.Output;
import io.novakms.cli.TestShell.Result;
import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.WalletKey;
import io.novakms.dev.ClusterOnAnvil;
import io.novakms.dev.ClusterOnAnvil.Node;
import io.novakms.devnet.Anvil;
import io.novakms.devnet.AnvilExtension;
import io.novakms.devnet.AppCallException;
import io.novakms.devnet.DevChain;
import io.novakms.model.AppId;
import io.novakms.model.Hex;
import io.novakms.registry.AppStatus;
import io.novakms.testing.Payments;
import io.novakms.testing.TlsEnd;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** {@code nova-kms node apps} and {@code delete-app-data}, at real nodes on a real EVM. */
@Tag("ci")
@ExtendWith(AnvilExtension.class)
class AppDataCommandsTest {
  private static final AppId APP = AppId.of(2);
  private static final Map<String, String> SETTINGS =
      Map.of(
          "MASTER_SECRET_HEX",
          "5a".repeat(32),
          "KMS_WRITE_TIMEOUT_MS",
          "10000",
          "SYNC_INTERVAL_SECONDS",
          "5");

  private DevChain chain;
  private ClusterOnAnvil cluster;
  private Node node;

  @BeforeEach
  void deploy(Anvil anvil, @TempDir Path directory) throws IOException {
    chain = DevChain.deploy(anvil.url());
    cluster = new ClusterOnAnvil(chain, directory);
    node = cluster.add();
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void revokedAppLosesItsValuesAtEveryMemberAndKeepsItsBudget() throws IOException {
    Node other = cluster.add().start(SETTINGS);
    node.start(SETTINGS).awaitGate("open");
    other.awaitGate("open");
    Payments payments = new Payments("agent", 10, 86_400);
    call("/kms/sign", payments.pay(0, 7));
    for (int batch = 0; batch < 11; batch++) {
      call("/kms/batch", hundredWrites(batch));
    }
    AppId bystander = chain.registerApp("bystander", Optional.empty(), Optional.empty());
    cluster.shell().piping("x").run("secret", "set", "token", "--app", bystander).ok();
    chain.setAppStatus(APP, AppStatus.REVOKED);

    assertThat(run(node, "delete-app-data", APP, "--dry-run").ok().out()).contains("1100 values");
    assertThat(run(node, "delete-app-data", APP).err()).contains("Add --yes");
    assertThat(usage(node)).containsExactlyInAnyOrder("2 revoked 1100", "3 active 1");

    assertThat(run(node, "delete-app-data", APP, "--yes").out()).contains("Deleted 1100");
    // It succeeds once a comparison has shown that the other member has no further value.
    await().atMost(PATIENCE).untilAsserted(() -> run(node, "delete-app-data", APP, "--yes").ok());

    assertThat(usage(other)).containsExactlyInAnyOrder("2 revoked 0", "3 active 1");
    assertThat(run(other, "apps").ok().out().replaceAll(" +", " "))
        .as("no live bytes, and all bytes as history")
        .containsPattern("2 revoked 0 (\\d{6}) .* 0 \\1 \\d{8}");
    chain.setAppStatus(APP, AppStatus.ACTIVE);
    assertThat(Payments.used(call("/kms/public-key", payments.usage()))).isEqualTo(7);
  }

  @Test
  void nothingIsDeletedUnlessTheRegistrySaysThatTheAppIsRevoked() throws IOException {
    try (TlsEnd provider = new TlsEnd(chain.rpc().url())) {
      start(Map.of("NODE_URL", provider.url().toString()));

      assertRefused(APP, "is ACTIVE");
      assertRefused(99, "no readable record");
      assertRefused(0, "the cluster's own records");
      chain.setAppStatus(APP, AppStatus.INACTIVE);
      assertRefused(APP, "is INACTIVE");
      chain.setAppStatus(APP, AppStatus.REVOKED);
      provider.does((real, asked) -> new TlsEnd.Told(500, Map.of(), "{}"));

      assertThat(run(node, "delete-app-data", APP, "--yes").status())
          .isEqualTo(ExitCode.UNAVAILABLE.number());
      assertThat(usage(node)).containsExactly("2 unknown 1");
    }
  }

  @Test
  void appsShowsTheLoadAndTheLimitsAlsoOfAnAppThatStoresNothing() throws IOException {
    Map<String, String> settings = new HashMap<>(SETTINGS);
    settings.put("KMS_APP_RATE_EXCEPTIONS", "2=600");
    settings.put("KMS_APP_STORAGE_EXCEPTIONS", "2=5000");
    node.start(settings).awaitGate("open");
    AppId idle = chain.registerApp("idle", Optional.empty(), Optional.empty());
    cluster.shell().piping("x").run("secret", "set", "token", "--app", idle).ok();
    call("/kms/derive", Output.object().put("path", "p"));
    assertThatThrownBy(() -> node.app().call("POST", "/kms/derive", Optional.of(Output.object())))
        .isInstanceOf(AppCallException.class);

    assertThat(run(node, "apps").ok().out().replaceAll(" +", " "))
        .containsSubsequence("3 active 1 ", " 10485760 0 0 0 -", "2 active 0 0 5000 2 0 1 600")
        .contains("last 5 minutes", "without a post-quantum channel in the last 25 hours: 2")
        .containsPattern("APP GENERATION LAST_USE\n2 0 20\\S+:00:00Z\nUse has been noted since");
    assertThat(
            run(node, "apps", "--sort=requests", "--json")
                .json()
                .get("apps")
                .findValuesAsString("app_id"))
        .containsExactly("2", "3");
  }

  @Test
  void statusCountsOnlyIfItIsConfirmedAndStillCurrent() throws IOException {
    chain.mine(5);
    Map<String, String> settings = new HashMap<>(SETTINGS);
    settings.put("CHAIN_CONFIRMATIONS", "3");
    node.start(settings);
    await()
        .atMost(PATIENCE)
        .until(
            () -> {
              chain.mine(1);
              return node.status().at("/node/reason").asString("open").equals("open");
            });

    chain.setAppStatus(APP, AppStatus.REVOKED);
    assertRefused(APP, "Nothing was changed");
    chain.mine(3);
    run(node, "delete-app-data", APP, "--dry-run").ok();
    chain.setAppStatus(APP, AppStatus.ACTIVE);
    assertRefused(APP, "Nothing was changed");
  }

  private void start(Map<String, String> more) throws IOException {
    Map<String, String> settings = new HashMap<>(SETTINGS);
    settings.putAll(more);
    node.start(settings).awaitGate("open").store("kept", "value");
  }

  /** Checks the command, and the operation without the dry run that the command sends first. */
  private void assertRefused(Object app, String why) {
    Result result = run(node, "delete-app-data", app, "--yes");
    assertThat(result.status()).isEqualTo(ExitCode.REFUSED.number());
    assertThat(result.err()).contains(why);
    WalletKey owner =
        WalletKey.of(Hex.decode(DevChain.OWNER_PRIVATE_KEY), CryptoProviders.available());
    try (NodeAccess access = new SignedAccess(node.address(), owner, Optional.empty())) {
      ObjectNode request = Output.object().put("app", app.toString());
      assertThatThrownBy(() -> access.call(AdminOperation.DELETE_APP_DATA, request))
          .hasMessageContaining(why);
    }
  }

  private Stream<String> usage(Node at) {
    return run(at, "apps")
        .ok()
        .out()
        .lines()
        .filter(line -> line.matches("\\d+ +[a-z].*"))
        .map(line -> line.replaceFirst("(\\S+) +(\\S+) +(\\S+) .*", "$1 $2 $3"));
  }

  private JsonNode call(String route, JsonNode body) {
    return await()
        .atMost(PATIENCE)
        .ignoreException(AppCallException.class)
        .until(() -> node.app().call("POST", route, Optional.of(body)), JsonNode::isObject);
  }

  private static ObjectNode hundredWrites(int batch) {
    ObjectNode request = Output.object();
    ArrayNode operations = request.putArray("operations");
    for (int i = 0; i < 100; i++) {
      operations.addObject().put("op", "put").put("key", batch + "/" + i).put("value", "MQ==");
    }
    return request;
  }

  private Result run(Node at, Object... words) {
    return cluster
        .shell()
        .run(
            Stream.of(Stream.of("node"), Stream.of(words), Stream.of("--node", at.url().toString()))
                .flatMap(part -> part)
                .toArray());
  }
}
