package io.novakms.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.cli.TestShell.Result;
import io.novakms.crypto.StrictJson;
import io.novakms.dev.DevCluster;
import io.novakms.dev.DevSetup;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SignatureException;
import java.util.Arrays;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.web3j.crypto.Keys;
import org.web3j.crypto.Sign;
import org.web3j.crypto.SignedRawTransaction;
import org.web3j.crypto.TransactionDecoder;
import org.web3j.utils.Numeric;
import tools.jackson.databind.JsonNode;

/** {@code kv}, {@code derive} and {@code sign}, in the environment that {@code dev} prints. */
class AppCommandsTest {
  private static DevCluster cluster;

  private final TestShell shell = new TestShell();
  @TempDir private Path directory;

  AppCommandsTest() {
    JsonNode environment = cluster.description().path("env");
    environment.properties().forEach(one -> shell.with(one.getKey(), one.getValue().asString()));
  }

  @BeforeAll
  static void start() {
    cluster = new DevSetup().start();
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @Test
  void emptyInputReplacesAValueOnlyOnRequest() {
    shell.piping("funded").run("kv", "put", "wallet").ok();

    assertThat(shell.piping("").run("kv", "put", "wallet").err()).contains("--allow-empty");
    assertThat(shell.run("kv", "get", "wallet").out()).isEqualTo("funded");

    shell.run("kv", "put", "wallet", "--allow-empty").ok();
    assertThat(shell.run("kv", "get", "wallet").ok().out()).isEmpty();
  }

  @Test
  void ciphertextOfASecretIsPrintedOnlyOnRequest() {
    String key = "nova-kms/secrets/guarded";
    String ciphertext = "NKE\2\0\0" + "z".repeat(60);
    shell.piping(ciphertext).run("kv", "put", key).ok();
    shell.piping(ciphertext).run("kv", "put", "row").ok();

    Result refused = shell.run("kv", "get", key);

    assertThat(refused.status()).isEqualTo(2);
    assertThat(refused.out()).isEmpty();
    assertThat(refused.err()).contains("run --policy", "--ciphertext");
    assertThat(shell.run("kv", "get", key, "--ciphertext").ok().out()).isEqualTo(ciphertext);
    assertThat(shell.run("kv", "get", "row").ok().out()).isEqualTo(ciphertext);
  }

  @Test
  void listsReservedKeysOnlyIfThePrefixOrTheOptionAsks() {
    String key = "nova-kms/secrets/listed";
    shell.piping("value").run("kv", "put", key).ok();

    assertThat(shell.run("kv", "list").ok().out()).doesNotContain(key);
    assertThat(shell.run("kv", "list", "--prefix", "nova").ok().out()).doesNotContain(key);
    assertThat(shell.run("kv", "list", "--prefix", "nova-kms/").ok().out()).contains(key);
    assertThat(shell.run("kv", "list", "--include-reserved").ok().out()).contains(key);
  }

  @Test
  void valueIsStoredListedReadExactlyAndDeleted() {
    String key = "odd/a b+c&d=../\u00e4";
    shell.piping("two\r\nlines\n").run("kv", "put", key).ok();
    shell.run("kv", "put", "other").ok();

    assertThat(shell.run("kv", "get", key).ok().out()).isEqualTo("two\r\nlines\n");
    assertThat(shell.run("kv", "list", "--prefix", "odd/").ok().out().lines()).containsExactly(key);
    shell.run("kv", "delete", key).ok();
    assertThat(shell.run("kv", "get", key).status()).isEqualTo(ExitCode.NOT_FOUND.number());
    assertThat(shell.run("kv", "delete", key).status()).isEqualTo(ExitCode.NOT_FOUND.number());
  }

  @Test
  void conditionalWriteThatLosesExitsWithOne() {
    JsonNode first = shell.piping("1").run("kv", "put", "lock", "--if-absent", "--json").json();

    assertThat(shell.piping("2").run("kv", "put", "lock", "--if-absent").status()).isEqualTo(1);
    shell
        .piping("3")
        .run("kv", "put", "lock", "--if-version", first.get("version").asString())
        .ok();
    assertThat(shell.run("kv", "get", "lock").out()).isEqualTo("3");
  }

  @Test
  void onlyTheHoldersVersionReleasesALock() {
    String former =
        shell.piping("1").run("kv", "put", "job", "--json").json().path("version").asString();
    String held = shell.run("kv", "put", "job", "--json").json().path("version").asString();

    assertError(shell.run("kv", "put", "job", "--if-absent", "--json"), 1, "conflict");
    assertError(shell.run("kv", "delete", "job", "--if-version", former, "--json"), 1, "conflict");
    assertError(shell.run("kv", "delete", "job", "--if-version", "", "--json"), 1, "bad_request");
    shell.run("kv", "delete", "job", "--if-version", held).ok();
    assertError(shell.run("kv", "get", "job", "--json"), 4, "not_found");
    assertError(shell.run("kv", "delete", "job", "--if-version", held, "--json"), 1, "conflict");
  }

  @Test
  void errorCodeTellsARefusedInstanceFromAWrongOption() {
    Path stranger = directory.resolve("stranger");
    shell.run("init-app", stranger).ok();

    assertError(
        shell.piping("1").run("kv", "put", "a", "--app-keys", stranger, "--json"),
        1,
        "unauthorized");
    assertError(shell.run("kv", "put", "a", "--ttl-ms=soon", "--json"), 2, "failed");
    assertThat(shell.run("kv", "get", "absent").err()).doesNotContain("{");
  }

  @Test
  void clusterCheckReportsTheRestIfTheProviderCannotTellAboutOwners() {
    Result result = shell.run("cluster", "check");

    assertThat(result.status()).isOne();
    assertThat(result.out()).contains("owner_not_checked", "few_members");
  }

  private static void assertError(Result result, int status, String code) {
    String last = result.err().lines().reduce((earlier, later) -> later).orElseThrow();
    assertThat(StrictJson.value(last).path("code").asString()).as(last).isEqualTo(code);
    assertThat(result.status()).isEqualTo(status);
    assertThat(result.out()).isEmpty();
  }

  @Test
  void keyForAttestedCallersSignsOnlyWithTheProofOfTheListedImage() throws IOException {
    String image = cluster.description().at("/apps/0/attested_measurement").asString();
    String signer = cluster.description().at("/apps/0/attested_signer").asString();
    TestShell noRuntime =
        new TestShell()
            .with("NOVA_KMS_SETTINGS", DevSetup.settingsFile(cluster))
            .with("NOVA_KMS_APP_KEYS", cluster.apps().get(0).files().directory());

    assertThat(signAttested(noRuntime, "measurements", image).err()).contains("--capsule URL");
    signAttested(shell, "measurements", image).ok();
    signAttested(shell, "signers", signer).ok();
    assertThat(signAttested(shell, "measurements", "0x" + "11".repeat(32)).err())
        .contains("does not allow this image");
  }

  private TestShell.Result signAttested(TestShell user, String set, String value)
      throws IOException {
    String policy = "{\"policy\": 1, \"callers\": {\"attested\": {\"%s\": [\"%s\"]}}}";
    Path file = Files.writeString(directory.resolve("policy.json"), policy.formatted(set, value));
    return user.run("sign", "agent", "--policy", file, "--message", "hello");
  }

  @Test
  void derivesTheSameKeyForTheSameName() {
    String key = shell.run("derive", "a:b", "--length", 16).ok().out();

    assertThat(key).matches("\\p{XDigit}{32}\\R");
    assertThat(shell.run("derive", "a", "--context", "b", "--length", 16).out()).isEqualTo(key);
    assertThat(shell.run("derive", "c", "--length", 16).ok().out()).isNotEqualTo(key);
  }

  @Test
  void web3jRecoversThePrintedAddressFromASignedMessage() throws SignatureException {
    JsonNode signed = shell.run("sign", "treasury", "--message", "@hello", "--json").json();

    byte[] rsv = Numeric.hexStringToByteArray(signed.get("signature").asString());
    Sign.SignatureData signature =
        new Sign.SignatureData(rsv[64], Arrays.copyOf(rsv, 32), Arrays.copyOfRange(rsv, 32, 64));
    byte[] message = "@hello".getBytes(StandardCharsets.UTF_8);
    assertThat("0x" + Keys.getAddress(Sign.signedPrefixedMessageToKey(message, signature)))
        .isEqualToIgnoringCase(signed.get("address").asString());
  }

  @Test
  void signsATransactionFromAFileThatWindowsSaved() throws IOException, SignatureException {
    String transaction =
        """
        {"chain_id": 1, "nonce": 7, "gas_limit": 21000, "max_fee_per_gas": 2, "value": 1,
         "max_priority_fee_per_gas": 1, "data": "0x",
         "to": "0x3535353535353535353535353535353535353535"}""";
    Path file = Files.writeString(directory.resolve("tx"), transaction, StandardCharsets.UTF_16);

    JsonNode signed = shell.run("sign", "treasury", "--transaction", file, "--json").json();

    SignedRawTransaction decoded =
        (SignedRawTransaction) TransactionDecoder.decode(signed.get("raw_transaction").asString());
    assertThat(decoded.getNonce()).isEqualTo(7);
    assertThat(decoded.getFrom()).isEqualToIgnoringCase(signed.get("address").asString());
  }

  @Test
  void signRefusesAPolicyThatIsNotInUtf8() throws IOException {
    String policy = "{\"policy\": 1, \"allow\": [{\"message\": {\"prefix\": \"caf\u00e9\"}}]}";
    Path file = Files.writeString(directory.resolve("p"), policy, StandardCharsets.ISO_8859_1);

    Result result = shell.run("sign", "k", "--message", "caf", "--policy", file);

    assertThat(result.err()).contains("is not valid UTF-8");
    assertThat(result.out()).isEmpty();
  }

  @Test
  void rawAndJsonExcludeEachOther() {
    assertThat(shell.run("sign", "k", "--message", "a", "--raw", "--json").err())
        .contains("Choose one");
  }

  @Test
  void signNeedsExactlyOnePayload() {
    assertThat(shell.run("sign", "k").status()).isEqualTo(2);
    assertThat(shell.run("sign", "k", "--message", "m", "--digest", "00").err())
        .contains("mutually exclusive");
  }

  @Test
  void unregisteredKeysAreRefusedAndDamagedOnesAreNotShown() throws IOException {
    shell.run("init-app", directory).ok();

    Result unregistered = shell.run("derive", "a", "--app-keys", directory);
    Files.writeString(directory.resolve("tee.key"), "secret words");
    Result damaged = shell.run("derive", "a", "--app-keys", directory);

    assertThat(unregistered.status()).isEqualTo(ExitCode.REFUSED.number());
    assertThat(damaged.err()).contains("tee.key must contain").doesNotContain("secret words");
  }

  @Test
  void registryListReadsTheBuiltInRegistry() {
    assertThat(shell.run("registry", "list", "--json").json().get("nodes"))
        .isEqualTo(cluster.description().get("nodes"));
  }

  @Test
  void devPrintsAShellScriptWithAWarningAndRemovesItsFilesWhenInputEnds() {
    Result result = new TestShell().run("dev", "--port", 0, "--exit-with-stdin").ok();

    assertThat(result.err().lines().findFirst().orElseThrow())
        .contains("keeps nothing", "--data", "NOT FOR PRODUCTION");
    assertThat(result.out().lines()).allMatch(line -> line.matches("# .*|export [A-Z_]+=\\S+"));
    String settings = result.out().replaceFirst("(?s).*NOVA_KMS_SETTINGS=(\\S+).*", "$1");
    assertThat(Path.of(settings).getParent()).isAbsolute().doesNotExist();
  }
}
