package io.novakms.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.StrictJson;
import io.novakms.dev.DevCluster;
import io.novakms.dev.DevOptions;
import io.novakms.dev.NodeSettings;
import io.novakms.tee.KeystoreFile;
import io.novakms.tee.TeeKeys;
import io.novakms.tool.SettingsFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.Map;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Opens the directories that {@code init} and {@code dev --data} of release 1.1.0 wrote. */
class ReleasedDirectoriesTest {
  @TempDir private Path directory;

  @Test
  void nodeDirectoryHasValidSettingsAndTheKeysThatWereRegistered()
      throws IOException, GeneralSecurityException {
    unpack("init-1.1.0.zip");
    Map<String, String> settings = SettingsFile.read(directory.resolve("node.env"));
    // The node runs in its directory, and this test does not.
    settings.compute("KMS_CA_FILE", (name, file) -> directory.resolve(file).toString());

    NodeSettings.load(settings);
    TeeKeys keys =
        new KeystoreFile(
                directory.resolve(settings.get("KMS_KEYSTORE_FILE")),
                settings.get("KMS_KEYSTORE_PASSWORD"),
                CryptoProviders.available())
            .loadOrCreate();

    JsonNode identity = StrictJson.value(Files.readString(directory.resolve("identity.json")));
    assertThat(identity.valueStream().map(JsonNode::asText))
        .contains(keys.walletKey().wallet().address(), keys.envelopeKeys().publicKey().hex());
    Map<String, String> tls = SettingsFile.read(directory.resolve("tls.properties"));
    char[] password = tls.get("javax.net.ssl.keyStorePassword").toCharArray();
    Path store = directory.resolve(tls.get("javax.net.ssl.keyStore"));
    assertThat(KeyStore.getInstance(store.toFile(), password).getKey("nova-kms", password))
        .isNotNull();
  }

  @Test
  void dataDirectoryKeepsItsValueAndTheKeysOfBothGenerations() throws IOException {
    unpack("dev-data-1.1.0.zip");

    try (DevCluster cluster = DevCluster.start(DevOptions.defaults().withData(directory))) {
      TestShell app =
          DevApps.ownerShell(cluster).with("NOVA_KMS_APP_KEYS", directory.resolve("app-2"));

      assertThat(app.run("kv", "get", "greeting").ok().out()).isEqualTo("kept by 1.1.0");
      assertThat(app.run("derive", "database").ok().out())
          .startsWith("244a762a44fa15e104658fa3e0e3646184d98d9b4e82e4b62347910523dd6c75");
      assertThat(app.run("derive", "database", "--generation", 1).ok().out())
          .startsWith("55146057d7866febc3cdd7a912062aa46c8ad6d2dc1dc26f074f95e9bf06b62d");
    }
  }

  private void unpack(String name) throws IOException {
    try (ZipInputStream zip =
        new ZipInputStream(getClass().getResourceAsStream("/released/directories/" + name))) {
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        Path file = directory.resolve(entry.getName());
        Files.createDirectories(file.getParent());
        Files.copy(zip, file);
      }
    }
  }
}
