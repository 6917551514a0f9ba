package io.novakms.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.cli.TestShell.Result;
import io.novakms.registry.MemoryRegistry;
import io.novakms.registry.ScriptedProvider;
import io.novakms.testing.TestCustodians;
import io.novakms.tool.SettingsFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.dataformat.yaml.YAMLMapper;

/** What {@code init-kubernetes} writes. {@code KubernetesDocIT} runs a cluster from it. */
class InitKubernetesCommandTest {
  private static final String TOKEN = "0123456789abcdef".repeat(2);
  private static final String PODS_PROVIDER = "https://chain.invalid:8545/?key=" + TOKEN + "&x=2";

  @AutoClose
  private final ScriptedProvider provider = ScriptedProvider.answering(new MemoryRegistry());

  private final String custodians = TestCustodians.fiveHybridKeys();
  private final TestShell shell = new TestShell();
  @TempDir private Path directory;
  private Path kms;
  private Path list;

  @BeforeEach
  void describeACluster() throws IOException {
    kms = directory.resolve("kms");
    list = directory.resolve("custodians.txt");
    Files.writeString(
        list, "# Custodians\r\n" + custodians.replace(",", " \r\n\r\n"), StandardCharsets.UTF_16);
    shell
        .with("NODE_URL", provider.url())
        .with("NOVA_APP_REGISTRY_ADDRESS", "0x" + "11".repeat(20))
        .with("KMS_REGISTRY_ADDRESS", "0x" + "22".repeat(20))
        .with("KMS_APP_ID", 1);
  }

  @Test
  void secretsStayOutOfTheKustomizationAndAreNeverReplaced() throws IOException {
    shell.with("KMS_OWNER_PASSWORD", "the operator's password");

    JsonNode result = init("example.com:5000/kms/", "KMS_METRICS_TOKEN=" + TOKEN).ok().json();

    assertThat(result.get("findings").findValuesAsString("code")).containsExactly("few_providers");
    String text = Files.readString(kms.resolve("permanent/secrets.yaml"));
    List<JsonNode> secrets =
        new YAMLMapper().readerFor(JsonNode.class).<JsonNode>readValues(text).readAll();
    assertThat(secrets.get(0).at("/stringData/NODE_URL").asString()).isEqualTo(PODS_PROVIDER);
    assertThat(secrets.get(1).at("/stringData/key").asString())
        .contains(result.get("backup_operators").asString().substring(2));
    assertThat(text)
        .doesNotContain("the operator's password", result.get("operators").asString().substring(2));
    assertThat(SettingsFile.read(kms.resolve("settings.env")))
        .containsEntry("KMS_CUSTODIANS", custodians)
        .containsEntry("KMS_OPERATORS", result.get("operators").asString());
    assertThat(kms.resolve("kustomization.yaml"))
        .content()
        .contains("example.com:5000/kms/nova-kms-command", "port: 8545")
        .containsOnlyOnce("permanent")
        .contains("path: permanent/volume-claim.yaml");
    assertThat(kms.resolve("manifests/update.sh")).isExecutable();
    try (Stream<Path> files = Files.walk(kms)) {
      assertThat(files.filter(file -> Files.isRegularFile(file) && !file.endsWith("secrets.yaml")))
          .allSatisfy(file -> assertThat(file).content().doesNotContain(TOKEN, "PRIVATE KEY"));
    }
    assertThat(init("example.com", "KMS_CONSOLE=true").err()).contains("is not empty");
    assertThat(kms.resolve("permanent/secrets.yaml")).hasContent(text);
  }

  @ParameterizedTest
  @CsvSource({
    "KMS_CONSOLE=true, NO_PROXY, nova-kms.svc.cluster.local",
    "no_proxy=corp.example, no_proxy, 'corp.example,nova-kms.svc.cluster.local'",
    "NODE_DOMAIN=kms.example.com, NO_PROXY,"
  })
  void podsMayReachTheProxyAndReachServicesWithoutIt(String setting, String name, String direct) {
    init(
            "example.com",
            "HTTPS_PROXY=http://proxy.invalid:3128",
            "KMS_OPERATORS=0x" + "33".repeat(20),
            setting)
        .ok();

    assertThat(kms.resolve("kustomization.yaml")).content().contains("port: 3128");
    assertThat(SettingsFile.read(kms.resolve("settings.env")).get(name)).isEqualTo(direct);
  }

  @ParameterizedTest
  @CsvSource({
    "https://example.com, KMS_CONSOLE=true, --images must",
    "example.com/kms:1, KMS_CONSOLE=true, --images must",
    "example.com, KMS_CUSTODY_THRESHOLD=6, KMS_CUSTODY_THRESHOLD",
    "example.com, KMS_NODE_TICK_SECONDS=abc, KMS_NODE_TICK_SECONDS",
    "example.com, KMS_DATA_DIR=/tmp, set KMS_DATA_DIR",
    "example.com, NODE_URL=http://localhost:1, the pod itself",
    "example.com, HTTPS_PROXY=http://localhost:1, the pod itself",
    "example.com, KMS_CONSOLE=true, needs a password to encrypt the new key file"
  })
  void namesAMistakeAndWritesNothing(String images, String setting, String message) {
    Result result = init(images, setting);

    assertThat(result.status()).isEqualTo(2);
    assertThat(result.err()).contains(message);
    assertThat(kms).doesNotExist();
  }

  @Test
  void acceptsTheBackupJobsMaximumAgeWithoutAWarning() {
    Result result =
        init("example.com", "KMS_OPERATORS=0x" + "33".repeat(20), "KMS_BACKUP_MAX_AGE_DAYS=30");

    assertThat(result.ok().err()).doesNotContain("has no effect");
    assertThat(kms.resolve("settings.env")).content().contains("KMS_BACKUP_MAX_AGE_DAYS=30");
  }

  @Test
  void refusesACustodiansKeyFileWithoutQuotingIt() throws IOException {
    Files.writeString(list, "-----BEGIN ENCRYPTED PRIVATE KEY-----\n" + TOKEN);

    assertThat(init("example.com", "KMS_CONSOLE=true").err())
        .contains("custodian new-key")
        .doesNotContain(TOKEN);
  }

  private Result init(String images, String... settings) {
    Stream<Object> fixed =
        Stream.of(
            "init-kubernetes",
            kms,
            "--json",
            "--images=" + images,
            "--custodians=" + list,
            "--threshold=2",
            "--set=NODE_URL=" + PODS_PROVIDER);
    return shell.run(Stream.concat(fixed, Stream.of(settings).map("--set="::concat)).toArray());
  }
}
