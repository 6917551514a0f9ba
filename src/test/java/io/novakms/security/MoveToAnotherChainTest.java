package io.novakms.security;

import static io.novakms.security.Platform.NITRO;
import static io.novakms.security.Platform.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.novakms.cli.TestShell.Result;
import io.novakms.crypto.CryptoProviders;
import io.novakms.dev.AppKeyFiles;
import io.novakms.dev.capsule.EnclaveImage;
import io.novakms.devnet.Anvil;
import io.novakms.devnet.DevChain;
import io.novakms.model.AppId;
import io.novakms.registry.AppStatus;
import io.novakms.security.Platform.Node;
import io.novakms.tee.TeeKeys;
import io.novakms.testing.Payments;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/**
 * The manual's move of a rotated cluster to a shorter chain with another id and other contracts.
 */
@Tag("ci")
class MoveToAnotherChainTest {
  private static final Payments PAYMENTS = new Payments("agent", 10, 86_400);
  private static final EnclaveImage MOVED = EnclaveImage.named("with the new addresses");

  @AutoClose private final Anvil oldChain = Anvil.start();
  @AutoClose private final Anvil newChain = Anvil.start(Anvil.Options.DEFAULT.withChainId(4_242));
  @TempDir private Path directory;
  private Platform former;
  private Platform target;
  private Path keys;
  private String hash;
  private List<String> derived;

  @BeforeEach
  void deployOnBothChains() throws IOException {
    former = new Platform(oldChain.url(), Files.createDirectory(directory.resolve("old")));
    former.chain.mine(200);
    // The same deployer would otherwise get the same addresses.
    DevChain.deploy(newChain.url());
    target = new Platform(newChain.url(), Files.createDirectory(directory.resolve("new")));
    keys = instance(former, former.app);
    instance(target, target.app, keys);
    Files.writeString(directory.resolve("policy"), PAYMENTS.policy().toString());
  }

  @AfterEach
  void stop() throws Exception {
    former.stop();
    target.stop();
  }

  @Test
  void serversKeepKeysValuesAndBudgetsOfEveryAppThatKeepsItsId() throws Exception {
    Map<String, String> settings = settings();
    List<Path> homes = List.of(directory.resolve("a"), directory.resolve("b"));
    Node first = former.server(homes.get(0), settings).serving();
    former.server(homes.get(1), settings).serving();
    former.chain.registerApp("left out", Optional.empty(), Optional.empty());
    AppId retired = former.chain.registerApp("retired", Optional.empty(), Optional.empty());
    Path retiredKeys = instance(former, retired);
    String retiredKey = until(former, "derive", "database", "--app-keys", retiredKeys);
    useAndRotate(first);
    former.stop();

    former.chain.setAppStatus(retired, AppStatus.REVOKED);
    JsonNode export = run(former, "registry", "apps", "--json").json();
    AppId gap = AppId.of(export.withArrayProperty("apps").remove(2).get("id").asInt());
    target.shell().piping(export.toString()).run("registry", "import", "-", "--yes").ok();
    settings.put("KMS_SECRET_ORIGIN", hash);
    for (Path home : homes) {
      target.server(home, settings);
    }

    assertEverythingIsKept();
    target.chain.enrollVersion(gap, "stranger");
    for (AppId revoked : List.of(gap, retired)) {
      Path stranger = instance(target, revoked);
      assertThat(run(target, "derive", "database", "--app-keys", stranger).status()).isOne();
    }
    target.chain.setAppStatus(retired, AppStatus.ACTIVE);
    assertThat(until(target, "derive", "database", "--app-keys", instance(target, retired)))
        .isEqualTo(retiredKey);
  }

  @Test
  @Tag("long")
  void serverGetsTheTimingOfAFastChainAndPassesItsChecks() throws Exception {
    Map<String, String> settings = settings();
    Path home = directory.resolve("a");
    useAndRotate(former.server(home, settings).serving());
    former.stop();

    try (Anvil base =
        Anvil.start(Anvil.Options.DEFAULT.withChainId(84_532).withArguments("--block-time=0.2"))) {
      target = new Platform(base.url(), Files.createDirectory(directory.resolve("base")));
      instance(target, target.app, keys);
      await().atMost(PATIENCE).until(() -> timing().get("CHAIN_CONFIRMATIONS").matches("[56]\\d"));
      settings.putAll(timing());
      settings.put("KMS_SECRET_ORIGIN", hash);
      target.server(home, settings);

      assertEverythingIsKept();
      assertThat(run(target, "cluster", "check").out())
          .contains("Checked 1 of 1")
          .doesNotContain("_confirmations", "_max_block_age");
    }
  }

  private Map<String, String> timing() {
    return run(target, "cluster", "timing")
        .ok()
        .out()
        .lines()
        .map(line -> line.split("="))
        .collect(Collectors.toMap(parts -> parts[0], parts -> parts[1]));
  }

  @Test
  void enclavesGetTheSecretFromCustodiansWhoNameTheNewImage() throws Exception {
    Path password = Files.writeString(directory.resolve("password"), "correct horse battery");
    List<String> custodians = new ArrayList<>();
    for (String name : List.of("anna", "ben")) {
      Path key = directory.resolve(name);
      custodians.add(
          run(former, "custodian", "new-key", name, key, "--password-file", password)
              .ok()
              .out()
              .strip());
    }
    Map<String, String> settings = settings();
    settings.put("KMS_CUSTODIANS", String.join(",", custodians));
    settings.put("KMS_CUSTODY_THRESHOLD", "2");
    settings.put("KMS_PEER_ATTESTATION", "require");
    settings.put("KMS_DATA_DIR", Files.createDirectory(directory.resolve("data")).toString());
    Path file = directory.resolve("custody.json");
    useAndRotate(
        former.node(EnclaveImage.named("former"), settings).serving(), "--custody-file", file);
    former.stop();

    settings.put("KMS_SECRET_ORIGIN", hash);
    Node node = target.node(MOVED, settings);
    until(target, "node", "use-secret", hash, "--node", node.address().url());
    assertThat(node.opensUnless("secret_lost")).isFalse();
    Path moved = directory.resolve("new.env");
    Files.write(moved, target.clusterSettings().entrySet().stream().map(Object::toString).toList());
    for (String name : List.of("anna", "ben")) {
      Object[] give = {
        "custodian",
        "give",
        file,
        "--key",
        directory.resolve(name),
        "--password-file",
        password,
        "--node",
        node.address().url(),
        "--rpc",
        newChain.url(),
        "--ca",
        target.tls.file(),
        "--root",
        NITRO.root(),
        "--yes",
        "--moved-to",
        moved
      };
      assertThat(run(target, give).err()).contains("--moved-to requires --measurement");
      run(target, with(give, "--measurement", MOVED.measurement())).ok();
    }

    assertEverythingIsKept();
  }

  private static Map<String, String> settings() {
    return new HashMap<>(
        Map.of(
            "KMS_BOOTSTRAP", "generate",
            "KMS_OPERATORS", DevChain.OWNER.address(),
            "NONCE_RATE_LIMIT_PER_MINUTE", "100000"));
  }

  private void useAndRotate(Node node, Object... options) throws IOException {
    URI url = node.address().url();
    until(former, with(new Object[] {"rotate", "prepare", "--node", url}, options));
    Path owner = former.directory.resolve("owner.key");
    run(former, "rotate", "commit", "--node", url, "--generation", 1, "--owner-key", owner, "--yes")
        .ok();
    hash = former.chain.masterSecretHash().orElseThrow().toString();
    until(former, "kv", "put", "kept", "--app-keys", keys);
    until(former, payment(0));
    derived = derivedKeys(former);
  }

  private void assertEverythingIsKept() throws IOException {
    assertThat(derivedKeys(target)).isEqualTo(derived);
    assertThat(target.chain.masterSecretHash().orElseThrow()).hasToString(hash);
    assertThat(until(target, "kv", "get", "kept", "--app-keys", keys)).isEqualTo("value");
    until(target, "kv", "put", "new", "--app-keys", keys);
    Object[] second = payment(1);
    Result refused =
        await().atMost(PATIENCE).until(() -> run(target, second), r -> r.status() != 3);
    assertThat(refused.status()).isOne();
    assertThat(refused.err()).contains("budget");
  }

  private List<String> derivedKeys(Platform at) {
    return Stream.of(0, 1)
        .map(number -> until(at, "derive", "database", "--generation", number, "--app-keys", keys))
        .toList();
  }

  /** Returns the command for a payment of which the budget allows only one. */
  private Object[] payment(int nonce) throws IOException {
    Path file = directory.resolve("payment");
    Files.writeString(file, PAYMENTS.pay(nonce, 7).get("transaction").toString());
    return new Object[] {
      "sign",
      "agent",
      "--policy",
      directory.resolve("policy"),
      "--transaction",
      file,
      "--app-keys",
      keys
    };
  }

  private Path instance(Platform at, AppId app) throws IOException {
    Path files = Files.createTempDirectory(directory, "app");
    new AppKeyFiles(files).create(TeeKeys.generate(CryptoProviders.available()));
    instance(at, app, files);
    return files;
  }

  private static void instance(Platform at, AppId app, Path files) {
    TeeKeys own = new AppKeyFiles(files).read(CryptoProviders.available());
    at.register(
        app,
        own.walletKey().wallet(),
        URI.create("https://app.invalid"),
        own.envelopeKeys().publicKey());
  }

  /** Repeats a command until it succeeds, and returns its output. */
  private static String until(Platform at, Object... words) {
    return await()
        .atMost(PATIENCE)
        .until(() -> run(at, words), result -> result.status() == 0)
        .out();
  }

  private static Result run(Platform at, Object... words) {
    return at.shell().piping("value").run(words);
  }

  private static Object[] with(Object[] words, Object... more) {
    return Stream.concat(Stream.of(words), Stream.of(more)).toArray();
  }
}
