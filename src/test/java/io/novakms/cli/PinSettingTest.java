package io.novakms.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.cli.TestShell.Result;
import io.novakms.crypto.StrictJson;
import io.novakms.dev.DevCluster;
import io.novakms.dev.DevSetup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** An operator's settings file can add a pin, but can't remove or replace the user's. */
class PinSettingTest {
  private static final String PIN = "NOVA_KMS_CLIENT_CLUSTER_KEY";
  private static final String OTHER_KEY = "0x" + "ab".repeat(20);

  @AutoClose private static final DevCluster CLUSTER = new DevSetup().start();
  private static final JsonNode PROOF =
      DevApps.ownerShell(CLUSTER).run("key", "show", "k", "--app", 2, "--json").json();
  private static final String SIGNER = PROOF.at("/proof/signer").asString();

  @TempDir private Path directory;

  @ParameterizedTest
  @ValueSource(strings = {"", " ", "''", "\" \"", "\r"})
  void blankPinInTheFileLeavesTheExportedPinInForce(String blank) throws IOException {
    TestShell shell = withFile(PIN + "=" + blank).with(PIN, OTHER_KEY);

    assertThat(verify(shell).err()).contains("not by the pinned cluster key " + OTHER_KEY);
    assertThat(shell.run("derive", "disk").err()).contains("no certificate from the pinned");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "key verify - --app 2",
        "key show k --app 2",
        "derive disk",
        "secret list --app 2"
      })
  void differentPinsAreRefused(String command) throws IOException {
    TestShell shell = withFile(PIN + "=" + SIGNER).with(PIN, OTHER_KEY);

    Result result = shell.run((Object[]) command.split(" "));

    assertThat(result.status()).isEqualTo(ExitCode.FAILED.number());
    assertThat(result.out()).isEmpty();
    assertThat(result.err()).contains(OTHER_KEY + " in the environment", SIGNER, "cluster.env");
  }

  @Test
  void samePinInAnotherSpellingIsNoConflict() throws IOException {
    String upper = "0x" + SIGNER.substring(2).toUpperCase(Locale.ROOT);

    Result result = verify(withFile("export " + PIN + "='" + upper + "'").with(PIN, SIGNER));

    assertThat(result.ok().out()).contains("the pinned cluster key signed it");
  }

  @Test
  void optionDecidesBetweenDifferentPins() throws IOException {
    TestShell shell = withFile(PIN + "=" + OTHER_KEY).with(PIN, SIGNER);

    assertThat(shell.run("key", "verify", "-", "--app=2", "--cluster-key", SIGNER).ok().out())
        .contains("the pinned cluster key signed it");
  }

  @Test
  void fileCanAddAPinAndIsNamedAsItsSource() throws IOException {
    assertThat(verify(withFile(PIN + "=" + OTHER_KEY).with(PIN, "")).status()).isOne();
    assertThat(verify(withFile(PIN + "=" + SIGNER)).ok().out())
        .contains("cluster.env pins signed it")
        .doesNotContain("the pinned cluster key");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "NOVA_KMS_CLIENT_CLUSTERKEY",
        "NOVA_KMS_CLIENT_CLUSTER_KYE",
        "nova-kms.client.cluster-key",
        "NOVA_KMS_CLIENT_CLUSTER KEY",
        "NOVA_KMS_CLIENT_\ufeffCLUSTER_KEY"
      })
  void misspelledPinStopsALockUnlessThePinIsSet(String name) throws IOException {
    Result exported = lock(withFile(PIN + "=" + SIGNER).with(name, OTHER_KEY));
    Result saved = lock(withFile(name + "=" + OTHER_KEY));
    Result harmless = lock(withFile(name + "=" + OTHER_KEY).with(PIN, SIGNER));

    assertThat(exported.status()).isEqualTo(ExitCode.FAILED.number());
    assertThat(exported.err()).contains("in the environment is not a setting", "without a pin");
    assertThat(saved.status()).isEqualTo(ExitCode.FAILED.number());
    assertThat(saved.err()).contains("cluster.env is not a setting", "Rename it to " + PIN);
    assertThat(harmless.ok().err()).contains("is not a setting and is ignored");
  }

  @Test
  void pinAfterAByteOrderMarkIsReadFromAFileAndRefusedInTheEnvironment() throws IOException {
    Result saved = verify(withFile("\ufeff" + PIN + "=" + OTHER_KEY));
    Result exported = verify(withFile(PIN + "=" + SIGNER).with("\ufeff" + PIN, OTHER_KEY));

    assertThat(saved.status()).isOne();
    assertThat(saved.err()).contains(OTHER_KEY);
    assertThat(exported.status()).isEqualTo(ExitCode.FAILED.number());
    assertThat(exported.err()).contains("in the environment is not a setting", "it to " + PIN);
  }

  static Stream<Map.Entry<String, JsonNode>> misspelled() throws IOException {
    return names().get("refused").propertyStream();
  }

  @ParameterizedTest
  @MethodSource("misspelled")
  void nameThatResemblesASettingIsRefused(Map.Entry<String, JsonNode> name) throws IOException {
    TestShell shell = withFile("").with(PIN, SIGNER).with(name.getKey(), "hunter2");

    assertThat(List.of(shell.run("derive", "disk"), shell.run("key", "show", "k", "--app=2")))
        .allSatisfy(
            result -> {
              assertThat(result.status()).isEqualTo(ExitCode.FAILED.number());
              assertThat(result.err())
                  .contains("Rename it to " + name.getValue().asString() + ",")
                  .doesNotContain("hunter2");
            });
  }

  @Test
  void onlyOtherUnknownNamesCauseAWarning() throws IOException {
    TestShell shell = withFile("");
    // A blank file of a grant is an error of its own.
    names()
        .get("accepted")
        .valueStream()
        .map(JsonNode::asString)
        .filter(name -> !name.endsWith("_GRANT_FILE"))
        .forEach(name -> shell.with(name, ""));
    names().get("reported").forEach(name -> shell.with(name.asString(), "hunter2"));

    assertThat(shell.with(PIN, SIGNER).run("derive", "disk").ok().err().lines())
        .containsExactlyInAnyOrderElementsOf(
            names()
                .get("reported")
                .valueStream()
                .map(JsonNode::asString)
                .map("Warning: '%s' in the environment is not a setting and is ignored."::formatted)
                .toList());
  }

  @Test
  void misspelledSettingStopsNoLockOrRemoval() throws IOException {
    TestShell shell = withFile("NOVA_KMS_CLIENT_GENERATON=1");
    shell.run("secret", "admins", "--reset", "--app=2").ok();
    withFile("").piping("1").run("secret", "set", "old", "--app=2").ok();
    shell = withFile("NOVA_KMS_CLIENT_GENERATON=1");

    lock(shell).ok();
    shell.run("secret", "delete", "old", "--app=2").ok();
    assertThat(shell.run("derive", "disk").err()).contains("cluster.env is not a setting. Rename");
  }

  @Test
  void misspelledStrictTrustIsRefused() throws IOException {
    assertThat(verify(withFile("").with("KMS_TRSUT", "strict")).err())
        .contains("'KMS_TRSUT' in the environment is not a setting", "Rename it to KMS_TRUST");
    verify(withFile("").with("KMS_RUST", "1")).ok();
  }

  private TestShell withFile(String line) throws IOException {
    String settings = Files.readString(DevSetup.settingsFile(CLUSTER)) + line + "\n";
    return DevApps.ownerShell(CLUSTER)
        .with("NOVA_KMS_SETTINGS", Files.writeString(directory.resolve("cluster.env"), settings))
        .with("NOVA_KMS_APP_KEYS", CLUSTER.apps().get(0).files().directory())
        .piping(PROOF.toString());
  }

  private static JsonNode names() throws IOException {
    return StrictJson.value(
        Files.readString(Path.of("src/test/resources/vectors/setting-names.json")));
  }

  private static Result lock(TestShell shell) {
    return shell.run("key", "min-generation", 0, "--app=2");
  }

  private static Result verify(TestShell shell) {
    return shell.run("key", "verify", "-", "--app=2");
  }
}
