package io.novakms.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.cli.TestShell.Result;
import io.novakms.dev.DevCluster;
import io.novakms.dev.DevSetup;
import io.novakms.tool.SettingsFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** Calls as an app need a pin, which {@code app-env} and {@code dev} supply. */
class AppEnvCommandTest {
  private static final String PIN = "NOVA_KMS_CLIENT_CLUSTER_KEY";

  @AutoClose private static final DevCluster CLUSTER = new DevSetup().withGenerations(2).start();
  @AutoClose private static final DevCluster OTHER = new DevSetup().start();
  private static final Path KEYS = CLUSTER.apps().getFirst().files().directory();

  private final TestShell shell =
      DevApps.ownerShell(CLUSTER).with(PIN, "").with("NOVA_KMS_APP_KEYS", KEYS);

  @TempDir private Path directory;

  @Test
  void printsAllVariablesWithTheNewestClusterKey() throws IOException {
    JsonNode dev = CLUSTER.description();
    JsonNode newest = shell.run("key", "show", "k", "--app=2", "--generation=1", "--json").json();

    String printed = shell.run("app-env", KEYS, "--node", CLUSTER.url()).ok().out();

    assertThat(SettingsFile.read(Files.writeString(directory.resolve("app.env"), printed)))
        .containsExactlyInAnyOrderEntriesOf(
            Map.ofEntries(
                Map.entry("NOVA_KMS_CLIENT_VIA", "nodes"),
                Map.entry(PIN, newest.at("/proof/signer").asString()),
                Map.entry("NOVA_KMS_CLIENT_RPC_URL", dev.get("rpc_url").asString()),
                Map.entry("NOVA_KMS_CLIENT_REGISTRY", dev.get("app_registry").asString()),
                Map.entry("NOVA_KMS_CLIENT_KMS_APP_ID", "1"),
                Map.entry("NOVA_KMS_CLIENT_WALLET_KEY_FILE", KEYS + "/wallet.key"),
                Map.entry("NOVA_KMS_CLIENT_TEE_KEY_FILE", KEYS + "/tee.key")));
    assertThat(dev.get("cluster_key")).isEqualTo(newest.at("/proof/signer"));
  }

  @Test
  void nodeOfAnotherClusterIsRefused() {
    assertRefused(shell.run("app-env", "--node", OTHER.url()), "another master secret");
  }

  @Test
  void pinIsNotFetchedWithoutTls() {
    assertRefused(shell.run("app-env", "--node", "http://node.invalid"), "needs https");
  }

  @Test
  void directoryWithoutKeysIsRefused() {
    assertRefused(shell.run("app-env", directory, "--node", CLUSTER.url()), "wallet.key");
  }

  @ParameterizedTest
  @ValueSource(strings = {"derive disk", "kv get a", "sign k --message m"})
  void callAsAnAppNeedsAPin(String command) {
    assertRefused(shell.run((Object[]) command.split(" ")), PIN + " is not set");
  }

  @Test
  void noneCountsInTheEnvironmentAndAsAnOptionButNotInASettingsFile() throws IOException {
    Path file = settingsWith(PIN + "=none");

    assertRefused(shell.run("derive", "disk", "--settings", file), "not in a settings file");
    shell.run("derive", "disk", "--cluster-key", "none").ok();
    shell.with(PIN, " 'None'\r").run("derive", "disk").ok();
  }

  @Test
  void pinInASettingsFileAppliesDespiteNone() throws IOException {
    Path file = settingsWith(PIN + "=" + OTHER.description().get("cluster_key").asString());

    assertRefused(
        shell.with(PIN, "none").run("derive", "disk", "--settings", file), "no certificate");
  }

  @Test
  void developmentNodesEnvironmentPinsItsCluster() {
    String variable = "NOVA_KMS_DEV_CLUSTER_KEY";

    shell.with(variable, CLUSTER.description().get("env").get(variable).asString());
    shell.run("derive", "disk").ok();
    shell.with(variable, OTHER.description().get("env").get(variable).asString());
    assertRefused(shell.run("derive", "disk"), "no certificate");
  }

  @Test
  void locksAndRemovalsNeedNoPin() {
    shell.run("key", "min-generation", 0, "--app=2").ok();
    shell.run("secret", "admins", "--reset", "--app=2").ok();
  }

  private Path settingsWith(String line) throws IOException {
    return Files.writeString(
        directory.resolve("cluster.env"), Files.readString(DevSetup.settingsFile(CLUSTER)) + line);
  }

  private static void assertRefused(Result result, String message) {
    assertThat(result.status()).isNotZero();
    assertThat(result.out()).isEmpty();
    assertThat(result.err()).contains(message);
  }
}
