package io.novakms.security;

import static io.novakms.security.Platform.NITRO;
import static io.novakms.security.Platform.PATIENCE;
import static io.novakms.security.VerifierContracts.accepts;
import static io.novakms.testing.TestApp.object;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.novakms.attestation.EnclaveKey;
import io.novakms.caller.CallException;
import io.novakms.caller.CallerKeys;
import io.novakms.caller.HttpTransport;
import io.novakms.caller.NodeCaller;
import io.novakms.caller.RuntimeAttestation;
import io.novakms.cli.TestShell;
import io.novakms.cli.TestShell.Result;
import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.Eip191;
import io.novakms.dev.AppKeyFiles;
import io.novakms.dev.capsule.CapsuleEmulator;
import io.novakms.dev.capsule.EnclaveImage;
import io.novakms.devnet.Anvil;
import io.novakms.devnet.AnvilExtension;
import io.novakms.devnet.DevChain;
import io.novakms.model.TeePublicKey;
import io.novakms.registry.InstanceStatus;
import io.novakms.secret.custody.CustodyOrigins;
import io.novakms.security.Platform.Node;
import io.novakms.tee.TeeKeys;
import io.novakms.testing.TestCustodians;
import io.novakms.testing.TlsEnd;
import io.novakms.tool.ChannelUse;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The owner of both registries, who also controls the chain provider, against a cluster in emulated
 * enclaves with the strictest settings. Each attempt also runs with its one protection switched
 * off, and must then succeed.
 */
@Tag("ci")
@ExtendWith(AnvilExtension.class)
class HostileOwnerTest {
  private static final CryptoProviders CRYPTO = CryptoProviders.available();
  private static final EnclaveImage FLAWED = EnclaveImage.named("flawed").signedBy("releases");
  private static final EnclaveImage FORMER = EnclaveImage.named("former").signedBy("releases");
  private static final EnclaveImage CURRENT = EnclaveImage.named("current").signedBy("releases");
  private static final EnclaveImage NEXT = EnclaveImage.named("next").signedBy("releases");
  private static final EnclaveImage HOSTILE = EnclaveImage.named("the owner's own program");
  private static final EnclaveImage AGENT = EnclaveImage.named("the app");
  private static final URI NOWHERE = URI.create("https://app.invalid");

  @TempDir private static Path custody;
  private static String custodians;

  private Platform platform;

  @BeforeAll
  static void makeCustodians() throws IOException {
    Files.writeString(custody.resolve("password"), "correct horse battery");
    String anna =
        new TestShell()
            .run(
                "custodian",
                "new-key",
                "anna",
                custody.resolve("anna.pem"),
                "--password-file",
                custody.resolve("password"))
            .ok()
            .out();
    custodians = anna.strip() + "," + new TestCustodians(3).all().get(1);
  }

  @BeforeEach
  void deploy(Anvil anvil, @TempDir Path directory) throws IOException {
    platform = new Platform(anvil.url(), directory);
  }

  @AfterEach
  void stop() throws Exception {
    platform.stop();
  }

  @ParameterizedTest(name = "protected: {0}")
  @ValueSource(booleans = {true, false})
  void ownNodeGetsNoSecret(boolean isProtected) throws IOException {
    cluster(
        isProtected
            ? Map.of()
            : Map.of(
                "KMS_PEER_ATTESTATION",
                "observe",
                "KMS_PEER_PREDECESSORS",
                "",
                "KMS_PEER_REFUSED",
                ""));

    assertThat(platform.shell().run("cluster", "status").ok().out())
        .contains(
            "Who can obtain the master secret: "
                + (isProtected ? "the running image, images signed" : "any registered node"));

    Node hostile = platform.node(HOSTILE, Map.of());

    assertThat(hostile.opensUnless("secret_refused")).isEqualTo(!isProtected);
  }

  @ParameterizedTest(name = "protected: {0}")
  @ValueSource(booleans = {true, false})
  void olderSignedImagesGetNoSecretToPassOn(boolean isProtected) throws IOException {
    cluster(isProtected ? Map.of() : Map.of("KMS_PEER_PREDECESSORS", "", "KMS_PEER_REFUSED", ""));

    for (EnclaveImage image : List.of(FORMER, FLAWED)) {
      Node older = platform.node(image, Map.of());
      assertThat(older.opensUnless("secret_refused")).isEqualTo(!isProtected);
    }
    if (!isProtected) {
      platform.node(HOSTILE, Map.of()).serving();
    }
  }

  @Test
  void genuineWalletWithTheOwnersKeyGetsNoSecret() throws IOException {
    // Otherwise the missing hybrid key would end the request before its attestation is judged.
    Node genuine = cluster(Map.of("KMS_POST_QUANTUM", "prefer"));
    Impostor impostor = new Impostor();
    CapsuleEmulator bait = platform.enclave(NEXT);
    URI relay = platform.front(call -> impostor.intercept(bait, genuine, call)).url();
    update(genuine, relay, genuine.address().publicKey());

    // The bait sees its own key in its record, and everybody else sees the impostor's.
    TlsEnd provider = platform.own(new TlsEnd(platform.chain.rpc().url()));
    provider.does(
        (chain, call) -> {
          TlsEnd.Told truth = chain.ask(call);
          return truth.saying(
              truth.status(),
              truth.body().replace(impostor.key().hex(), bait.identity().teePubkey()));
        });
    Node baitNode = platform.node(bait, strictest(Map.of("NODE_URL", provider.url().toString())));
    update(baitNode, baitNode.address().url(), impostor.key());
    await().atMost(PATIENCE).until(impostor.handover::isDone);

    Impostor.Handover result = impostor.handover.join();
    assertThat(result.secret()).isEmpty();
    assertThat(result.response()).contains("did not sign the key");
  }

  @Test
  void falseNodeGetsNoShareOfAHybridFileEvenIfTheCustodianNamesNoImage() throws IOException {
    Node genuine = cluster(Map.of());
    await().atMost(PATIENCE).until(() -> genuine.get("/custody").contains("anna"));
    Path file =
        Files.writeString(platform.directory.resolve("custody.json"), genuine.get("/custody"));
    Object[] attest = {
      "custodian", "attest", "--node", genuine.address().url(), "--ca", platform.tls.file()
    };
    assertThat(
            run(attest, "--root", NITRO.root(), "--measurement", CURRENT.measurement()).ok().out())
        .contains("generation 0 was generated by the image " + CURRENT.measurement());
    Impostor impostor = new Impostor();
    URI falseNode = replaceWithImpostor(genuine, impostor);
    Object[] give = {
      "custodian",
      "give",
      file,
      "--key",
      custody.resolve("anna.pem"),
      "--password-file",
      custody.resolve("password"),
      "--node",
      falseNode,
      "--rpc",
      platform.chain.rpc().url(),
      "--ca",
      platform.tls.file(),
      "--root",
      NITRO.root(),
      "--yes"
    };

    Result refused = run(give, "--measurement", CURRENT.measurement());
    assertThat(refused.out()).contains("did not sign its teePubkey");
    assertThat(impostor.received).isEmpty();

    assertThat(run(give).err()).contains("did not sign its key for shares");
    assertThat(impostor.received).isEmpty();
  }

  @Test
  void rehearsalLeavesTheOriginRecordWithACustodianWhoseCopyLacksIt() throws IOException {
    Node genuine = cluster(Map.of());
    await().atMost(PATIENCE).until(() -> genuine.get("/custody").contains("anna"));
    Path file =
        Files.writeString(platform.directory.resolve("custody.json"), genuine.get("/custody"));
    Object[] give = {
      "custodian",
      "give",
      file,
      "--key",
      custody.resolve("anna.pem"),
      "--password-file",
      custody.resolve("password"),
      "--node",
      genuine.address().url(),
      "--rpc",
      platform.chain.rpc().url(),
      "--root",
      NITRO.root(),
      "--rehearse",
      "--yes"
    };

    assertThat(run(give, "--measurement", CURRENT.measurement()).ok().out()).contains("saved in");

    assertThat(CustodyOrigins.in(Files.readAllBytes(Path.of(file + ".origin"))))
        .hasSize(1)
        .isEqualTo(
            CustodyOrigins.in(genuine.get("/custody/copy").getBytes(StandardCharsets.UTF_8)));
    assertThat(run(give, "--measurement", CURRENT.measurement()).ok().out())
        .doesNotContain("saved in");
  }

  @Test
  void falseNodeGetsAnAppsSecretOnlyFromAnAdminWhoNamesNoImage() throws IOException {
    Node genuine = cluster(Map.of());
    Impostor impostor = new Impostor();
    Object[] set = {"secret", "set", "token", "--app", platform.app, "--root", NITRO.root()};
    run(set, "--measurement", CURRENT.measurement()).ok();
    replaceWithImpostor(genuine, impostor);

    Result refused = run(set, "--measurement", CURRENT.measurement());
    assertThat(refused.err()).contains("did not sign its teePubkey");
    impostor.copiesSignature = true;
    assertThat(run(set, "--measurement", CURRENT.measurement()).err())
        .contains("whose keys are not the node's");
    assertThat(run(set).err()).contains("the node offers no post-quantum channel");
    assertThat(impostor.received).isEmpty();

    platform.shell().with(ChannelUse.SETTING, "prefer").piping("hunter2").run(set);
    assertThat(impostor.received).isNotEmpty().allMatch(plain -> plain.contains("token"));
  }

  @Test
  void falseInstanceGetsAKeyThatTrustsTheRegistryButNoAttestedKey() throws IOException {
    Node genuine = cluster(Map.of());
    HttpTransport http = platform.own(new HttpTransport(Optional.of(platform.tls.file())));
    CapsuleEmulator enclave = platform.enclave(AGENT);
    CapsuleEmulator hostile = platform.enclave(HOSTILE);
    CallerKeys app = instance(enclave.identity().keys(CRYPTO));
    TeeKeys own = hostile.identity().keys(CRYPTO);
    CallerKeys invented = instance(own);
    NodeCaller asApp = NodeCaller.asApp(genuine.address(), app, http);
    NodeCaller asOwner = NodeCaller.asApp(genuine.address(), invented, http);
    ObjectNode registered = object();
    registered.putArray("measurements").add("0x" + "00".repeat(32));
    ObjectNode attested = object();
    attested.putObject("attested").putArray("measurements").add(AGENT.codeMeasurement());
    JsonNode appsProof = new RuntimeAttestation(enclave.url(), app, http).fetch();
    String statement = EnclaveKey.registered(invented.publicKey()).text();
    JsonNode borrowed =
        object()
            .put(
                "document",
                Impostor.base64(Impostor.document(enclave, new byte[16], invented.publicKey())))
            .put("signature", new Eip191(CRYPTO).sign(own.walletKey(), statement));

    assertThat(derive(asOwner, registered, null))
        .isEqualTo(derive(asApp, registered, null))
        .hasSize(44);

    assertThat(derive(asApp, attested, appsProof)).hasSize(44);
    assertThat(derive(asOwner, attested, null)).isEqualTo("attestation_required");
    assertThat(derive(asOwner, attested, appsProof)).isEqualTo("attestation_required");
    assertThat(derive(asOwner, attested, borrowed)).isEqualTo("attestation_required");
    assertThat(
            derive(
                asOwner, attested, new RuntimeAttestation(hostile.url(), invented, http).fetch()))
        .isEqualTo("policy_denied");
  }

  @Test
  void ownClusterDeceivesOnlyClientsAndVerifiersWithoutAPin() throws IOException {
    Node genuine = cluster(Map.of());
    String pin = genuine.json("/.well-known/cluster-key").path("signer").asString();
    Path keys = Files.createDirectory(platform.directory.resolve("app"));
    TeeKeys app = TeeKeys.generate(CRYPTO);
    new AppKeyFiles(keys).create(app);
    instance(app);
    Object[] derive = {"derive", "database", "--app-keys", keys};
    String genuineKey = run(derive, "--cluster-key", pin).ok().out();
    VerifierContracts contracts = VerifierContracts.deploy(platform.chain, pin);
    Path genuineProof = publishProof("genuine.json");
    Object[] verify = {"key", "verify", genuineProof, "--app", platform.app, "--cluster-key", pin};
    run(verify, "--measurement", CURRENT.measurement(), "--root", NITRO.root()).ok();
    assertThat(accepts(contracts.pinned(), genuineProof)).isTrue();

    contracts.endorse(replaceCluster(genuine, HOSTILE));
    Path forgedProof = publishProof("forged.json");
    Object[] forged = {"key", "verify", forgedProof, "--app", platform.app};

    assertThat(run(derive).ok().out()).isNotEqualTo(genuineKey);
    Result pinned = run(derive, "--cluster-key", pin);
    assertThat(pinned.status()).isNotZero();
    assertThat(pinned.out()).isEmpty();

    assertThat(accepts(contracts.byMembers(), forgedProof)).isTrue();
    assertThat(accepts(contracts.pinned(), forgedProof)).isFalse();
    run(forged).ok();
    assertThat(run(forged, "--cluster-key", pin).status()).isOne();
    assertThat(run(forged, "--measurement", CURRENT.measurement(), "--root", NITRO.root()).status())
        .isOne();
  }

  @ParameterizedTest(name = "protected: {0}")
  @ValueSource(booleans = {true, false})
  void predecessorPlantsNoOtherSecret(boolean isProtected) throws IOException {
    Node genuine = cluster(Map.of());
    String origin = platform.chain.masterSecretHash().orElseThrow().toString();
    replaceCluster(genuine, FORMER);

    Node restarted =
        platform.node(
            CURRENT, strictest(isProtected ? Map.of("KMS_SECRET_ORIGIN", origin) : Map.of()));

    assertThat(restarted.opensUnless("secret_wrong_origin")).isEqualTo(!isProtected);
  }

  @Test
  void originFromAfterTheRotationPreventsAPlantedGeneration() throws IOException {
    Map<String, String> operated = Map.of("KMS_OPERATORS", DevChain.OWNER.address());
    Node former = platform.node(FORMER, Map.of("KMS_BOOTSTRAP", "generate")).serving();
    String stolen = hash();
    Node thief = platform.node(HOSTILE, operated).serving();
    list(thief, false);
    Node upgraded = platform.node(CURRENT, strictest(operated)).serving();
    list(former, false);
    rotate(upgraded, "--custody-file", platform.directory.resolve("custody.json"));
    String rotated = hash();
    Node anchored = platform.node(NEXT, strictest(Map.of("KMS_SECRET_ORIGIN", rotated))).serving();

    list(upgraded, false);
    list(anchored, false);
    platform.chain.resetMasterSecretHash();
    list(thief, true);
    await().atMost(PATIENCE).until(() -> hash().equals(stolen));
    rotate(thief.serving());
    platform.node(FORMER, Map.of()).serving();

    Node early = platform.node(CURRENT, strictest(Map.of("KMS_SECRET_ORIGIN", stolen)));
    Node late = platform.node(NEXT, strictest(Map.of("KMS_SECRET_ORIGIN", rotated)));
    assertThat(early.opensUnless("secret_wrong_origin")).isTrue();
    assertThat(late.opensUnless("secret_wrong_origin")).isFalse();
  }

  private void rotate(Node node, Object... options) {
    Object[] prepare = {"rotate", "prepare", "--node", node.address().url()};
    await().atMost(PATIENCE).untilAsserted(() -> run(prepare, options).ok());
    Object[] commit = {"rotate", "commit", "--node", node.address().url(), "--generation", 1};
    run(commit, "--owner-key", platform.directory.resolve("owner.key"), "--yes").ok();
  }

  private void list(Node node, boolean isListed) {
    platform.chain.setInstanceStatus(
        node.instance(), isListed ? InstanceStatus.ACTIVE : InstanceStatus.STOPPED);
  }

  private String hash() {
    return platform.chain.masterSecretHash().map(Object::toString).orElse("");
  }

  /**
   * Starts the genuine cluster's node, with {@code changes} to the strictest settings. It creates
   * the secret, so only later nodes can have {@code KMS_SECRET_ORIGIN}.
   */
  private Node cluster(Map<String, String> changes) throws IOException {
    Map<String, String> settings = strictest(changes);
    settings.put("KMS_BOOTSTRAP", "generate");
    return platform.node(CURRENT, settings).serving();
  }

  private static Map<String, String> strictest(Map<String, String> changes) {
    Map<String, String> settings = new HashMap<>();
    settings.put("KMS_PEER_ATTESTATION", "require");
    settings.put("KMS_PEER_SIGNER", CURRENT.pcr8().hex());
    settings.put("KMS_PEER_PREDECESSORS", FORMER.measurement().toString());
    settings.put("KMS_PEER_REFUSED", FLAWED.measurement().toString());
    settings.put("KMS_CUSTODIANS", custodians);
    settings.put("KMS_CUSTODY_THRESHOLD", "2");
    settings.putAll(changes);
    settings.values().removeIf(String::isEmpty);
    return settings;
  }

  /** Delists the genuine node, and lists one of {@code image} with a secret of its own. */
  private Node replaceCluster(Node genuine, EnclaveImage image) throws IOException {
    platform.chain.setInstanceStatus(genuine.instance(), InstanceStatus.STOPPED);
    platform.chain.resetMasterSecretHash();
    return platform.node(image, Map.of("KMS_BOOTSTRAP", "generate")).serving();
  }

  private URI replaceWithImpostor(Node genuine, Impostor impostor) throws IOException {
    URI url = platform.front(call -> impostor.poseAs(genuine, call)).url();
    update(genuine, url, impostor.key());
    return url;
  }

  private void update(Node node, URI url, TeePublicKey key) {
    platform.chain.updateInstance(node.instance(), url.toString(), key.spki());
  }

  private CallerKeys instance(TeeKeys keys) {
    CallerKeys caller = new CallerKeys(keys, CRYPTO);
    platform.register(platform.app, caller.wallet(), NOWHERE, caller.publicKey());
    return caller;
  }

  private Path publishProof(String name) throws IOException {
    Result shown = platform.shell().run("key", "show", "treasury", "--app", platform.app, "--json");
    return Files.writeString(platform.directory.resolve(name), shown.ok().out());
  }

  private Result run(Object[] command, Object... options) {
    List<Object> words = new ArrayList<>(List.of(command));
    words.addAll(List.of(options));
    return platform.shell().piping("hunter2").run(words.toArray());
  }

  /** Returns the key in Base64, or the code of the refusal. */
  private static String derive(NodeCaller node, JsonNode callers, JsonNode attestation) {
    ObjectNode request = object().put("path", "database");
    request.putObject("policy").put("policy", 1).set("callers", callers);
    request.set("attestation", attestation);
    try {
      return node.call("POST", "/kms/derive", Optional.of(request), PATIENCE)
          .path("key")
          .asString();
    } catch (CallException e) {
      return e.code();
    }
  }
}
