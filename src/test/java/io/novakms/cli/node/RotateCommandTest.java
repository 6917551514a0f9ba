package io.novakms.cli.node;

import static io.novakms.dev.ClusterOnAnvil.PATIENCE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.novakms.cli.TestShell;
import io.novakms.cli.TestShell.Result;
import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.StrictJson;
import io.novakms.dev.ClusterOnAnvil;
import io.novakms.dev.ClusterOnAnvil.Node;
import io.novakms.devnet.Anvil;
import io.novakms.devnet.AnvilExtension;
import io.novakms.devnet.DevChain;
import io.novakms.devnet.DevChain.NewInstance;
import io.novakms.model.SecretHash;
import io.novakms.model.Wallet;
import io.novakms.registry.InstanceStatus;
import io.novakms.secret.custody.CustodyFileReader;
import io.novakms.tee.TeeKeys;
import io.novakms.testing.AuditLines;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.web3j.abi.datatypes.generated.Bytes32;
import tools.jackson.databind.JsonNode;

/** {@code nova-kms rotate} against two real nodes with journals and custodians, on a real EVM. */
@Tag("ci")
@ExtendWith(AnvilExtension.class)
class RotateCommandTest {
  private static final CryptoProviders CRYPTO = CryptoProviders.available();

  private static DevChain chain;
  private static ClusterOnAnvil cluster;
  private static Node first;
  private static Node second;

  @TempDir private Path directory;
  private Path file;
  private int next;

  @BeforeAll
  static void start(Anvil anvil, @TempDir Path home) throws IOException {
    chain = DevChain.deploy(anvil.url());
    cluster = new ClusterOnAnvil(chain, home);
    first = cluster.add();
    second = cluster.add();
    String custodians =
        Stream.of("anna", "ben")
            .map(name -> name + "=" + TeeKeys.generate(CRYPTO).envelopeKeys().publicKey().hex())
            .collect(Collectors.joining(","));
    for (Node node : cluster.nodes()) {
      node.start(
          Map.of(
              "MASTER_SECRET_HEX",
              "5a".repeat(32),
              "KMS_CUSTODIANS",
              custodians,
              "KMS_POST_QUANTUM",
              "prefer",
              "KMS_CUSTODY_THRESHOLD",
              "2"));
    }
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @BeforeEach
  void awaitNodes() {
    cluster.nodes().forEach(node -> node.awaitGate("open"));
    file = directory.resolve("custody.json");
    next = first.status().at("/node/master_secret/generation").asInt() + 1;
  }

  @AfterEach
  void cleanUp() {
    mineAtOnce(true);
    fundNodes(DevChain.ONE_ETHER);
    await().atMost(PATIENCE).until(() -> rotate("abort").status() == 0);
  }

  @Test
  void rotationKeepsKeysAndValuesAndIsShownAndAuditedAtEveryMember() throws IOException {
    first.store("kept", "before");
    byte[] key = first.app().derive("key", "", 32);
    AuditLines audit = new AuditLines();
    try {
      String hash = prepare().path("hash").asString();
      assertThat(
              new CustodyFileReader(CRYPTO).read(Files.readAllBytes(file)).cluster().secretHash())
          .hasToString(hash);
      assertThat(status().json().findValuesAsString("hash")).filteredOn(hash::equals).hasSize(2);
      assertThat(cluster.shell().run("cluster", "status").out()).contains("rotation is prepared");
      assertThat(second.get("/prometheus")).contains("rotation_state{state=\"prepared\"} 1.0");

      Result commit = commit("--json");

      assertThat(commit.json().path("outcome").asString()).isEqualTo("rotated");
      assertThat(commit.err()).contains("native nodes can't join");
      assertThat(chain.masterSecretHash().orElseThrow()).hasToString(hash);
      assertThat(audit.events().stream().map(event -> event.path("event").asString()))
          .containsSubsequence(
              "rotation.held",
              "rotation.held",
              "admin.rotate_prepare_exposed",
              "rotation.prepared",
              "rotation.prepared",
              "admin.rotate_confirm",
              "rotation.committed",
              "rotation.committed");
    } finally {
      audit.close();
    }
    JsonNode status = status().json();
    assertThat(status.path("phase").asString()).isEqualTo("none");
    assertThat(status.findValuesAsString("journal_rewrite"))
        .containsExactly("complete", "complete");
    assertThat(second.get("/prometheus")).contains("nova_kms_secret_generation " + next + ".0");
    assertThat(second.app().derive("key", "", 32)).isEqualTo(key);
    assertThat(second.app().get("kept").orElseThrow().bytes()).asString(UTF_8).isEqualTo("before");

    long sent = ownerNonce("pending");
    assertThat(commit("--generation", next).ok().out()).contains("generation " + next + " is in");
    assertThat(commit().status()).isEqualTo(1);
    file = directory.resolve("next.json");
    prepare();
    assertThat(commit("--generation", next).out()).contains("leads to generation " + (next + 1));
    assertThat(ownerNonce("pending")).isEqualTo(sent);
  }

  @Test
  void prepareNamesEveryUnmetConditionAndKeepsAnExistingFile() throws IOException {
    Wallet outsider = Wallet.parse("0x" + "12".repeat(20));
    BigInteger instance = registerUnverified(outsider);
    fundNodes(BigInteger.ZERO);
    Files.writeString(file, "precious");

    Result result = rotate("prepare", "--custody-file", file);
    chain.setInstanceStatus(instance, InstanceStatus.STOPPED);

    assertThat(result.status()).isEqualTo(1);
    assertThat(result.out()).contains(outsider + " is not a member", "can pay", "already exists");
    assertThat(file).hasContent("precious");
    assertThat(status().json().path("phase").asString()).isEqualTo("none");
  }

  @Test
  void prepareFailsOnAnExposureAndNamesTheInstanceUnlessToldToGoOn() {
    second.app().derive("key", "", 32);

    Result refused = rotate("prepare", "--custody-file", file);

    assertThat(refused.status()).isEqualTo(1);
    assertThat(refused.out())
        .contains("custodian anna", "without a channel from " + cluster.appWallet())
        .contains("Nothing was changed", "--accept-exposure");
    assertThat(rotate("prepare", "--custody-file", file, "--dry-run").status()).isEqualTo(1);
    assertThat(status().json().path("phase").asString()).isEqualTo("none");
    assertThat(rotate("prepare", "--custody-file", file, "--accept-exposure").ok().err())
        .contains("Warning", "custodian anna");
  }

  @Test
  void rotationIsNotPreparedUntilTheCustodyFileIsSaved() {
    assertThat(rotate("prepare").out()).contains("--custody-file");

    Result unsaved =
        rotate(
            "prepare", "--custody-file", directory.resolve("x".repeat(300)), "--accept-exposure");

    assertThat(unsaved.err()).contains("cannot be written");
    assertThat(directory).isEmptyDirectory();
    assertThat(second.status().at("/node/master_secret/rotation/state").asString())
        .isEqualTo("held");
    assertThat(status().out()).contains("partly_prepared");
    assertThat(commit().out()).contains("Nothing was sent", "No rotation is prepared");
    assertThat(prepare().path("hash")).isEqualTo(prepare().path("hash"));
    assertThat(status().json().path("phase").asString()).isEqualTo("prepared");
  }

  @Test
  void commitSendsNothingIfTheRotationIsAbortedWhileTheOwnerIsAsked() {
    prepare();
    long sent = ownerNonce("pending");

    Result result = commitAfter(() -> rotate("abort").ok());

    assertThat(result.status()).isEqualTo(1);
    assertThat(result.err()).contains("Nothing was sent", "cancelled meanwhile");
    assertThat(ownerNonce("pending")).isEqualTo(sent);
    assertThat(status().json().findValuesAsString("state"))
        .containsSubsequence("cancelled", "cancelled");
  }

  @Test
  void commitSendsNothingIfAConditionIsNoLongerMet() {
    prepare();
    fundNodes(BigInteger.ZERO);
    long sent = ownerNonce("pending");

    assertThat(commit().out()).contains("Nothing was sent", "can pay");
    assertThat(ownerNonce("pending")).isEqualTo(sent);
  }

  @Test
  void commitSendsNothingIfAnotherResetIsMinedWhileTheOwnerIsAsked() {
    prepare();
    long sent = ownerNonce("pending");

    Result result = commitAfter(chain::resetMasterSecretHash);

    assertThat(result.err()).contains("Nothing was sent");
    assertThat(ownerNonce("pending")).isEqualTo(sent + 1);
    commit("--generation", next).ok();
  }

  @Test
  void printedTransactionCommitsAndIsNotRepeatedWhilePendingOrAfterIt(@TempDir Path files) {
    prepare();
    Path batch = files.resolve("batch.json");
    Result printed = rotate("commit", "--wait", 0, "--json", "--safe-batch", batch);
    assertThat(printed.status()).isEqualTo(3);
    JsonNode unsigned = StrictJson.value(printed.out()).at("/unsigned/0");
    assertThat(batch).content().contains(unsigned.path("data").asString());
    long sent = ownerNonce("pending");

    mineAtOnce(false);
    fundNodes(BigInteger.ZERO);
    chain
        .rpc()
        .call(
            "eth_sendTransaction",
            Map.of(
                "from", DevChain.OWNER.address(),
                "to", unsigned.path("to").asString(),
                "data", unsigned.path("data").asString()));
    assertThat(commit("--wait", 0).out()).contains("A transaction of the owner is pending");
    mineAtOnce(true);
    Result whileZero = commit("--wait", 0);
    assertThat(whileZero.status()).isEqualTo(3);
    assertThat(whileZero.err()).contains("already been reset");
    assertThat(status().out()).contains("committing");
    assertThat(rotate("abort").status()).isEqualTo(1);
    fundNodes(DevChain.ONE_ETHER);

    commit("--generation", next).ok();
    assertThat(ownerNonce("pending")).isEqualTo(sent + 1);
  }

  @Test
  void commitReportsThatTheOldHashLandedAndTheRotationStaysPrepared() {
    prepare();
    SecretHash old = chain.masterSecretHash().orElseThrow();
    Wallet faster = Wallet.parse("0x" + "34".repeat(20));
    mineAtOnce(false);

    CompletableFuture<Result> running =
        CompletableFuture.supplyAsync(this::commit, task -> new Thread(task).start());
    await().atMost(PATIENCE).until(() -> ownerNonce("pending") > ownerNonce("latest"));
    fundNodes(BigInteger.ZERO);
    mineAtOnce(true);
    BigInteger instance = registerUnverified(faster);
    chain.impersonate(faster);
    chain.kmsRegistry().send(faster, "setMasterSecretHash", new Bytes32(old.bytes()));
    chain.setInstanceStatus(instance, InstanceStatus.STOPPED);

    assertThat(running.join().status()).isEqualTo(1);
    assertThat(running.join().out()).contains("The old hash landed");
    await().atMost(PATIENCE).until(() -> status().out().contains("\"phase\":\"prepared\""));
  }

  @Test
  void commitRefusesAKeyThatIsNotTheOwners() throws IOException {
    Path key = Files.writeString(directory.resolve("other.key"), "11".repeat(32));

    Result result = rotate("commit", "--owner-key", key, "--yes");

    assertThat(result.status()).isEqualTo(2);
    assertThat(result.err()).contains("belongs to " + DevChain.OWNER);
  }

  private JsonNode prepare() {
    return rotate("prepare", "--custody-file", file, "--accept-exposure", "--json").json();
  }

  private Result commit(Object... options) {
    Stream<Object> owner = Stream.of("commit", "--owner-key", cluster.ownerKey(), "--yes");
    return rotate(Stream.concat(owner, Stream.of(options)).toArray());
  }

  private static Result commitAfter(Runnable meanwhile) {
    TestShell shell = cluster.shell().prompting(meanwhile, "yes");
    return shell.run("rotate", "commit", "--owner-key", cluster.ownerKey(), "--node", first.url());
  }

  private static Result status() {
    return cluster.shell().run("rotate", "status", "--json");
  }

  private static Result rotate(Object... words) {
    return cluster
        .shell()
        .run(
            Stream.of(Stream.of("rotate"), Stream.of(words), Stream.of("--node", first.url()))
                .flatMap(some -> some)
                .toArray());
  }

  private static BigInteger registerUnverified(Wallet wallet) {
    byte[] key = TeeKeys.generate(CRYPTO).envelopeKeys().publicKey().spki();
    return chain.registerInstance(
        chain.kmsAppId(),
        DevChain.FIRST_VERSION,
        new NewInstance(wallet, "http://127.0.0.1:1", key, false));
  }

  private static void fundNodes(BigInteger wei) {
    cluster.nodes().forEach(node -> chain.fund(node.wallet(), wei));
  }

  private static void mineAtOnce(boolean isOn) {
    chain.rpc().call("evm_setAutomine", isOn);
    chain.mine(1);
  }

  private static long ownerNonce(String block) {
    return Long.decode(
        chain.rpc().call("eth_getTransactionCount", DevChain.OWNER.address(), block).asString());
  }
}
