package io.novakms.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.crypto.CryptoProviders;
import io.novakms.dev.NodeSettings;
import io.novakms.model.AppId;
import io.novakms.model.Wallet;
import io.novakms.testing.ReleasedZip;
import io.novakms.tool.ClusterSettings;
import io.novakms.tool.OwnerKeyFile;
import io.novakms.tool.SettingsFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.dataformat.yaml.YAMLMapper;

/** Opens the files that {@code registry deploy} and {@code init-kubernetes} of 2.0.0 wrote. */
@Tag("ci")
class ReleasedOverlayTest {
  private static final Path MANIFESTS = Path.of("server-config", "kubernetes");

  @TempDir private Path directory;

  @BeforeEach
  void unpack() throws IOException {
    ReleasedZip.unpack("command-2.0.0.zip", directory);
  }

  @Test
  void clusterSettingsNameTheDeployedContracts() {
    ClusterSettings settings =
        ClusterSettings.of(
            Optional.of(directory.resolve("cluster.env")), Optional.empty(), Map.of());

    assertThat(settings.appRegistry())
        .isEqualTo(Wallet.parse("0x5fbdb2315678afecb367f032d93f642f64180aa3"));
    assertThat(settings.kmsRegistry())
        .isEqualTo(Wallet.parse("0xe7f1725e7734ce288f8367e1bb143e90bb3f0512"));
    assertThat(settings.app()).isEqualTo(AppId.of(1));
  }

  @Test
  void settingsAreValidWithThePresentDefaultsAndNameTheBackupJobsKey() throws IOException {
    List<JsonNode> secrets = objects("permanent/secrets.yaml");
    Map<String, String> settings =
        new HashMap<>(SettingsFile.read(MANIFESTS.resolve("overlays/production/settings.env")));
    settings.putAll(SettingsFile.read(directory.resolve("kubernetes/settings.env")));
    secrets
        .getFirst()
        .get("stringData")
        .forEachEntry((name, value) -> settings.put(name, value.asString()));
    settings.put("KMS_CA_FILE", directory.resolve("kubernetes/ca.pem").toString());
    settings.putAll(Map.of("IN_ENCLAVE", "false", "KMS_DATA_DIR", "data"));
    JsonNode job = secrets.get(1).get("stringData");
    Path key = Files.writeString(directory.resolve("backup.json"), job.get("key").asString());

    assertThat(NodeSettings.load(settings).config().auth().backupOperators())
        .containsExactly(
            new OwnerKeyFile(key, CryptoProviders.available())
                .read(job.get("password").asString()::toCharArray)
                .wallet());
  }

  @Test
  void presentManifestsHaveTheObjectsThatTheOverlayChangesAndUseItsSecrets() throws IOException {
    JsonNode overlay = objects("kustomization.yaml").getFirst();
    List<JsonNode> present =
        Stream.of(
                "base/network-policy.yaml",
                "base/stateful-set.yaml",
                "base/kustomization.yaml",
                "components/backup/volume-claim.yaml",
                "components/backup/cron-job.yaml",
                "overlays/production/kustomization.yaml",
                "overlays/production/stateful-set.yaml")
            .flatMap(file -> Overlay.objects(file).stream())
            .toList();

    assertThat(MANIFESTS.resolve(overlay.at("/resources/0").asString().replace("manifests/", "")))
        .isDirectory();
    assertThat(present.stream().map(one -> one.path("kind") + " " + one.at("/metadata/name")))
        .containsAll(
            overlay.findValues("target").stream()
                .map(target -> target.get("kind") + " " + target.get("name"))
                .toList());
    assertThat(present.toString()).contains(overlay.at("/configMapGenerator/0/name").toString());
    assertThat(objects("permanent/secrets.yaml"))
        .allMatch(secret -> present.toString().contains(secret.at("/metadata/name").toString()));
  }

  private List<JsonNode> objects(String file) throws IOException {
    String text = Files.readString(directory.resolve("kubernetes").resolve(file));
    return new YAMLMapper().readerFor(JsonNode.class).<JsonNode>readValues(text).readAll();
  }
}
