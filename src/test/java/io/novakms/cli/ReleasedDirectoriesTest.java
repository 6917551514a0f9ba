package io.novakms.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.cli.setup.IdentityFile;
import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.StrictJson;
import io.novakms.dev.AppKeyFiles;
import io.novakms.dev.DevCluster;
import io.novakms.dev.DevSetup;
import io.novakms.dev.NodeSettings;
import io.novakms.tee.KeystoreFile;
import io.novakms.tee.TeeKeys;
import io.novakms.testing.FrozenCluster;
import io.novakms.testing.ReleasedZip;
import io.novakms.tool.ClusterSettings;
import io.novakms.tool.OwnerKeyFile;
import io.novakms.tool.SettingsFile;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** Opens the files and directories that {@code nova-kms} of earlier releases wrote. */
class ReleasedDirectoriesTest {
  @TempDir private Path directory;

  @ParameterizedTest
  @ValueSource(strings = {"init-1.1.0.zip", "init-1.2.0.zip"})
  void nodeDirectoryHasValidSettingsAndTheKeysThatWereRegistered(String zip)
      throws IOException, GeneralSecurityException {
    unpack(zip);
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
    assertThat(identity.valueStream().map(JsonNode::asString))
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

    try (DevCluster cluster = new DevSetup().withData(directory).start()) {
      TestShell app =
          DevApps.ownerShell(cluster).with("NOVA_KMS_APP_KEYS", directory.resolve("app-2"));

      assertThat(app.run("kv", "get", "greeting").ok().out()).isEqualTo("kept by 1.1.0");
      assertThat(app.run("derive", "database").ok().out())
          .startsWith("244a762a44fa15e104658fa3e0e3646184d98d9b4e82e4b62347910523dd6c75");
      assertThat(app.run("derive", "database", "--generation", 1).ok().out())
          .startsWith("55146057d7866febc3cdd7a912062aa46c8ad6d2dc1dc26f074f95e9bf06b62d");
    }
  }

  @Test
  void dataDirectoryWithLedgersKeepsItsValueSecretAndStoredObject() throws Exception {
    unpack("dev-data-1.2.0.zip");

    try (DevCluster cluster = new DevSetup().withData(directory).start()) {
      TestShell app =
          DevApps.ownerShell(cluster).with("NOVA_KMS_APP_KEYS", directory.resolve("app-2"));
      HttpRequest object =
          HttpRequest.newBuilder(cluster.apps().get(0).capsuleUrl().resolve("/v1/s3/get"))
              .POST(BodyPublishers.ofString("{\"key\":\"notes/a.txt\"}"))
              .timeout(Duration.ofMinutes(1))
              .build();

      assertThat(app.run("kv", "get", "greeting").ok().out()).isEqualTo("kept by 1.2.0");
      assertThat(app.run("secret", "list", "--app", 2).ok().out()).contains("TOKEN");
      assertThat(HttpClient.newHttpClient().send(object, BodyHandlers.ofString()).body())
          .isEqualTo("{\"value\":\"c3RvcmVkIGJ5IDEuMi4w\",\"content_type\":\"text/plain\"}");
    }
  }

  @Test
  void dataDirectoryWithKeyRecordsServesItsAppAndKeepsItsLock() throws IOException {
    Path data = new FrozenCluster("2.0.0").unpack("dev", directory);

    try (DevCluster cluster = new DevSetup().withData(data).start()) {
      TestShell app = DevApps.ownerShell(cluster).with("NOVA_KMS_APP_KEYS", data.resolve("app-2"));

      assertThat(app.run("kv", "get", "greeting").ok().out()).isEqualTo("kept by 2.0.0");
      assertThat(app.run("derive", "database").ok().out())
          .startsWith("0c13cdb09ca41c841d9b4fb4e9ca9d05cbf04b61b63cbacacf8afb0af688ae88");
      assertThat(app.run("derive", "agent-7", "--json").err()).contains("key_disabled");
    }
  }

  @Test
  void keysOfAnOwnerAndOfAnAppOpen() throws IOException {
    unpack("command-1.2.0.zip");
    CryptoProviders crypto = CryptoProviders.available();

    OwnerKeyFile owner = new OwnerKeyFile(directory.resolve("owner.json"), crypto);
    TeeKeys app = new AppKeyFiles(directory.resolve("shop")).read(crypto);

    assertThat(owner.read("written by 1.2.0"::toCharArray).wallet().address())
        .isEqualTo("0xe4778f00fca87c8e5b04855c611b7011dea05876");
    assertThat(IdentityFile.read(directory.resolve("shop")))
        .isEqualTo(
            new IdentityFile(
                app.walletKey().wallet(), app.envelopeKeys().publicKey(), Optional.empty()));
  }

  @Test
  void developmentCaIssuesAnotherCertificate() throws IOException {
    unpack("command-1.2.0.zip");
    String authority = Files.readString(directory.resolve("ca/ca.pem"));
    TestShell shell =
        new TestShell()
            .with("NODE_URL", "https://127.0.0.1:1")
            .with("NOVA_APP_REGISTRY_ADDRESS", "0x" + "11".repeat(20))
            .with("KMS_REGISTRY_ADDRESS", "0x" + "22".repeat(20))
            .with("KMS_APP_ID", 1);

    shell
        .run(
            "init",
            directory.resolve("node"),
            "--dev-ca",
            directory.resolve("ca"),
            "--set=KMS_CUSTODIANS=none")
        .ok();

    assertThat(directory.resolve("node/ca.pem")).hasContent(authority);
  }

  @Test
  void publishedProofVerifies() throws IOException {
    unpack("command-1.2.0.zip");
    String signer = "0x2df9a66da86fe10719c6eb39a8cb957dcf9a6bb9";

    TestShell.Result result =
        new TestShell()
            .run(
                "key",
                "verify",
                directory.resolve("proof.json"),
                "--app=2",
                "--cluster-key",
                signer,
                "--min-generation",
                0);

    assertThat(result.ok().out())
        .containsIgnoringCase("0x61dd9fda96f1fc4ba0ace6f6a0a2c92de62dc831");
  }

  @Test
  void cachedNodesAreFoundForTheSameSettings() throws IOException {
    unpack("command-1.2.0.zip");
    ClusterSettings settings =
        ClusterSettings.of(
            Optional.empty(),
            Optional.of(URI.create("http://127.0.0.1:19011")),
            Map.of(
                "NOVA_APP_REGISTRY_ADDRESS", "0x5fbdb2315678afecb367f032d93f642f64180aa3",
                "KMS_APP_ID", "1"));
    Shell shell =
        new TestShell()
            .with("XDG_CACHE_HOME", directory.resolve("cache"))
            .shell(new ByteArrayOutputStream(), new ByteArrayOutputStream());

    Path cache = CacheDirectory.of(shell).orElseThrow().path();
    LastKnownNodes known =
        LastKnownNodes.read(cache.resolve(LastKnownNodes.fileFor(settings))).orElseThrow();

    assertThat(known.readAt()).isEqualTo("2026-12-28T04:18:33Z");
    assertThat(known.nodes())
        .extracting(node -> node.wallet().address())
        .containsExactly("0xb3ddf442027098ff656f0ba93b96859ecc6412a8");
  }

  private void unpack(String name) throws IOException {
    ReleasedZip.unpack(name, directory);
  }
}
