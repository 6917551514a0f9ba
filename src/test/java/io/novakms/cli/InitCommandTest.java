package io.novakms.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.novakms.cli.TestShell.Result;
import io.novakms.config.Pem;
import io.novakms.crypto.CryptoProviders;
import io.novakms.model.Hex;
import io.novakms.registry.MemoryRegistry;
import io.novakms.registry.ScriptedProvider;
import io.novakms.tee.KeystoreFile;
import io.novakms.testing.EncryptionStrength;
import io.novakms.testing.ProviderOrder;
import io.novakms.testing.TestCustodians;
import io.novakms.tool.SettingsFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import tools.jackson.databind.JsonNode;

/** The directories that {@code nova-kms init} writes. {@code CommandIT} runs a node from one. */
class InitCommandTest {
  @AutoClose
  private final ScriptedProvider provider = ScriptedProvider.answering(new MemoryRegistry());

  private final String providers = provider.url().resolve("/?key=1&x=2") + ",https://127.0.0.1:2";
  private final TestShell shell = new TestShell();
  @TempDir private Path directory;
  private Path node;
  private Path ca;

  @BeforeEach
  void describeACluster() {
    node = directory.resolve("node");
    ca = directory.resolve("ca");
    shell
        .with("NODE_URL", providers)
        .with("NOVA_APP_REGISTRY_ADDRESS", "0x" + "11".repeat(20))
        .with("KMS_REGISTRY_ADDRESS", "0x" + "22".repeat(20))
        .with("KMS_APP_ID", 49);
  }

  @Test
  void eachDirectoryHasItsOwnPortsAndThePrintedKeysAndIsPrivate() throws IOException {
    Path second = directory.resolve("second");

    JsonNode nodes = shell.run("init", node, second, "--dev-ca", ca, "--json").json().get("nodes");

    Map<String, String> settings = SettingsFile.read(second.resolve("node.env"));
    assertThat(settings)
        .containsEntry("NODE_URL", providers)
        .containsEntry("CHAIN_MAX_AGE_SECONDS", "60")
        .containsEntry("HTTPS_PORT", "9442")
        .containsEntry("HEALTH_PORT", "8082");
    KeystoreFile keys =
        new KeystoreFile(
            second.resolve("keys.p12"),
            settings.get("KMS_KEYSTORE_PASSWORD"),
            CryptoProviders.available());
    assertThat(nodes.at("/1/url").asString()).isEqualTo("https://localhost:9442");
    assertThat(nodes.at("/1/wallet").asString())
        .isEqualTo(keys.loadOrCreate().walletKey().wallet().address())
        .isNotEqualTo(nodes.at("/0/wallet").asString());
    try (Stream<Path> files = Stream.concat(Files.walk(second), Files.walk(ca))) {
      for (Path file : files.toList()) {
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
            .as(file.toString())
            .endsWith("------");
      }
    }
  }

  @ParameterizedTest
  @CsvSource({"false, , ", "true, , 0", "false, 0, 0", "true, 30, 30"})
  void defaultMaximumAgeStaysUnlessTheChainMinesOnDemandOrTheUserChoosesOne(
      boolean minesOnDemand, String chosen, String written) {
    MemoryRegistry registry = new MemoryRegistry();
    registry.minesOnDemand = minesOnDemand;
    try (ScriptedProvider chain = ScriptedProvider.answering(registry)) {
      String setting = chosen == null ? "KMS_CONSOLE=true" : "CHAIN_MAX_AGE_SECONDS=" + chosen;

      shell.with("NODE_URL", chain.url()).run("init", node, "--dev-ca", ca, "--set", setting).ok();
    }

    assertThat(SettingsFile.read(node.resolve("node.env")).get("CHAIN_MAX_AGE_SECONDS"))
        .isEqualTo(written);
  }

  @Test
  void fiveHybridKeysFitIntoTheSettingsFile() {
    String keys = TestCustodians.fiveHybridKeys();

    TestShell.Result result =
        shell.run(
            "init",
            node,
            "--dev-ca",
            ca,
            "--set=KMS_CUSTODIANS=" + keys,
            "--set=KMS_CUSTODY_THRESHOLD=3");

    assertThat(result.ok().err()).doesNotContain("post_quantum", "custodian_keys", "no_custodians");
    assertThat(SettingsFile.read(node.resolve("node.env"))).containsEntry("KMS_CUSTODIANS", keys);
  }

  @Test
  void warnsAboutUnsafeSettingsAndSaysWhatTheKeyFilesGiveAway() {
    TestShell.Result result =
        shell.run("init", node, "--dev-ca", ca, "--set=KMS_DEV_IDENTITY=true", "--json");

    assertThat(result.json().path("findings").findValuesAsString("code"))
        .containsExactly("dev_identity", "no_custodians", "private_peers");
    assertThat(result.err()).contains("Warning (dev_identity)", "can fetch the master secret");
  }

  @Test
  void portsOfSetAreConsecutiveUnlessTheyTurnAListenerOff() {
    Path second = directory.resolve("second");

    shell
        .run("init", node, second, "--dev-ca", ca, "--set=JMX_PORT=7000", "--set=HTTP_PORT=0")
        .ok();

    assertThat(SettingsFile.read(node.resolve("node.env"))).containsEntry("JMX_PORT", "7000");
    assertThat(SettingsFile.read(second.resolve("node.env")))
        .containsEntry("JMX_PORT", "7001")
        .containsEntry("HTTP_PORT", "0");
  }

  /** Python 3.13 verifies with the same strict flag of OpenSSL. */
  @ParameterizedTest
  @CsvSource({"kms-1.example.com, -verify_hostname", "10.0.0.7, -verify_ip", "::1, -verify_ip"})
  void certificateOfAnExistingCaPassesStrictVerification(String host, String check)
      throws Exception {
    shell.run("init", directory.resolve("first"), "--dev-ca", ca).ok();
    shell.run("init", node, "--dev-ca", ca, "--host", host).ok();
    byte[] certificate = chainOf(node)[0].getEncoded();
    Files.writeString(directory.resolve("node.pem"), new Pem("CERTIFICATE", certificate).text());

    String verify = "verify -x509_strict -purpose sslserver -CAfile first/ca.pem ";
    assertThat(openssl(verify + check + " " + host + " node.pem")).isEqualTo("node.pem: OK");
  }

  @ParameterizedTest
  @EnumSource
  void tlsKeyStoreIsStandardInEveryOrderOfProviders(ProviderOrder order) throws Throwable {
    order.during(() -> shell.run("init", node, "--dev-ca", ca).ok());

    String password =
        Files.readString(node.resolve("tls.properties")).replaceAll("(?s).*Password=", "").strip();
    assertThat(chainOf(node)).hasSize(2);
    assertThat(
            openssl("pkcs12 -nodes -in " + node.resolve("tls.p12") + " -passin pass:" + password))
        .contains("BEGIN PRIVATE KEY", "friendlyName: nova-kms");
  }

  @Test
  void refusesCertificatesThatFormNoChain() throws Exception {
    openssl("req -x509 -newkey rsa:2048 -nodes -subj /CN=kms -keyout rsa.key -out rsa.pem");
    openssl("req -x509 -key rsa.key -subj /CN=other -out other.pem");
    String own = Files.readString(directory.resolve("rsa.pem"));

    for (String next : List.of(own, Files.readString(directory.resolve("other.pem")))) {
      Files.writeString(directory.resolve("chain.pem"), own + next);
      assertThat(initWith("chain.pem", "rsa.key").err()).contains("must form a chain");
    }
  }

  @Test
  void refusesAChainWhoseAuthorityHasAnotherKey() throws Exception {
    openssl("req -x509 -newkey rsa:2048 -nodes -subj /CN=root -keyout new.key -out new.pem");
    openssl("req -x509 -newkey rsa:2048 -nodes -subj /CN=root -keyout old.key -out old.pem");
    openssl("req -x509 -key old.key -subj /CN=kms -CA new.pem -CAkey new.key -out own.pem");
    Files.writeString(
        directory.resolve("chain.pem"),
        Files.readString(directory.resolve("own.pem"))
            + Files.readString(directory.resolve("old.pem")));

    assertThat(initWith("chain.pem", "old.key").err()).contains("CN=kms was not signed by");
    assertThat(node).doesNotExist();
  }

  @Test
  void nodeWithARealCertificateNeedsCustodiansAndLogsNoKeyNames() throws Exception {
    openssl("req -x509 -newkey rsa:2048 -nodes -subj /CN=kms -keyout rsa.key -out rsa.pem");
    String keys = "KMS_CUSTODIANS=" + TestCustodians.fiveHybridKeys();

    for (String other : List.of("KMS_CONSOLE=true", "KMS_CUSTODIANS=")) {
      assertThat(initWith("rsa.pem", "rsa.key", other, "KMS_METRICS=true").err())
          .contains("needs custodians", "--set KMS_CUSTODIANS=none");
      assertThat(node).doesNotExist();
    }
    initWith("rsa.pem", "rsa.key", keys, "KMS_CUSTODY_THRESHOLD=3").ok();

    assertThat(SettingsFile.read(node.resolve("node.env")))
        .containsEntry("KMS_AUDIT_STDOUT", "false")
        .doesNotContainKeys("KMS_NEW_SECRET", "KMS_EMPTY_START", "KMS_POST_QUANTUM");
  }

  @Test
  void takesAnExistingCertificateOnlyWithItsOwnKey() throws Exception {
    openssl("ecparam -name prime256v1 -genkey -out ec.key");
    openssl("req -x509 -key ec.key -subj /CN=kms -out ec.pem");
    openssl("req -x509 -newkey rsa:2048 -nodes -subj /CN=kms -keyout rsa.key -out rsa.pem");

    assertThat(initWith("rsa.pem", "ec.key").err()).contains("is not the key of the first");
    assertThat(node).doesNotExist();
    initWith("ec.pem", "ec.key").ok();
    assertThat(chainOf(node)[0].getPublicKey().getAlgorithm()).isEqualTo("EC");
    node = directory.resolve("rsa");
    initWith("rsa.pem", "rsa.key").ok();
    assertThat(SettingsFile.read(node.resolve("node.env")))
        .doesNotContainKeys("KMS_CA_FILE", "KMS_ALLOW_PRIVATE_PEERS");
  }

  @ParameterizedTest
  @CsvSource({
    "--set=MAX_NONCES=many, MAX_NONCES is 'many'",
    "--set=IN_ENCLAVE=true, can't set IN_ENCLAVE",
    "--host=https://kms.example.com, --host must be a DNS name",
    "--host=kms.example.com:443, --host must be a DNS name",
    "--port=70000, from 1 to 65535",
    "--port=8081, must all differ"
  })
  void invalidOptionIsExplainedAndNothingIsWritten(String option, String message) {
    assertThat(shell.run("init", node, "--dev-ca", ca, option).err()).contains(message);
    assertThat(directory).isEmptyDirectory();
  }

  @Test
  void writesNothingIfOneDirectoryIsInUse() throws IOException {
    Path used = Files.createDirectory(directory.resolve("used"));
    Files.writeString(used.resolve("keys.p12"), "keys");

    assertThat(shell.run("init", node, used, "--dev-ca", ca).err()).contains("is not empty");
    assertThat(directory.toFile().list()).containsExactly("used");
  }

  @Test
  void identityOfAnAppIsNotRegisteredAsANode() {
    shell.run("init-app", node).ok();

    assertThat(shell.run("registry", "register", "--identity", node).err()).contains("--app ID");
  }

  @Test
  void serverPointsToInitIfTheDirectoryHasNoSettings() {
    assertThat(shell.run("server", directory).err()).contains("nova-kms init");
  }

  @Test
  void serverRefusesLinesThatOnlyTheOtherServersFollow() throws IOException {
    assertThat(serverWith("HTTPS_ADDRESS=127.0.0.1\n"))
        .contains("HTTPS_ADDRESS", "all addresses")
        .doesNotContain("absent.jar");
    assertThat(serverWith("JAVA_MAX_HEAP=12g\n")).contains("JAVA_MAX_HEAP", "--heap");
    assertThat(serverWith("HTTPS_ADDRESS=0.0.0.0\nJAVA_MAX_HEAP=1G\n"))
        .doesNotContain("does not follow");
    assertThat(serverWith("HTTPS_ADDRESS=\n")).doesNotContain("does not follow");
  }

  @Test
  void keyStoresAreStronglyEncryptedUnderRandomPasswords() throws Exception {
    Path second = directory.resolve("second");
    shell.run("init", node, second, "--dev-ca", ca).ok();

    EncryptionStrength strength = new EncryptionStrength();
    for (Path one : List.of(node, second)) {
      String ofKeys = SettingsFile.read(one.resolve("node.env")).get("KMS_KEYSTORE_PASSWORD");
      String ofTls =
          SettingsFile.read(one.resolve("tls.properties")).get("javax.net.ssl.keyStorePassword");
      strength.assertFresh(Hex.decode(ofKeys), 16);
      strength.assertFresh(Hex.decode(ofTls), 16);
      strength.assertStrongKeyStore(one.resolve("keys.p12"), ofKeys);
      strength.assertStrongKeyStore(one.resolve("tls.p12"), ofTls);
    }
  }

  /** Returns what the command says until it finds that its server is missing. */
  private String serverWith(String settings) throws IOException {
    Files.writeString(directory.resolve("node.env"), settings);
    return shell.run("server", directory, "--payara", directory.resolve("absent.jar")).err();
  }

  private Result initWith(String chain, String key) {
    return initWith(chain, key, "KMS_CUSTODIANS=none", "KMS_CUSTODY_THRESHOLD=");
  }

  private Result initWith(String chain, String key, String first, String second) {
    return shell.run(
        "init",
        node,
        "--cert",
        directory.resolve(chain),
        "--cert-key",
        directory.resolve(key),
        "--set",
        first,
        "--set",
        second);
  }

  private static Certificate[] chainOf(Path node) throws IOException, GeneralSecurityException {
    String password =
        SettingsFile.read(node.resolve("tls.properties")).get("javax.net.ssl.keyStorePassword");
    return KeyStore.getInstance(node.resolve("tls.p12").toFile(), password.toCharArray())
        .getCertificateChain("nova-kms");
  }

  private String openssl(String arguments) throws IOException, InterruptedException {
    Process process =
        new ProcessBuilder("sh", "-c", "openssl " + arguments)
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assumeTrue(process.waitFor() != 127, "there is no openssl on the PATH");
    assertThat(process.exitValue()).as(output).isZero();
    return output.strip();
  }
}
