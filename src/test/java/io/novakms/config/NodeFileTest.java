package io.novakms.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.smallrye.config.EnvConfigSource;
import io.smallrye.config.PropertiesConfigSource;
import io.smallrye.config.SmallRyeConfigBuilder;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.eclipse.microprofile.config.Config;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NodeFileTest {
  static final String NEEDED =
      """
      IN_ENCLAVE=false
      NOVA_APP_REGISTRY_ADDRESS=%s
      KMS_REGISTRY_ADDRESS=%s
      KMS_APP_ID=49
      KMS_DATA_DIR=none
      """
          .formatted(TestConfigs.APP_REGISTRY, TestConfigs.KMS_REGISTRY);

  @TempDir Path directory;

  private final Map<String, String> properties = new HashMap<>();
  private final Map<String, String> environment = new HashMap<>();

  @BeforeEach
  void nameTheDirectory() {
    properties.put("KMS_NODE_DIR", directory.toString());
  }

  @Test
  void pathsInTheFileAndTheDefaultKeyStoreStartFromTheDirectory() throws IOException {
    Files.writeString(directory.resolve("ca.pem"), "");

    LoadedConfig loaded = load("KMS_DATA_DIR=data\nKMS_CA_FILE=ca.pem\n");

    assertThat(loaded.config().dataDir()).contains(directory.resolve("data"));
    assertThat(loaded.config().peers().caCertificates()).contains(directory.resolve("ca.pem"));
    assertThat(loaded.config().tee().keystore()).isEqualTo(directory.resolve("nova-kms.p12"));
    assertThat(loaded.effective()).contains("KMS_DATA_DIR is " + directory.resolve("data"));
  }

  @Test
  void pathInTheEnvironmentStartsFromTheWorkingDirectory() throws IOException {
    environment.put("KMS_DATA_DIR", "other");

    LoadedConfig loaded = load("KMS_DATA_DIR=data\n");

    assertThat(loaded.config().dataDir()).contains(Path.of("other"));
    assertThat(loaded.warnings())
        .singleElement()
        .asString()
        .startsWith("KMS_DATA_DIR in node.env has no effect");
  }

  @Test
  void serverCommandRanksTheFileBetweenSystemPropertiesAndTheEnvironment() throws IOException {
    properties.put(NodeFile.OVERRIDES_ENVIRONMENT, "true");
    properties.put("MAX_NONCES", "1");
    environment.putAll(Map.of("KMS_APP_ID", "7", "IN_ENCLAVE", "true"));

    KmsConfig config = load("MAX_NONCES=2\n").config();

    assertThat(config.auth().maxNonces()).isOne();
    assertThat(config.chain().kmsAppId()).hasToString("49");
  }

  @Test
  void shellsOwnValuesRaiseNoWarningUnderTheServerCommand() throws IOException {
    properties.put(NodeFile.OVERRIDES_ENVIRONMENT, "true");
    environment.put("KMS_APP_ID", "7");

    assertThat(load("").warnings()).noneMatch(warning -> warning.contains("KMS_APP_ID"));
  }

  @Test
  void fileSelectsTheProfileAndHoldsTheServersPortsWithoutWarning() throws IOException {
    LoadedConfig loaded = load("MP_CONFIG_PROFILE=prod\nHTTPS_PORT=8443\nHEALTH_PORT=8081\n");

    assertThat(loaded.config().tick().interval()).isEqualTo(Duration.ofSeconds(5));
    assertThat(loaded.warnings()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"a$b", "a\\b", "a\\$b", "a\"b", "${KMS_APP_ID}", "$${x}", "${kms.app.id}"})
  void valueMeansWhatItMeantInTheEnvironment(String value) throws IOException {
    KmsConfig fromFile = load("KMS_KEYSTORE_PASSWORD='" + value + "'\n").config();
    environment.putAll(Map.of("KMS_KEYSTORE_PASSWORD", value, "KMS_APP_ID", "49"));

    assertThat(fromFile.tee().keystorePassword().orElseThrow().reveal())
        .isEqualTo(load("").config().tee().keystorePassword().orElseThrow().reveal());
  }

  @Test
  void refusesLatin1WithItsLineInsteadOfUsingAnotherPath() throws IOException {
    Path file = directory.resolve("node.env");
    Files.writeString(
        file, NEEDED + "KMS_DATA_DIR=/srv/donn\u00e9es\n", StandardCharsets.ISO_8859_1);

    assertThatThrownBy(() -> KmsConfigLoader.load(server()))
        .hasMessageContaining(file + ", line 6: it is not valid UTF-8. Save it as UTF-8");
  }

  @Test
  void readsAFileFromWindowsAndRefusesAMalformedLineWithoutItsText() throws IOException {
    String text = "\ufeff" + (NEEDED + "hunter2").replace("\n", "\r\n");
    Files.writeString(directory.resolve("node.env"), text, StandardCharsets.UTF_16LE);

    assertThatThrownBy(() -> KmsConfigLoader.load(server()))
        .hasMessageContainingAll("one fault", "line 6 of " + directory.resolve("node.env"), "#")
        .hasMessageNotContaining("hunter2");
  }

  @Test
  void unusableDirectoryFailsTheStartEvenIfTheEnvironmentWouldSuffice() throws IOException {
    environment.putAll(TestConfigs.with("IN_ENCLAVE", "false"));
    Path file = directory.resolve("node.env");
    assertRefused(file + " does not exist");
    Files.writeString(file, "# Nothing yet.\n");
    assertRefused(file + " is empty");
    Files.write(file, new byte[SettingsText.MAX_BYTES + 1]);
    assertRefused(file + " is larger than 1 MiB");
    properties.put("KMS_NODE_DIR", file.toString());
    assertRefused(file + " is a file, not a directory");
    properties.put("KMS_NODE_DIR", directory.resolve("absent").toString());
    assertRefused(directory.resolve("absent") + " does not exist");
    properties.put("KMS_NODE_DIR", "~/node");
    assertRefused("are not expanded");
  }

  @Test
  void fileCannotTurnAnEnclaveIntoAnOrdinaryNode() throws IOException {
    environment.putAll(TestConfigs.with("IN_ENCLAVE", "true"));

    LoadedConfig loaded = load("MAX_NONCES=2\n");

    assertThat(loaded.config().inEnclave()).isTrue();
    assertThat(loaded.config().auth().maxNonces()).isEqualTo(4096);
    assertThat(loaded.warnings()).singleElement().asString().startsWith("KMS_NODE_DIR has no");
  }

  @Test
  void enclaveStartsAlthoughTheFileIsMissing() throws IOException {
    environment.putAll(TestConfigs.with("IN_ENCLAVE", "true"));

    assertThat(KmsConfigLoader.load(server()).config().inEnclave()).isTrue();
  }

  @Test
  void fileWithoutInEnclaveFalseIsNotReadAndTheFaultSaysSo() throws IOException {
    Files.writeString(directory.resolve("node.env"), NEEDED.replace("IN_ENCLAVE=false\n", ""));

    assertRefused("its node.env is read only if IN_ENCLAVE is `false`");
  }

  @Test
  void invalidDirectoryIsReportedWithoutTheSettingsThatItsFileWouldProvide() {
    properties.put("KMS_NODE_DIR", "~/node");

    assertThatExceptionOfType(ConfigException.class)
        .isThrownBy(() -> KmsConfigLoader.load(server()))
        .withMessageContaining("are not expanded")
        .withMessageNotContaining("KMS_APP_ID");
  }

  private void assertRefused(String cause) {
    assertThatExceptionOfType(ConfigException.class)
        .isThrownBy(() -> KmsConfigLoader.load(server()))
        .withMessageContaining("KMS_NODE_DIR is '")
        .withMessageContaining(cause);
  }

  private LoadedConfig load(String lines) throws IOException {
    Files.writeString(directory.resolve("node.env"), NEEDED + lines);
    return KmsConfigLoader.load(server());
  }

  private Config server() throws IOException {
    return new SmallRyeConfigBuilder()
        .addDefaultInterceptors()
        .withSources(
            new PropertiesConfigSource(properties, "properties", 400),
            new EnvConfigSource(environment, 300),
            new PropertiesConfigSource(
                getClass().getResource("/META-INF/microprofile-config.properties"), 100))
        .build();
  }
}
