package io.novakms.config;

import static io.novakms.config.TestConfigs.loaded;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class UnknownSettingsTest {
  @ParameterizedTest
  @CsvSource({
    "KMS_TICK, KMS_NODE_TICK_SECONDS",
    "KMS_SYNC_BATCH_SIZE, SYNC_BATCH_SIZE",
    "KMS_TRUSTED_PROXY, KMS_TRUSTED_PROXIES",
    "Node_Url, NODE_URL",
    "NODE_URLS, NODE_URL",
    "IN_ENCALVE, IN_ENCLAVE",
    "CHAIN_CONFIRMATION, CHAIN_CONFIRMATIONS"
  })
  void warnsWithTheNearestKnownName(String name, String nearest) {
    assertThat(warnings(name, "secret"))
        .containsExactly(
            name
                + " is not a setting of this node and has no effect; did you mean "
                + nearest
                + "?");
  }

  @ParameterizedTest
  @CsvSource({
    "KMS_BOOTSRAP, KMS_BOOTSTRAP",
    "KMS_SECRET_ORIGN, KMS_SECRET_ORIGIN",
    "KMS_NODE_TICK_SECOND, KMS_NODE_TICK_SECONDS",
    "KMS_MASTER_SECRET_HEX, MASTER_SECRET_HEX",
    "kms_data_dir, KMS_DATA_DIR",
    "KMS-DATA-DIR, KMS_DATA_DIR"
  })
  void refusesAMisspelledNameOfTheNodeWithoutItsValue(String name, String nearest) {
    TestConfigs.assertRefused(name, "hunter2")
        .withMessageContainingAll(name + " is not a setting", "did you mean " + nearest + "?")
        .withMessageNotContaining("hunter2");
  }

  @Test
  void personsPasswordIsNotTakenForAMisspelledSetting() {
    assertThat(warnings("KMS_OWNER_PASSWORD", "hidden"))
        .singleElement()
        .asString()
        .contains("remove it from the server's environment")
        .doesNotContain("KMS_KEYSTORE_PASSWORD", "hidden");
  }

  @Test
  void suggestsNothingWhereNothingIsNear() {
    assertThat(warnings("KMS_COLOUR", "blue"))
        .containsExactly("KMS_COLOUR is not a setting of this node and has no effect");
  }

  @Test
  void knownAndForeignNamesAreNotWarnedAbout() {
    assertThat(
            warnings(
                "KMS_ALLOW_SEED",
                "true",
                "PATH",
                "/bin",
                "HELIOS_RPC_URL",
                "http://127.0.0.1:18545"))
        .isEmpty();
    assertThat(
            warnings(
                "ftp_proxy", "http://a:1", "HTTPS_PORT", "443", "NODE_ENV", "x", "node.url", "x"))
        .isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"payara", "wildfly"})
  void settingsOfServersAreNotWarnedAbout(String server) throws IOException {
    String file = Files.readString(Path.of("server-config", server, "server.env"));
    List<String> names =
        Pattern.compile("(?m)^#?([A-Z_]+)=").matcher(file).results().map(m -> m.group(1)).toList();

    assertThat(names).contains("HTTPS_PORT", "TLS_KEYSTORE_PASSWORD");
    assertThat(names).allSatisfy(name -> assertThat(warnings(name, "1048576")).isEmpty());
  }

  @ParameterizedTest
  @CsvSource({
    "KMS_SERVICE_HOST, 10.0.0.1",
    "KMS_SERVICE_PORT, 443",
    "KMS_SERVICE_PORT_HTTPS, 443",
    "KMS_PORT, tcp://10.0.0.1:443",
    "KMS_PORT_443_TCP, tcp://10.0.0.1:443",
    "KMS_PORT_443_TCP_ADDR, 10.0.0.1",
    "KMS_PORT_443_TCP_PORT, 443",
    "KMS_PORT_443_TCP_PROTO, tcp",
    "KMS_NODE_1_SERVICE_HOST, 10.0.0.1",
    "KMS_NODE_1_SERVICE_PORT, 443",
    "KMS_NODE_1_PORT, udp://10.0.0.1:443",
    "KMS_NODE_1_PORT_443_UDP_ADDR, 10.0.0.1"
  })
  void whatKubernetesInjectsIsIgnored(String name, String value) {
    assertThat(warnings(name, value)).isEmpty();
  }

  @Test
  void portThatKubernetesDidNotInjectIsWarnedAbout() {
    assertThat(warnings("KMS_PORT", "8443")).hasSize(1);
  }

  private static List<String> warnings(String... settings) {
    return loaded(settings).warnings();
  }
}
