package io.novakms.dev;

import static io.novakms.dev.ClusterOnAnvil.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.novakms.cli.TestShell;
import io.novakms.cli.TestShell.Result;
import io.novakms.crypto.CryptoProviders;
import io.novakms.dev.capsule.ListenAddress;
import io.novakms.devnet.Anvil;
import io.novakms.devnet.DevChain;
import io.novakms.devnet.Directories;
import io.novakms.devnet.RpcClient;
import io.novakms.model.AppId;
import io.novakms.model.Hex;
import io.novakms.model.Wallet;
import io.novakms.tee.TeeKeys;
import io.novakms.testing.AuditLines;
import io.novakms.testing.Members;
import io.novakms.tool.ClusterSettings;
import io.novakms.tool.SettingsFile;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.web3j.crypto.Credentials;
import org.web3j.crypto.Hash;

/** Commands and real nodes on the chains that a company may run itself. */
@Tag("ci")
class OwnChainTest {
  private final TestShell shell = new TestShell().piping("value");
  private final List<DevNode> nodes = new ArrayList<>();
  @TempDir private Path directory;
  private Geth geth;
  private Anvil anvil;
  private AuditLines audit;

  @BeforeEach
  void describeTheOwner() throws IOException {
    Files.writeString(file("owner.key"), DevChain.OWNER_PRIVATE_KEY);
    shell
        .with("NOVA_KMS_KEY_FILE", file("owner.key"))
        .with("NOVA_KMS_SETTINGS", file("cluster.env"));
  }

  @AfterEach
  void stop() {
    nodes.forEach(DevNode::close);
    Optional.ofNullable(geth).ifPresent(Geth::close);
    Optional.ofNullable(audit).ifPresent(AuditLines::close);
    Optional.ofNullable(anvil).ifPresent(Anvil::close);
  }

  @Tag("long")
  @Test
  void clusterOnGethKeepsKeysAndValuesThroughARestartAndARestore() throws Exception {
    restartAndRestore(false);
  }

  @Test
  @Tag("long")
  void clusterOnGethRecoversFromARestoreThatUndoesARotation() throws Exception {
    restartAndRestore(true);
  }

  private void restartAndRestore(boolean rotates) throws Exception {
    geth = new Geth(directory);
    geth.start();
    deploy(geth.url());
    assertThat(init().err()).contains("makes a block every").doesNotContain("no_empty_blocks");
    addNode(true);
    addNode(true);
    registry("enroll", "shop", "--new-app");
    addInstance(2, "shop");
    String leaked = addInstance(2, "leaked");
    asApp(0, "shop", "kv", "put", "before");

    geth.close();
    Directories.copy(geth.data(), file("copy"));
    geth.start();
    registry("remove", leaked);
    asApp(1, "leaked", "derive", "database");
    registry("enroll", "billing", "--new-app");
    addInstance(3, "billing");
    Object[] laterNode = addNode(true);
    shell.run("cluster", "status", "--wait").ok();
    if (rotates) {
      rotate();
    }
    asApp(0, "billing", "kv", "put", "after");
    String key = asApp(0, "billing", "derive", "database");
    Files.writeString(file("apps.json"), shell.run("registry", "apps", "--json").ok().out());

    geth.close();
    Directories.delete(geth.data());
    Directories.copy(file("copy"), geth.data());
    geth.start();
    if (rotates) {
      await()
          .atMost(PATIENCE)
          .pollInterval(Duration.ofSeconds(1))
          .until(
              () -> shell.run("cluster", "status").out(),
              out -> out.contains("secret_rolled_back"));
    } else {
      awaitUndoneRemoval("leaked");
    }
    assertThat(registry("import", file("apps.json")).err()).contains("registry remove " + leaked);
    registry("remove", leaked);
    registry(laterNode);
    registry("register", "--app", 3, "--identity", file("billing"));
    if (rotates) {
      registry("fund", "all", "0.05");
      registry("reset-hash");
    }

    // The finding about the lost removal ends once the nodes have seen it repeated.
    await()
        .atMost(PATIENCE)
        .pollInterval(Duration.ofSeconds(1))
        .untilAsserted(
            () ->
                assertThat(shell.run("cluster", "status", "--wait").ok().out()).contains("3 of 3"));
    asApp(1, "leaked", "derive", "database");
    assertThat(asApp(0, "billing", "derive", "database")).isEqualTo(key);
    assertThat(asApp(0, "shop", "kv", "get", "before")).isEqualTo("value");
    assertThat(asApp(0, "billing", "kv", "get", "after")).isEqualTo("value");
    asApp(0, "billing", "kv", "put", "restored");

    geth.close();
    Directories.delete(geth.data());
    geth.start();
    assertThat(List.of(shell.run("registry", "apps"), shell.run("cluster", "check"), init()))
        .allSatisfy(result -> assertThat(result.err()).contains("may have been reset"));
  }

  @Test
  void appThatGetsAForgottenAppsIdGetsNothingUntilAnOperatorConsents() throws Exception {
    anvil = Anvil.start(Anvil.Options.DEFAULT.withArguments("--base-fee=0"));
    deploy(anvil.url());
    addNode(false);
    RpcClient rpc = new RpcClient(anvil.url());
    audit = new AuditLines();
    String copy = rpc.call("evm_snapshot").asString();
    // A revert also turns back anvil's clock, so both apps can be created in the same second.
    long second = Instant.now().plusSeconds(60).getEpochSecond();
    rpc.call("evm_setNextBlockTimestamp", second);
    registry("enroll", "shop", "--new-app");
    addInstance(2, "shop");
    String key = asApp(0, "shop", "derive", "database");
    until(0, "secret", "set", "token", "--app", 2);
    await()
        .atMost(PATIENCE)
        .until(() -> audit.events().toString(), events -> events.contains("app 2, created at"));

    rpc.call("evm_revert", copy);
    // A node accepts a chain that is longer than the one it saw without a delay.
    rpc.call("anvil_mine", 10);
    rpc.call("evm_setNextBlockTimestamp", second);
    registry("enroll", "blog", "--new-app");
    addInstance(2, "blog");

    Object[] derive = {"derive", "database", "--app-keys", file("blog")};
    // The readings of instances and of owners expire separately.
    for (Object[] call : List.of(derive, new Object[] {"secret", "list", "--app", 2})) {
      await()
          .atMost(PATIENCE)
          .until(() -> shell.run(call).err(), text -> text.contains("node accept-app 2"));
    }
    assertThat(shell.run("cluster", "status").out()).contains("another app");
    Object[] accept = {"node", "accept-app", 2, "--node", nodes.get(0).url()};
    assertThat(shell.run(with(accept, "--dry-run")).ok().out())
        .containsSubsequence("belonged to 'shop'", "now belongs to 'blog'");
    assertThat(shell.run(accept).err()).contains("Add --yes");
    assertThat(shell.run(derive).status()).isOne();

    shell.run(with(accept, "--yes")).ok();

    assertThat(asApp(0, "blog", "derive", "database")).isEqualTo(key);
    assertThat(shell.run("cluster", "status").out()).doesNotContain("another app");
    assertThat(shell.run(accept).ok().out()).contains("needs no consent");
    assertThat(audit.events())
        .map(event -> event.path("event").asString() + " " + event.path("detail").asString())
        .contains(
            "app.recorded app 2, created at " + second,
            "admin.accept_app app 2, created at %d, replaces the one created at %d"
                .formatted(second, second));
  }

  @Test
  void instanceWhoseRemovalTheChainLostGetsNothingUntilAnOperatorConsents() throws Exception {
    anvil = Anvil.start(Anvil.Options.DEFAULT.withArguments("--base-fee=0"));
    deploy(anvil.url());
    addNode(false);
    registry("enroll", "shop", "--new-app");
    String leaked = addInstance(2, "leaked");
    String key = asApp(0, "leaked", "derive", "database");
    RpcClient rpc = new RpcClient(anvil.url());
    String copy = rpc.call("evm_snapshot").asString();
    registry("remove", leaked);
    asApp(1, "leaked", "derive", "database");

    rpc.call("evm_revert", copy);
    rpc.call("anvil_mine", 10);

    awaitUndoneRemoval("leaked");
    assertThat(shell.run("cluster", "status").out()).contains("has lost the removal");
    Object[] readmit = {"node", "readmit", "--node", nodes.get(0).url(), 2};
    assertThat(shell.run(with(readmit, leaked)).err()).contains("Add --yes");
    assertThat(shell.run(with(with(readmit, "app"), "--yes")).err()).contains("no such removal");

    shell.run(with(with(readmit, leaked), "--yes")).ok();

    assertThat(asApp(0, "leaked", "derive", "database")).isEqualTo(key);
    assertThat(shell.run("cluster", "status").out()).doesNotContain("has lost the removal");
  }

  private void awaitUndoneRemoval(String instance) {
    await()
        .atMost(PATIENCE)
        .pollInterval(Duration.ofSeconds(1))
        .until(
            () -> shell.run("derive", "database", "--app-keys", file(instance)).err(),
            text -> text.contains("has since lost that block"));
  }

  /** It waits for a block that never comes. ChainPaceTest does that in virtual time. */
  @Test
  @Tag("long")
  void gethWithoutEmptyBlocksIsNamed() throws IOException {
    geth = new Geth(directory);
    geth.start("--dev.period", "0");
    deploy(geth.url());

    assertThat(init().err()).contains("no_empty_blocks").doesNotContain("makes a block every");
    assertThat(shell.run("cluster", "check").out()).contains("no_empty_blocks");
  }

  @Test
  void freeGasNeedsNoFundsToDeployOpenAndRotate() throws Exception {
    anvil =
        Anvil.start(
            Anvil.Options.DEFAULT.withArguments(
                "--base-fee=0", "--balance=0", "--hardfork=shanghai"));
    deploy(anvil.url());
    addNode(false);

    assertThat(rotate().out()).containsIgnoringCase("generation 1");
  }

  @Test
  void chainBeforeShanghaiIsNamedBeforeAnythingIsSent() throws IOException {
    anvil = Anvil.start(Anvil.Options.DEFAULT.withArguments("--hardfork=paris"));

    assertThat(shell.run("registry", "deploy", "--rpc", anvil.url(), "--yes").err())
        .contains("Shanghai", "Nothing was sent")
        .doesNotContain("again");
    Files.writeString(
        file("cluster.env"),
        ClusterSettings.text(
            List.of(anvil.url()), Members.wallet(1), Members.wallet(2), Optional.of(AppId.of(1))));
    assertThat(init().err()).contains("chain_before_shanghai");
  }

  @Test
  void publishedKeyDeploysNothingOnAPublicChain() throws IOException {
    anvil = Anvil.start(Anvil.Options.DEFAULT.withChainId(8_453));

    assertThat(shell.run("registry", "deploy", "--rpc", anvil.url(), "--yes").err())
        .contains("is published", "registry new-key", "Nothing was sent");
    assertThat(file("cluster.env")).doesNotExist();
  }

  @Test
  void registryOnAPublicChainIsNotTransferredToAPublishedKey() throws IOException {
    anvil = Anvil.start(Anvil.Options.DEFAULT.withChainId(8_453));
    String key = Hash.sha3String("an owner whose key is not published");
    Files.writeString(file("owner.key"), key);
    new RpcClient(anvil.url())
        .call("anvil_setBalance", Credentials.create(key).getAddress(), "0xde0b6b3a7640000");
    shell.run("registry", "deploy", "--rpc", anvil.url(), "--yes").ok();

    assertThat(shell.run("registry", "transfer", DevChain.OWNER, "--yes").err())
        .contains("is published", "Nothing was sent");
  }

  private void deploy(URI chain) {
    registry("deploy", "--rpc", chain);
    registry("enroll", "first");
  }

  private Result rotate() {
    URI node = nodes.get(0).url();
    until(0, "rotate", "prepare", "--node", node);
    return shell
        .run(
            "rotate",
            "commit",
            "--node",
            node,
            "--generation=1",
            "--owner-key",
            file("owner.key"),
            "--yes")
        .ok();
  }

  private Result init() throws IOException {
    return shell
        .run("init", Files.createTempDirectory(directory, "init"), "--dev-ca", file("ca"))
        .ok();
  }

  /** Starts a member, waits until it serves, and returns the command that registered it. */
  private Object[] addNode(boolean onGeth) throws IOException, InterruptedException {
    Map<String, String> settings = new HashMap<>(SettingsFile.read(file("cluster.env")));
    settings.put("IN_ENCLAVE", "false");
    settings.put("KMS_BOOTSTRAP", "generate");
    settings.put("KMS_DATA_DIR", Files.createTempDirectory(directory, "data").toString());
    settings.put("KMS_OPERATORS", DevChain.OWNER.address());
    settings.put("KMS_ALLOW_PRIVATE_PEERS", "true");
    settings.put("KMS_NODE_TICK_SECONDS", "1");
    settings.put("KMS_GATE_LEASE_SECONDS", "30");
    settings.put("REGISTRY_CACHE_TTL_SECONDS", "2");
    settings.put("CHAIN_MAX_AGE_SECONDS", onGeth ? "120" : "0");
    settings.put("NONCE_RATE_LIMIT_PER_MINUTE", "100000");
    settings.put("PUBLIC_RATE_LIMIT_PER_MINUTE", "100000");
    // Each block may move the chain's time ahead by a second.
    settings.put("MAX_CLOCK_SKEW_MS", "3600000");
    TeeKeys keys = TeeKeys.generate(CryptoProviders.available());
    Wallet wallet = keys.walletKey().wallet();
    DevNode node =
        new DevNode(
            NodeSettings.load(settings).config(),
            keys,
            ListenAddress.LOOPBACK,
            0,
            file(wallet.address()),
            true);
    nodes.add(node);
    String key = Hex.encode(keys.envelopeKeys().publicKey().spki());
    Object[] register = {
      "register", "--as-node", "--wallet", wallet, "--tee-pubkey", key, "--url", node.url()
    };
    registry(register);
    if (onGeth) {
      registry("fund", wallet, "0.05");
    }
    node.open();
    return register;
  }

  /** Registers an instance, and returns its wallet. */
  private String addInstance(int app, String name) {
    shell.run("init-app", file(name)).ok();
    return registry("register", "--app", app, "--identity", file(name), "--json")
        .json()
        .at("/instances/0/wallet")
        .asString();
  }

  private Result registry(Object... words) {
    return shell
        .run(Stream.concat(Stream.of("registry"), Stream.of(with(words, "--yes"))).toArray())
        .ok();
  }

  private String asApp(int status, String instance, Object... words) {
    return until(status, with(words, "--app-keys=" + file(instance)));
  }

  /** Repeats a command until it exits with {@code status}, and returns its output. */
  private String until(int status, Object... words) {
    return await()
        .atMost(PATIENCE)
        .pollDelay(Duration.ZERO)
        .pollInterval(Duration.ofSeconds(1))
        .until(() -> shell.run(words), result -> result.status() == status)
        .out();
  }

  private static Object[] with(Object[] words, String last) {
    return Stream.concat(Stream.of(words), Stream.of(last)).toArray();
  }

  private Path file(String name) {
    return directory.resolve(name);
  }
}
