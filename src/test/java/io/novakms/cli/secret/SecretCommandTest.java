package io.novakms.cli.secret;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.cli.DevApps;
import io.novakms.cli.TestShell;
import io.novakms.cli.TestShell.Result;
import io.novakms.dev.DevCluster;
import io.novakms.dev.DevSetup;
import io.novakms.devnet.AppClient;
import io.novakms.model.AppId;
import io.novakms.policy.PolicyVectors;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** {@code nova-kms secret} against a real node. Each test has an app of its own. */
class SecretCommandTest {
  private static final AtomicInteger NEXT_APP = new AtomicInteger();
  private static DevCluster cluster;

  @TempDir private Path directory;
  private final int index = NEXT_APP.getAndIncrement();
  private final AppClient app = DevApps.app(cluster, index);

  @BeforeAll
  static void start() {
    cluster = new DevSetup().withApps(26).withGenerations(2).start();
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @Test
  void appReadsASecretThatWasTypedAtThePrompt() {
    Result result = run(owner().typing("sk-123"), "set", "openai.key").ok();

    assertThat(secret("openai.key")).contains("sk-123");
    assertThat(result.out() + result.err()).contains("openai.key").doesNotContain("sk-123");
    assertThat(result.err()).doesNotContain("--measurement");
  }

  @Test
  void lineBreakOfASingleLineIsDroppedUnlessTheValueIsExact() {
    run(owner().piping("\ufeffsk-123\r\n"), "set", "line").ok();
    run(owner().piping("sk-123\n"), "set", "exact", "--exact").ok();
    run(owner().piping("BEGIN\r\nEND\r\n"), "set", "pem").ok();

    assertThat(secret("line")).contains("sk-123");
    assertThat(secret("exact")).contains("sk-123\n");
    assertThat(secret("pem")).contains("BEGIN\r\nEND\r\n");
  }

  @Test
  void refusesAnEmptyValueAndAValueInAnArgument() {
    Result empty = run(owner().piping("\n"), "set", "key");
    Result argument = run(owner(), "set", "key", "sk-123");

    assertThat(empty.err()).contains("The value is empty");
    assertThat(argument.err()).contains("must not be an argument").doesNotContain("sk-123");
    assertThat(secret("key")).isEmpty();
  }

  @Test
  void conditionalSetKeepsTheExistingSecret() {
    String version =
        run(owner().piping("1"), "set", "key", "--json").json().path("version").asString();

    assertThat(run(owner().piping("2"), "set", "key", "--if-absent").status()).isEqualTo(1);
    assertThat(secret("key")).contains("1");
    run(owner().piping("3"), "set", "key", "--if-version", version).ok();
    assertThat(secret("key")).contains("3");
  }

  @Test
  void deletedSecretIsGoneAndASecondDeleteSaysSo() {
    run(owner().piping("1"), "set", "key").ok();

    run(owner(), "delete", "key").ok();

    assertThat(secret("key")).isEmpty();
    assertThat(run(owner(), "delete", "key").status()).isEqualTo(4);
  }

  @Test
  void importStoresEveryValueAndListShowsOnlyTheirNames() throws IOException {
    app.put("private", new byte[1], 0);
    Path file = Files.writeString(directory.resolve(".env"), "export B='x\r\ny'\r\nA=hunter2\r\n");

    run(owner(), "import", file).ok();

    assertThat(secret("B")).contains("x\ny");
    JsonNode list = run(owner(), "list", "--json").ok().json();
    assertThat(list.findValuesAsString("name")).containsExactly("A", "B");
    assertThat(run(owner(), "list").out()).contains("VERSION").doesNotContain("hunter2");
  }

  @Test
  void importFollowsTheAdviceForAFileOfAnotherFormat() throws IOException {
    String line = "A=c2VjcmV0\\=\\=";
    assertThat(run(owner().piping(line), "import", "-").err()).contains("--format properties");
    assertThat(app.keys()).isEmpty();

    run(owner().piping(line), "import", "-", "--format", "properties", "--strict").ok();
    run(owner(), "import", Files.writeString(directory.resolve("a.ini"), "B=1"), "--format", "env")
        .ok();

    assertThat(secret("A")).contains("c2VjcmV0==");
    assertThat(secret("B")).contains("1");
  }

  @Test
  void importReplacesSecretsOnlyOnRequest() {
    run(owner().piping("password=shop"), "import", "-").ok();
    String other = "user=mail\npassword=mail";

    Result refused = run(owner().piping(other), "import", "-");

    assertThat(refused.status()).isEqualTo(1);
    assertThat(refused.err()).contains("exist: password.", "--replace", "--prefix");
    assertThat(secret("user")).isEmpty();
    run(owner().piping(other), "import", "-", "--prefix", "smtp.").ok();
    assertThat(secret("smtp.password")).contains("mail");
    assertThat(secret("password")).contains("shop");
    assertThat(run(owner().piping(other), "import", "-", "--prefix", "a/").status()).isEqualTo(2);
    run(owner().piping(other), "import", "-", "--replace").ok();
    assertThat(secret("password")).contains("mail");
  }

  @Test
  void importKeepsASecretThatIsSetWhileItRuns() {
    String firstBatch =
        IntStream.range(0, 100).mapToObj(i -> "S" + i + "=1\n").collect(Collectors.joining());
    TestShell shell =
        owner()
            .piping(firstBatch + "B=imported\nC=1")
            .onProgress("Stored S99", () -> run(owner().piping("theirs"), "set", "B").ok());

    assertThat(run(shell, "import", "-").err()).contains("Stopped after 101 of 102");
    assertThat(secret("B")).contains("theirs");
  }

  @Test
  void importRefusesAnAmbiguousLineBreakAndSaysHowToMeanIt() {
    Result refused = run(owner().piping("A=1\nB=x\\ny"), "import", "-");

    assertThat(refused.status()).isEqualTo(2);
    assertThat(refused.err()).contains("Line 2", "double quotes", "--no-strict");
    assertThat(app.keys()).isEmpty();
    run(owner().piping("A=\"x\\ny\""), "import", "-").ok();
    run(owner().piping("B=x\\ny"), "import", "-", "--no-strict").ok();
    assertThat(secret("A")).contains("x\ny");
    assertThat(secret("B")).contains("x\\ny");
  }

  @Test
  void importOfAFileWithAMistakeStoresNothing() throws IOException {
    Path file = Files.writeString(directory.resolve(".env"), "A=1\nB=\"2\n");

    Result result = run(owner(), "import", file);

    assertThat(result.status()).isEqualTo(2);
    assertThat(result.err()).startsWith("Line 2: ");
    assertThat(app.keys()).isEmpty();
  }

  @Test
  void anotherWalletIsRefusedAndToldWhoMay() throws IOException {
    Path key = Files.writeString(directory.resolve("other.key"), "11".repeat(32));

    Result result = run(owner().piping("1"), "set", "key", "--key", key);

    assertThat(result.status()).isEqualTo(1);
    assertThat(result.err()).contains("not an admin", DevSetup.owner(cluster).wallet().address());
    assertThat(secret("key")).isEmpty();
  }

  @Test
  void appThatIsNotRegisteredIsRefused() {
    Result result = owner().piping("1").run("secret", "set", "key", "--app", 999);

    assertThat(result.status()).isEqualTo(1);
    assertThat(result.err()).contains("no active app with the id 999");
  }

  @Test
  void nothingIsSentToANodeThatDoesNotProveTheImage() {
    Result result = run(owner().piping("1"), "set", "key", "--measurement", "ab".repeat(144));

    assertThat(result.status()).isEqualTo(1);
    assertThat(result.err()).contains("No node proves an allowed image", "not in an enclave");
    assertThat(secret("key")).isEmpty();
  }

  @Test
  void measurementMayBeAFile() throws IOException {
    Path file = Files.writeString(directory.resolve("pcrs"), "ab".repeat(144) + "\n");

    Result result = run(owner().piping("1"), "set", "key", "--measurement", file);

    assertThat(result.err()).contains("No node proves an allowed image");
  }

  @Test
  void secretsUnderAPolicyAreStoredOnlyAsCiphertextsOfTheLatestGeneration() throws IOException {
    Path policy = policy("{\"attested\": {\"signers\": [\"0x" + "11".repeat(48) + "\"]}}");

    Result set = run(owner().piping("hunter2"), "set", "a", "--policy", policy, "--json");
    run(owner().piping("B=hunter2\n"), "import", "-", "--policy", policy).ok();

    assertThat(set.json().path("policy_hash").asString()).matches("0x\\p{XDigit}{64}");
    assertThat(set.err()).doesNotContain("callers.attested");
    assertThat(List.of(secret("a").orElseThrow(), secret("B").orElseThrow()))
        .allSatisfy(stored -> assertThat(stored).startsWith("NKE\2\1").doesNotContain("hunter2"));
  }

  @Test
  void policyThatTrustsTheRegistryGivesAWarningAndTakesTheLargestValue() throws IOException {
    TestShell shell = owner().piping("x".repeat(SetCommand.MAX_VALUE_BYTES));

    Result result = run(shell, "set", "a", "--policy", policy("{\"min_version\": 1}"));

    assertThat(result.ok().err()).contains("the registry's owner can still read the secret");
  }

  @Test
  void unsuitablePolicyStoresNothing() throws IOException {
    String rules = PolicyVectors.SPECIFIED.at("/policies/0/policy").toString();
    Map<Object, String> causes =
        Map.of(
            Files.writeString(directory.resolve("rules.json"), rules),
            "has only 'callers'",
            policy("{\"min_versoin\": 1}"),
            "policy.callers",
            directory.resolve("missing.json"),
            "missing.json",
            "-",
            "must name a file");

    causes.forEach(
        (file, cause) -> {
          Result result = run(owner().piping("1"), "set", "a", "--policy", file);
          assertThat(result.status()).isEqualTo(2);
          assertThat(result.err()).contains(cause);
        });
    assertThat(app.keys()).isEmpty();
  }

  @Test
  void importsAllOfAJsonObjectOrNothing() {
    assertThat(run(owner().piping("{\"A\": \"1\", \"B\": null}"), "import", "-").status())
        .isEqualTo(2);
    assertThat(app.keys()).isEmpty();

    run(owner().piping("{\"A\": \"${x}\\r\\n\", \"B\": 5432}"), "import", "-").ok();

    assertThat(secret("A")).contains("${x}\r\n");
    assertThat(secret("B")).contains("5432");
  }

  @Test
  void namedAdminsReplaceTheOwnerUntilTheListIsReset() {
    String first = "0x" + "12".repeat(20);
    String second = "0x" + "34".repeat(20);

    run(instance(index), "admins", first + ",", second, first).ok();

    assertThat(run(instance(index), "admins").ok().out().lines()).containsExactly(first, second);
    assertThat(run(owner(), "list").err()).contains("not an admin");
    assertThat(run(instance(index), "admins", "--reset").ok().out()).contains("named no admins");
    run(instance(index), "admins", "--reset").ok();
    run(owner(), "list").ok();
  }

  @Test
  void ownerListsTheAdminsWithoutAnInstancesKeysButCannotChangeThem() {
    String admin = "0x" + "12".repeat(20);
    assertThat(run(owner(), "admins").ok().out()).contains("named no admins");
    run(instance(index), "admins", admin).ok();

    assertThat(run(owner(), "admins", "--reset").err()).contains("--app-keys");
    assertThat(run(instance(index), "admins", "--reset", "--key=a").err()).contains("Only the app");
    assertThat(run(owner(), "admins").ok().out().lines()).containsExactly(admin);

    app.put("nova-kms/admins", "malformed".getBytes(UTF_8), 0);
    assertThat(run(owner(), "admins").ok().err()).contains("No wallet");
  }

  @Test
  void strangerCannotListTheAdmins() throws IOException {
    Path key = Files.writeString(directory.resolve("stranger.key"), "77".repeat(32));

    assertThat(run(instance(index), "admins", "--key", key).err()).contains("not an admin");
  }

  @Test
  void listShowsWhenEachSecretExpires() {
    run(owner().piping("a"), "set", "lasting").ok();
    JsonNode set = run(owner().piping("b"), "set", "token", "--ttl", 3600, "--json").ok().json();
    Instant end = Instant.ofEpochSecond(set.get("updated_at_ms").asLong() / 1000 + 3600);

    assertThat(run(owner(), "list").ok().out().lines())
        .map(line -> line.replaceFirst(" .* ", " "))
        .containsExactly("NAME EXPIRES", "lasting never", "token " + end);
  }

  @Test
  void adminsStayUnchangedAfterAnotherAppsKeysOrAnInvalidAddress() {
    String admin = "0x" + "12".repeat(20);
    app.put("nova-kms/admins", "malformed".getBytes(UTF_8), 0);

    assertThat(run(instance(index == 0 ? 1 : 0), "admins", admin).err())
        .contains("The keys belong to app");
    for (String wrong : new String[] {"0x12", "", "--reset"}) {
      assertThat(run(instance(index), "admins", admin, wrong).status()).as(wrong).isEqualTo(2);
    }
    assertThat(run(instance(index), "admins").err()).contains("not a JSON array", "No wallet");
  }

  @Test
  void secretsCanBeChangedAtOnceAfterAllNodesHaveRestarted() {
    DevSetup durable = new DevSetup().withData(directory);
    try (DevCluster before = durable.start()) {
      runFor(before.apps().get(0).id(), DevApps.ownerShell(before).piping("old"), "set", "replaced")
          .ok();
      runFor(before.apps().get(0).id(), DevApps.ownerShell(before).piping("old"), "set", "deleted")
          .ok();
    }

    try (DevCluster after = durable.start()) {
      runFor(after.apps().get(0).id(), DevApps.ownerShell(after).piping("new"), "set", "replaced")
          .ok();
      runFor(after.apps().get(0).id(), DevApps.ownerShell(after), "delete", "deleted").ok();

      AppClient reader = DevApps.app(after, 0);
      assertThat(secret(reader, "replaced")).contains("new");
      assertThat(secret(reader, "deleted")).isEmpty();
    }
  }

  private TestShell instance(int of) {
    return owner().with("NOVA_KMS_APP_KEYS", cluster.apps().get(of).files().directory());
  }

  private Path policy(String callers) throws IOException {
    String policy = "{\"policy\": 1, \"callers\": " + callers + "}";
    return Files.writeString(directory.resolve("policy.json"), policy);
  }

  private TestShell owner() {
    return DevApps.ownerShell(cluster);
  }

  private Result run(TestShell shell, Object... arguments) {
    return runFor(cluster.apps().get(index).id(), shell, arguments);
  }

  private static Result runFor(AppId id, TestShell shell, Object... arguments) {
    Stream<Object> app = Stream.of("--app", id);
    return shell.run(
        Stream.of(Stream.of("secret"), Stream.of(arguments), app).flatMap(s -> s).toArray());
  }

  private Optional<String> secret(String name) {
    return secret(app, name);
  }

  private static Optional<String> secret(AppClient reader, String name) {
    return reader.get("nova-kms/secrets/" + name).map(value -> new String(value.bytes(), UTF_8));
  }
}
