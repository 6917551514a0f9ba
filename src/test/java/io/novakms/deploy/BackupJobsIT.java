package io.novakms.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.dev.ClusterOnAnvil;
import io.novakms.devnet.Anvil;
import io.novakms.devnet.AnvilExtension;
import io.novakms.devnet.DevChain;
import io.novakms.testing.BuiltWar;
import io.novakms.testing.TestCustodians;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.web3j.crypto.Credentials;
import org.web3j.crypto.WalletUtils;
import tools.jackson.databind.JsonNode;

/**
 * Runs the scripts of the shipped backup jobs against a node, with a wallet that has geth's
 * standard parameters. {@code -XX:MaxRAM} gives Java the figure that it reads from a container's
 * limit. {@code KubernetesDocIT} has the kernel enforce that limit.
 */
@Tag("long")
@ExtendWith(AnvilExtension.class)
class BackupJobsIT {
  private static final Path BIN = BuiltWar.path().toAbsolutePath().resolveSibling("bin");
  private static final String PASSWORD = "only for this test";

  @TempDir private static Path credentials;
  private static DevChain chain;
  private static ClusterOnAnvil cluster;
  @TempDir private Path backups;

  @BeforeAll
  static void startNode(Anvil anvil, @TempDir Path directory) throws Exception {
    chain = DevChain.deploy(anvil.url());
    cluster = new ClusterOnAnvil(chain, directory);
    Map<String, String> settings = new HashMap<>(new TestCustodians(3).asSettings());
    settings.put("MASTER_SECRET_HEX", "5a".repeat(32));
    cluster.add().start(settings).awaitGate("open").store("key", "value");
    String wallet =
        WalletUtils.generateWalletFile(
            PASSWORD,
            Credentials.create(DevChain.OWNER_PRIVATE_KEY).getEcKeyPair(),
            credentials.toFile(),
            true);
    Files.move(credentials.resolve(wallet), credentials.resolve("key"));
    Files.writeString(credentials.resolve("password"), PASSWORD);
  }

  @AfterAll
  static void stopNode() {
    cluster.close();
  }

  @Test
  void cronJobMakesABackupWithinItsMemory() throws Exception {
    JsonNode job =
        Overlay.objects("components/backup/cron-job.yaml").get(0).findPath("containers").get(0);
    String script =
        job.at("/command/2")
            .asString()
            .replace("https://$pod.$NODE_DOMAIN", "$KMS_BACKUP_NODES")
            .replace("/backups", "\"$STATE_DIRECTORY\"")
            .replace("/etc/nova-kms-backup", "\"$CREDENTIALS_DIRECTORY\"");

    assertBacksUpAndLimitsTheAge(
        script, job.at("/resources/limits/memory").asString().replace("i", ""));
  }

  @Test
  void systemdUnitHasNoMemoryLimitAndMakesABackupOnASmallMachine() throws Exception {
    assertThat(ServerConfig.read("systemd/nova-kms-backup.service")).doesNotContain("\nMemory");
    assertBacksUpAndLimitsTheAge(unitScript(), "512M");
  }

  @Test
  void jobWithTooLittleMemorySaysHowMuchItNeeds() throws Exception {
    Tool.Outcome outcome = run(unitScript(), "256M");

    assertThat(outcome.status()).isEqualTo(1);
    assertThat(outcome.printed())
        .contains("needs 256 MiB", "process 512 MiB", "-Xmx320m")
        .doesNotContain("OutOfMemoryError");
    assertThat(backups).isEmptyDirectory();
  }

  private void assertBacksUpAndLimitsTheAge(String script, String memory) throws Exception {
    assertBackedUp(run(script, memory));
    String name = backups.toFile().list((parent, file) -> file.endsWith(".backup"))[0];
    Path old =
        Files.move(backups.resolve(name), backups.resolve(name.replaceFirst("\\d{4}", "2020")));

    assertBackedUp(run("export KMS_BACKUP_MAX_AGE_DAYS=30\n" + script, memory));
    assertThat(old).doesNotExist();
  }

  private void assertBackedUp(Tool.Outcome outcome) {
    assertThat(outcome.status()).as(outcome.printed()).isZero();
    assertThat(backups)
        .isDirectoryContaining("glob:**.backup")
        .isDirectoryContaining("glob:**custody.json");
  }

  private static String unitScript() {
    return ServerConfig.read("systemd/nova-kms-backup.service")
        .replace("\\\n", " ")
        .replace("$$", "$")
        .replace("/opt/nova-kms/bin/", "")
        .replaceAll("(?m)^Environment=(?=KMS_)", "ExecStart=export ")
        .replaceAll("(?m)^(?!ExecStart=).*\n", "")
        .replace("ExecStart=", "");
  }

  private Tool.Outcome run(String script, String memory) throws Exception {
    ProcessBuilder job = new ProcessBuilder("sh", "-c", script);
    Map<String, String> variables = job.environment();
    variables.put("PATH", BIN + ":" + System.getenv("PATH"));
    variables.put("JAVA_HOME", System.getProperty("java.home"));
    variables.put("JAVA_TOOL_OPTIONS", "-XX:MaxRAM=" + memory);
    variables.put("XDG_CACHE_HOME", credentials.resolve("cache").toString());
    variables.put("NODE_URL", chain.rpc().url().toString());
    variables.put("NOVA_APP_REGISTRY_ADDRESS", chain.appRegistry().address().address());
    variables.put("KMS_REGISTRY_ADDRESS", chain.kmsRegistry().address().address());
    variables.put("KMS_APP_ID", chain.kmsAppId().toString());
    variables.put("KMS_BACKUP_NODES", cluster.nodes().get(0).url().toString());
    variables.put("STATE_DIRECTORY", backups.toString());
    variables.put("CREDENTIALS_DIRECTORY", credentials.toString());
    return Tool.run(job);
  }
}
