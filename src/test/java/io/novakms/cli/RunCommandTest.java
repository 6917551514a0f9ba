package io.novakms.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.cli.TestShell.Result;
import io.novakms.dev.DevCluster;
import io.novakms.dev.DevSetup;
import io.novakms.model.Hex;
import io.novakms.model.SecretName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which values {@code nova-kms run} passes to a program, and when it starts none. */
@EnabledOnOs({OS.LINUX, OS.MAC})
class RunCommandTest {
  private static final String VALUE = "sk-confidential";

  @AutoClose private static final DevCluster CLUSTER = new DevSetup().withGenerations(2).start();

  private final TestShell shell = new TestShell();
  @TempDir private Path directory;

  RunCommandTest() {
    CLUSTER
        .description()
        .path("env")
        .forEachEntry((name, text) -> shell.with(name, text.asString()));
  }

  @BeforeAll
  static void setASecret() {
    set("PLAIN", VALUE);
  }

  @ParameterizedTest
  @CsvSource({"npm, npm.cmd", "gradlew, gradlew.bat"})
  void namesTheBatchFileOfAProgramThatIsMissing(String program, String file) throws IOException {
    Path batchFile = Files.createFile(directory.resolve(file));
    assertThat(batchFile.toFile().setExecutable(true)).isTrue();

    Result result =
        shell.run("run", "--secret", "PLAIN", "--", directory.resolve(program).toString());

    assertThat(result.status()).isEqualTo(127);
    assertThat(result.err()).contains("write " + batchFile);
  }

  @Test
  void passesOnlyTheNamedSecretsAndPrintsNothing() {
    set("openai.key", " a=$b 'c' ");
    set("EMPTY", "");
    set("UNNAMED", "x");

    Result result = run("--secret", "PLAIN, EMPTY", "--secret", "HOME=openai.key").ok();

    assertThat(seen())
        .content()
        .contains("PLAIN=" + VALUE + "\n", "EMPTY=\n", "HOME= a=$b 'c' \n")
        .doesNotContain("UNNAMED");
    assertThat(result.out() + result.err()).isEmpty();
  }

  @Test
  void namesEveryMissingSecret() {
    assertNotStarted(run("--secret", "A,PLAIN,B=b.key"), 4, "no secret named A or b.key");
  }

  @Test
  void waitsForASecretAndThenPassesTheCurrentValuesOfAll() {
    set("EARLY", "old");
    shell.onProgress(
        "no secret named LATE",
        () -> {
          set("EARLY", "new");
          set("LATE", "arrived");
        });

    run("--secret", "EARLY,LATE", "--wait").ok();

    assertThat(seen()).content().contains("EARLY=new", "LATE=arrived");
  }

  @Test
  void waitEndsAtItsLimit() {
    assertNotStarted(run("--secret", "NEVER", "--wait", 1), 4, "Gave up after 1 s");
  }

  @Tag("ci")
  @Test
  void valueAtAClosedNodeIsUnknownAndCanBeAwaited() {
    shell.run("node", "drain", "--node", CLUSTER.url()).ok();
    try {
      assertNotStarted(run("--secret", "PLAIN"), 3, "drained");
    } finally {
      shell.onProgress(
          "Waiting",
          () -> DevApps.ownerShell(CLUSTER).run("node", "resume", "--node", CLUSTER.url()));
      run("--secret", "PLAIN", "--wait").ok();
    }

    assertThat(seen()).content().contains(VALUE);
  }

  @Test
  void wrongPinEndsTheWaitAtOnce() {
    Result result = run("--secret", "PLAIN", "--cluster-key", "0x" + "11".repeat(20), "--wait");

    assertNotStarted(result, 1, "pinned cluster key");
    assertThat(result.err()).doesNotContain("Waiting");
  }

  @ParameterizedTest
  @CsvSource({"610062, zero byte", "636166e9, not valid UTF-8", "eda080, not valid UTF-8"})
  void refusesBytesThatWouldNotArriveUnchanged(String hex, String cause) {
    store("BINARY", Hex.decode(hex));

    assertNotStarted(run("--secret", "BINARY"), 2, cause);
  }

  @Test
  void passesTheLargestVariableAndRefusesOneMoreByte() {
    String largest = "x".repeat(131_069);
    set("L", largest);

    assertNotStarted(run("--secret", "LL=L"), 2, "more than 131068 bytes");
    run("--secret", "L").ok();
    assertThat(seen()).content().contains("L=" + largest + "\n");
  }

  @Test
  void secretWithAPolicyIsPassedOnlyAsPlaintext() throws IOException {
    Path readers = policy("measurements", ofApp("attested_measurement"));
    Path others = policy("signers", ofApp("attested_signer"));
    shell.piping(VALUE).run("secret", "set", "GUARDED", "--app", 2, "--policy", readers).ok();

    assertNotStarted(run("--secret", "GUARDED"), 2, "--policy FILE");
    assertNotStarted(run("--secret", "GUARDED", "--policy", others), 2, "not set with this policy");
    assertNotStarted(run("--secret", "PLAIN", "--policy", readers), 2, "not set with this policy");
    run("--secret", "GUARDED", "--policy", readers).ok();
    assertThat(seen()).content().contains("GUARDED=" + VALUE + "\n");
  }

  @Test
  void secretWithAPolicyIsNotReplacedWithoutOne() throws IOException {
    Path readers = policy("measurements", ofApp("attested_measurement"));
    shell.piping(VALUE).run("secret", "set", "KEPT", "--app", 2, "--policy", readers).ok();

    Result refused = shell.piping("new").run("secret", "set", "KEPT", "--app", 2);

    assertNotStarted(refused, 1, "set it with --policy, or delete it first");
    run("--secret", "GUARDED=KEPT", "--policy", readers).ok();
    assertThat(seen()).content().contains("GUARDED=" + VALUE + "\n");
  }

  @Test
  void instanceThatThePolicyExcludesIsRefused() throws IOException {
    Path readers = policy("measurements", "0x" + "11".repeat(32));
    shell.piping(VALUE).run("secret", "set", "FOREIGN", "--app", 2, "--policy", readers).ok();

    assertNotStarted(run("--secret", "FOREIGN", "--policy", readers), 1, "does not allow");
  }

  @ParameterizedTest
  @CsvSource({
    "--secret openai.key, write --secret API_KEY=openai.key",
    "--secret URL=postgres://" + VALUE + ", not a value",
    "--secret A=, not a value",
    "--secret A=PLAIN --secret A=other, two secrets for A",
    "--secret PLAIN OTHER, Put -- before the command",
    "--secret PLAIN --json, leave out --json",
    "--secret PLAIN --policy -, the program gets standard input",
    "--secret PLAIN --wait=-1, --wait must be from 0",
    "--wait, Missing required option"
  })
  void explainsAWrongCommandLine(String options, String cause) {
    assertNotStarted(run((Object[]) options.split(" ")), 2, cause);
  }

  private void assertNotStarted(Result result, int status, String cause) {
    assertThat(result.err()).contains(cause).doesNotContain(VALUE);
    assertThat(result.status()).isEqualTo(status);
    assertThat(seen()).doesNotExist();
  }

  private Result run(Object... options) {
    List<Object> words = new ArrayList<>(List.of("run"));
    words.addAll(List.of(options));
    String names = "^(PLAIN|EMPTY|HOME|UNNAMED|EARLY|LATE|L|GUARDED)=";
    words.addAll(List.of("--", "sh", "-c", "env | grep -E \"$1\" > \"$0\"", seen(), names));
    return shell.run(words.toArray());
  }

  private Path seen() {
    return directory.resolve("environment");
  }

  private Path policy(String set, String value) throws IOException {
    String policy = "{\"policy\": 1, \"callers\": {\"attested\": {\"%s\": [\"%s\"]}}}";
    return Files.writeString(directory.resolve(set + ".json"), policy.formatted(set, value));
  }

  private static String ofApp(String field) {
    return CLUSTER.description().at("/apps/0/" + field).asString();
  }

  private static void set(String name, String value) {
    store(name, value.getBytes(UTF_8));
  }

  private static void store(String name, byte[] value) {
    DevApps.app(CLUSTER, 0).put(new SecretName(name).key(), value, 0);
  }
}
