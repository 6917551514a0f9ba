package io.novakms.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.novakms.cli.TestShell;
import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.StrictJson;
import io.novakms.devnet.Anvil;
import io.novakms.devnet.AnvilExtension;
import io.novakms.devnet.CertificateAuthority;
import io.novakms.devnet.DevChain;
import io.novakms.devnet.FreePorts;
import io.novakms.devnet.RpcClient;
import io.novakms.registry.MemoryRegistry;
import io.novakms.registry.ScriptedProvider;
import io.novakms.tee.TeeKeys;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/** {@code nova-kms registry}, with a real chain and a node that answers. */
@ExtendWith(AnvilExtension.class)
@Tag("ci")
class RegistryWithNodeTest extends ServedNode {
  private static final String PASSWORD = "correct horse battery";
  private static final String OTHER = "0x5aAeb6053F3E94C9b9A09f33669435E7Ef1BeAed";

  @TempDir private static Path directory;

  private static RpcClient chain;

  private final String url = http.base().toString();
  private String password = PASSWORD;
  private String answer = "yes";
  private String deployed;

  /** Puts the contracts on the chain, by the way that an operator goes. */
  @BeforeAll
  static void deploy(Anvil anvil) throws IOException {
    chain = new RpcClient(anvil.url());
    // As an editor saves it, and anvil prints it.
    Path key = Files.writeString(directory.resolve("owner"), DevChain.OWNER_PRIVATE_KEY + "\n");
    String[] line = {
      "deploy", "--settings", settings(), "--rpc", chain.url().toString(), "--key", key.toString()
    };

    assertThat(printed(new TestShell().typing("yes"), 0, line))
        .contains("will       put KMSRegistry on the chain", "has the cluster's settings");
  }

  @BeforeEach
  void rememberTheChain() {
    deployed = chain.call("evm_snapshot").asString();
  }

  @AfterEach
  void restoreTheChain() {
    assertThat(chain.call("evm_revert", deployed).asBoolean()).isTrue();
  }

  @Test
  void clusterGoesFromNothingToARegisteredNode() throws IOException {
    assertThat(run(0, "enroll", "1.0.0")).contains("enrolled   app 1, version 1");

    String shown = run(0, "register", "--node", url);

    assertThat(shown)
        .contains("will       register " + node.tee.wallet() + " at " + url)
        .contains("instance   1 ACTIVE, version 1, " + node.tee.wallet() + " " + url);
    JsonNode members =
        new TestShell()
            .run("registry", "list", "--json", "--settings", settings())
            .json()
            .path("nodes");
    assertThat(members).hasSize(1);
    assertThat(members.get(0).path("wallet").asString()).isEqualTo(node.tee.wallet().address());
    assertThat(members.get(0).path("teePubkey").asString()).isEqualTo(node.tee.publicKey().hex());
    assertThat(run(2, "register", "--node", url)).contains("is instance 1 already: update");
  }

  @Test
  void nodeIsGivenAnotherUrlAndFundsAndIsRemoved() {
    run(0, "enroll", "1.0.0");
    run(0, "register", "--node", url);
    String wallet = node.tee.wallet().address();

    assertThat(run(0, "update", "--node", url + "/", "--url", "https://kms-1.example.com/"))
        .contains("from " + url + " to https://kms-1.example.com")
        .endsWith(wallet + " https://kms-1.example.com");
    assertThat(run(0, "fund", "all", "0.05"))
        .contains("send 0.05 ether to " + wallet)
        .endsWith(wallet + " 0.05 ether");
    assertThat(chain.call("eth_getBalance", wallet, "latest").asString())
        .isEqualTo("0xb1a2bc2ec50000");
    assertThat(run(0, "remove", wallet)).contains("instance   1 STOPPED");
    assertThat(show(0, "list")).contains("instance   1 STOPPED", "KMSRegistry ", "none yet");
    assertThat(run(2, "remove", wallet)).contains("has no ACTIVE instance");
  }

  @Test
  void appAndItsInstanceAreRegisteredByTheirKeys() {
    TeeKeys app = TeeKeys.generate(CryptoProviders.available());

    assertThat(run(0, "enroll", "shop", "--new-app")).contains("enrolled   app 2, version 1");
    String wallet = app.walletKey().wallet().address();
    String key = app.envelopeKeys().publicKey().hex();
    assertThat(run(0, "register", "--app=2", "--wallet", wallet, "--tee-pubkey", key))
        .contains("instance   1 ACTIVE, version 1, " + wallet);
  }

  @Test
  void transactionThatIsNotMinedAtOnceIsWaitedFor() {
    chain.call("evm_setIntervalMining", 1);
    try {
      assertThat(run(0, "enroll", "1.0.0")).contains("enrolled   app 1, version 1");
    } finally {
      chain.call("evm_setAutomine", true);
    }
  }

  @Test
  void nothingIsSentThatIsNotAgreedTo() {
    String block = chain.call("eth_blockNumber").asString();
    answer = "no";

    assertThat(run(2, "enroll", "1.0.0")).endsWith("not confirmed: nothing was sent");
    assertThat(chain.call("eth_blockNumber").asString()).isEqualTo(block);
  }

  @Test
  void withoutAKeyTheTransactionIsPrintedForAnotherWallet() {
    String text = printed(0, "enroll", "1.0.0", "--settings", settings());
    JsonNode unsigned = StrictJson.object(text.substring(text.indexOf('{')));

    assertThat(text).startsWith("The owner's key was not given, so nothing is sent.");
    String to = unsigned.path("to").asString();
    String data = unsigned.path("data").asString();
    Map<String, String> transaction =
        Map.of("from", DevChain.OWNER.address(), "to", to, "data", data);
    JsonNode hash = chain.call("eth_sendTransaction", transaction);
    await().until(() -> chain.call("eth_getTransactionReceipt", hash), JsonNode::isObject);
    assertThat(show(0, "list")).contains("app        1, version 1");
  }

  @Test
  void withoutAKeyEachPaymentIsPrintedAndNothingElse() {
    run(0, "enroll", "1.0.0");
    run(0, "register", "--node", url);
    TeeKeys second = TeeKeys.generate(CryptoProviders.available());
    String wallet = second.walletKey().wallet().address();
    String key = second.envelopeKeys().publicKey().hex();
    run(0, "register", "--as-node", "--wallet", wallet, "--tee-pubkey", key);

    String printed = printed(0, "fund", "all", "0.05", "--settings", settings());

    assertThat(printed.lines().filter(line -> line.startsWith("{")))
        .hasSize(2)
        .allMatch(line -> line.contains("\"value\":\"0xb1a2bc2ec50000\""));
    assertThat(printed.lines().filter(line -> !line.startsWith("{")))
        .allMatch(line -> line.startsWith("The owner's key was not given"));
  }

  @Test
  void newKeyOpensWithItsPasswordAloneAndIsNeverShown() throws IOException {
    Path file = directory.resolve("new.json");
    String wallet = printed(0, "new-key", file.toString());

    assertThat(wallet).matches("0x[0-9a-f]{40}");
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
        .isEqualTo("rw-------");
    assertThat(printed(2, "new-key", file.toString())).contains("already exists");
    run(0, "fund", wallet, "1 ether");
    assertThat(printed(2, "enroll", "2", "--settings", settings(), "--key", file.toString()))
        .contains("belongs to " + DevChain.OWNER, "is for " + wallet);
    password = "another password";
    assertThat(
            printed(2, "fund", wallet, "0.1", "--settings", settings(), "--key", file.toString()))
        .endsWith("the password is wrong, or the file is damaged");
  }

  @Test
  void whoeverAnswersWithoutHoldingTheWalletIsNotRegistered() throws IOException {
    run(0, "enroll", "1.0.0");
    node.members();

    assertThat(run(2, "register", "--node", url))
        .contains("registered already, but this registry has no active instance");
  }

  @Test
  void nodeMayHaveACertificateOfAnAuthorityOfItsOwn() throws IOException {
    Path ca = directory.resolve("ca.pem");
    CertificateAuthority authority = CertificateAuthority.create(ca);
    Instant end = Instant.now().plus(Duration.ofHours(1));
    try (ScriptedProvider front = ScriptedProvider.answering(new MemoryRegistry())) {
      front.reply(404, "{\"message\": \"came through\"}");
      String there = front.httpsUrl(authority.servingContext("localhost", end)).toString();

      assertThat(run(2, "register", "--node", there)).contains("TLS with it failed");
      assertThat(run(2, "register", "--node", there, "--ca", ca.toString()))
          .contains("it answered 404 came through");
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "remove 0x5aAeb6053F3E94C9b9A09f33669435E7Ef1BeAee | its checksum is wrong (EIP-55)",
        "remove 0x12 | Invalid value for positional parameter at index 0 (WALLET)",
        "fund 0x5aAeb6053F3E94C9b9A09f33669435E7Ef1BeAed 1,5 | amount of ether, such as 0.05",
        "fund 0x5aAeb6053F3E94C9b9A09f33669435E7Ef1BeAed 0 | amount of ether, such as 0.05",
        "fund 0x5aAeb6053F3E94C9b9A09f33669435E7Ef1BeAed 999999999 | can't pay for it",
        "enroll | Missing required parameter: 'NAME'",
        "enroll x --measurement 12 | --measurement is invalid",
        "register | --wallet is needed, or --node",
        "register --node kms-1.example.com | '--node': it does not begin with http://",
        "register --node http://127.0.0.1:DOWN | gave no answer",
        "register --node --url https://kms-1.example.com | Expected parameter for option '--node'",
        "remove 0x5aAeb6053F3E94C9b9A09f33669435E7Ef1BeAed 0x12 | Unmatched argument at index 3: '0x12'",
        "fund 0x5aAeb6053F3E94C9b9A09f33669435E7Ef1BeAed 20 gwei | Unmatched argument at index 4: 'gwei'",
        "enroll 1.0.0 --app 7 | AppNotFound: the registry has no app of this id",
        "update | Missing required option: '--node",
        "register --wallet 0x5aAeb6053F3E94C9b9A09f33669435E7Ef1BeAed | --tee-pubkey is needed",
        "transfer | ADDRESS is needed",
        "expel | 'expel'"
      })
  void badInputIsToldInWords(String line, String words) {
    String typed = line.replace("DOWN", Integer.toString(FreePorts.next()));
    assertThat(run(2, typed.split(" "))).contains(words);
  }

  @Test
  void unknownAppIsNotListed() {
    assertThat(show(2, "list", "--app", "7"))
        .contains("AppNotFound: the registry has no app of this id");
  }

  @Test
  void kmsRegistryIsPutBesideARegistryThatHasItsAppAndNoOther() throws IOException {
    String apps =
        Files.readAllLines(Path.of(settings())).stream()
            .filter(line -> line.startsWith("NOVA_APP_REGISTRY_ADDRESS="))
            .map(line -> line.substring(line.indexOf('=') + 1))
            .findFirst()
            .orElseThrow();
    String block = chain.call("eth_blockNumber").asString();

    assertThat(deployBeside(2, apps, "7")).contains("AppNotFound");
    assertThat(deployBeside(2, OTHER, "1")).contains("there is no such contract at");
    assertThat(chain.call("eth_blockNumber").asString()).isEqualTo(block);
    assertThat(deployBeside(0, apps, "1"))
        .contains("will       put KMSRegistry")
        .doesNotContain("put NovaAppRegistry");
  }

  @Test
  void nothingIsPaidForWhereTheSettingsCanNotBeWritten() {
    assertThat(deploy(2, "nowhere/cluster.env"))
        .contains("can't be written")
        .doesNotContain("will ");
  }

  @Test
  void fileThatIsNoKeyIsNotRepeated() throws IOException {
    for (String text : List.of("secret-words", "{\"crypto\": \"secret-words\"}", "12".repeat(31))) {
      Path file = Files.writeString(directory.resolve("no-key"), text);

      assertThat(printed(2, "fund", OTHER, "1", "--settings", settings(), "--key", file.toString()))
          .contains("must be an Ethereum key store")
          .doesNotContain("secret-words", "121212");
    }
  }

  private String deployBeside(int status, String registry, String app) {
    return deploy(status, "beside.env", "--app-registry=" + registry, "--app=" + app);
  }

  private String deploy(int status, String settings, String... more) {
    List<String> all = new ArrayList<>(List.of("deploy", "--rpc=" + chain.url()));
    all.add("--settings=" + directory.resolve(settings));
    all.add("--key=" + directory.resolve("owner"));
    all.addAll(List.of(more));
    return printed(status, all.toArray(String[]::new));
  }

  private static String settings() {
    return directory.resolve("cluster.env").toString();
  }

  private String run(int status, String... command) {
    List<String> all = new ArrayList<>(List.of(command));
    all.addAll(List.of("--settings", settings(), "--key", directory.resolve("owner").toString()));
    return printed(status, all.toArray(String[]::new));
  }

  /** Runs a command that takes no key. */
  private String show(int status, String... command) {
    return printed(new TestShell().with("NOVA_KMS_SETTINGS", settings()), status, command);
  }

  private String printed(int status, String... command) {
    return printed(
        new TestShell().with("KMS_OWNER_PASSWORD", password).typing(answer), status, command);
  }

  /** Returns both streams, with the result or the error last. */
  private static String printed(TestShell shell, int status, String... command) {
    TestShell.Result result =
        shell.run(Stream.concat(Stream.of("registry"), Stream.of(command)).toArray());
    String printed =
        (status == 0 ? result.err() + result.out() : result.out() + result.err()).strip();
    assertThat(result.status()).as(printed).isEqualTo(status);
    assertThat(printed).doesNotContain(DevChain.OWNER_PRIVATE_KEY.substring(2));
    return printed;
  }
}
