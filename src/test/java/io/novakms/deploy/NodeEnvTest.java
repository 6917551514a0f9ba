package io.novakms.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.cli.setup.ChainTiming;
import io.novakms.dev.NodeSettings;
import io.novakms.safety.SettingRules;
import io.novakms.testing.TestCustodians;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The sample of a node's settings. */
class NodeEnvTest {
  private static final String FILE = "node.env";
  private static final String BASE = "kubernetes/base/settings.env";

  @Test
  void everyNameIsASetting() throws IOException {
    assertThat(ServerConfig.knownNames())
        .hasSizeGreaterThan(40)
        .containsAll(ServerConfig.settings(FILE).keySet())
        .containsAll(commentedOut());
  }

  @Test
  void everyLineIsACommentOrANameWithAValueThatEveryReaderTakesAsItIs() {
    assertThat(ServerConfig.read(FILE).lines())
        .allSatisfy(line -> assertThat(line).matches("|#.*|[A-Z_]+=[A-Za-z0-9.,:/_-]*"));
  }

  @Test
  void shellReadsTheSame() throws IOException, InterruptedException {
    String seen = Tool.output("env", "-i", "sh", "-c", "set -a; . server-config/node.env; env");

    ServerConfig.settings(FILE)
        .forEach((name, value) -> assertThat(seen.lines()).contains(name + "=" + value));
  }

  @Test
  void noSecretIsFilledIn() {
    assertThat(ServerConfig.settings(FILE))
        .allSatisfy(
            (name, value) -> {
              if (name.matches(".*(PASSWORD|TOKEN|PRIVATE_KEY|SECRET_HEX)")) {
                assertThat(value).isEmpty();
              }
            });
  }

  @ParameterizedTest
  @ValueSource(strings = {FILE, BASE, "kubernetes/overlays/production/settings.env"})
  void sampleRepeatsNoDefaultAndRidesOutAnHourWithoutTheChain(String sample) throws IOException {
    Properties defaults = new Properties();
    try (InputStream in =
        getClass().getResourceAsStream("/META-INF/microprofile-config.properties")) {
      defaults.load(in);
    }

    assertThat(ServerConfig.settings(sample))
        .containsEntry("KMS_CHAIN_GRACE_SECONDS", "3600")
        .allSatisfy((name, value) -> assertThat(value).as(name).isNotEqualTo(defaults.get(name)));
  }

  @ParameterizedTest
  @ValueSource(strings = {FILE, BASE})
  void sampleLeavesTheChoiceOfADataDirectoryToTheOperator(String sample) {
    assertThatThrownBy(() -> NodeSettings.load(ServerConfig.settings(sample)))
        .hasMessageContainingAll("KMS_DATA_DIR is not set", "`none`", "KMS_APP_ID is not set");
  }

  @Test
  void sampleWhoseBlanksAreFilledInHasNoUnsafeSetting() {
    Map<String, String> answers = new HashMap<>(new TestCustodians(3).asSettings());
    answers.putAll(ChainTiming.forPublicChain(Duration.ofSeconds(12), 3));
    answers.put("NOVA_APP_REGISTRY_ADDRESS", "0x" + "11".repeat(20));
    answers.put("KMS_REGISTRY_ADDRESS", "0x" + "22".repeat(20));
    answers.put("KMS_APP_ID", "1");
    answers.put("NODE_URL", "https://a.example,https://b.example,https://c.example");
    answers.put("KMS_DATA_DIR", "/var/lib/nova-kms/data");
    answers.put("IN_ENCLAVE", "false");
    answers.put("KMS_KEYSTORE_PASSWORD", "a password");
    Map<String, String> settings = new HashMap<>(ServerConfig.settings(FILE));
    assertThat(answers.keySet())
        .allMatch(name -> settings.containsKey(name) || commentedOut().contains(name));

    settings.putAll(answers);

    assertThat(SettingRules.check(NodeSettings.load(settings).config(), false)).isEmpty();
  }

  private static List<String> commentedOut() {
    return ServerConfig.read(FILE)
        .lines()
        .filter(line -> line.matches("#[A-Z_]+=.*"))
        .map(line -> line.substring(1, line.indexOf('=')))
        .toList();
  }
}
