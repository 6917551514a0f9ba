package io.novakms.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.config.KmsConfig;
import io.novakms.deploy.Tool.Outcome;
import io.novakms.dev.NodeSettings;
import io.novakms.node.Finding;
import io.novakms.safety.SettingRules;
import io.novakms.testing.ImageSettings;
import io.novakms.testing.TestCustodians;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The build, the node and the safety check agree on which settings an image may have. */
class EnclaveSettingsTest {
  private static final String SCRIPT = "server-config/enclave/check-settings.sh";
  private static final TestCustodians CUSTODIANS = new TestCustodians(3);
  private static final String IMAGE = "b2".repeat(3 * 48);

  private final Map<String, String> arguments = ImageSettings.requiredArguments(CUSTODIANS);

  @Test
  void buildWithoutArgumentsNamesEveryRequiredOneAtOnce() throws Exception {
    Set<String> required = Set.copyOf(arguments.keySet());
    arguments.clear();

    assertThat(refused()).containsExactlyInAnyOrderElementsOf(required);
    assertThatThrownBy(this::config)
        .hasMessageContainingAll(
            "NODE_URL is not set", "KMS_DATA_DIR is not set", "Name custodians");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          KMS_CUSTODIANS | none
          KMS_CUSTODIANS | " None "
          KMS_CUSTODIANS | anna=pq1.AAAA
          KMS_CUSTODY_THRESHOLD | 1
          KMS_CUSTODY_THRESHOLD | 4
          KMS_CUSTODY_THRESHOLD | two
          KMS_OPERATORS | none
          KMS_OPERATORS | ,
          KMS_OPERATORS | 0x…
          NODE_URL | none
          KMS_DATA_DIR | /var/lib/nova-kms
          KMS_DATA_DIR | journal
          """)
  void buildRefusesAValueThatDoesNotDoItsJob(String name, String value) throws Exception {
    arguments.put(name, value);

    assertThat(refused()).containsOnly(name);
  }

  @Test
  void valuesAreTakenAsPeopleTypeThem() throws Exception {
    arguments.put("KMS_OPERATORS", "\"0x" + "AB".repeat(20) + "\", 0x" + "33".repeat(20) + ",\r");
    arguments.compute("KMS_CUSTODIANS", (name, keys) -> keys.replace(",", ", ") + ",");
    arguments.put("KMS_CUSTODY_THRESHOLD", " 3\r");
    arguments.put("KMS_DATA_DIR", "None");

    assertThat(refused()).isEmpty();
    assertThat(config().auth().operators()).hasSize(2);
  }

  @Test
  void formerKeysOfCustodiansNeedPrefer() throws Exception {
    arguments.putAll(new TestCustodians(2).asSettings());
    assertThat(refused()).containsExactly("KMS_CUSTODIANS");

    arguments.put("KMS_POST_QUANTUM", "prefer");
    assertThat(refused()).isEmpty();
    assertThat(config().secret().custody().isOn()).isTrue();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          true  | http://127.0.0.1:18545
          true  | https://a.example/hidden
          true  | https://a.example,https://b.example,
          true  | https://a.example,,https://b.example
          true  | https://a.example/1, "https://a.example/2", https://b.example
          true  | https://a.example/hidden,HTTPS://A.example.:8443?hidden,https://b.example
          true  | http://127.0.0.1:18545,http://localhost:18546,https://a.example
          true  | http://[::1]:18545,http://127.0.0.2:18546,https://a.example
          true  | https://a.example/1,https://a.example/2,https://b.example,https://c.example
          false | https://a.example/hidden,https://b.example,https://c_c.example
          false | "https://a.example", "https://b.example" , https://c.example,
          false | http://127.0.0.1:18545,https://a.example,https://b.example
          false | https://a/1,https://a/2,https://b,https://c,https://d
          """)
  void buildRefusesWhatTheCheckCallsASingleSource(boolean isSingle, String urls) throws Exception {
    arguments.put("NODE_URL", urls);

    assertThat(refused()).isEqualTo(isSingle ? List.of("NODE_URL") : List.of());
    assertThat(findings().contains("single_chain_source")).isEqualTo(isSingle);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"http://a.example/hidden", "HTTP://10.0.0.5:8545", "http://127.0.0.1.example"})
  void buildAndNodeRefuseAProviderWithoutTls(String url) throws Exception {
    arguments.put("NODE_URL", "https://b.example," + url + ",https://c.example");

    assertThat(refused()).containsExactly("NODE_URL");
    assertThatThrownBy(this::config)
        .hasMessageContainingAll("one fault", "only https URLs in an enclave")
        .hasMessageNotContaining("/hidden");
  }

  @Test
  void buildSaysWhatTheNextImageNeeds() throws Exception {
    assertThat(build().printed()).contains("lists no predecessor", "the custodians' shares");

    arguments.put("KMS_PEER_PREDECESSORS", IMAGE);
    assertThat(build().printed()).doesNotContain("predecessor").contains("the custodians' shares");

    arguments.put("KMS_PEER_SIGNER", "a1".repeat(48));
    assertThat(build()).isEqualTo(new Outcome(0, ""));
  }

  /** Only a second image can be strict, because it must name the secret's hash. */
  @Test
  void firstBuildOfTheManualHasOnlyTheFindingThatNeedsTheHash() throws Exception {
    Map<String, String> typed = new HashMap<>(arguments);
    arguments.clear();
    String page = Files.readString(Path.of("docs/guide/enclave.md"));
    for (MatchResult argument :
        Pattern.compile("--build-arg (\\w+)=(\\S+)").matcher(page).results().toList()) {
      boolean isPlaceholder = argument.group(2).matches(".*[…$].*");
      arguments.put(
          argument.group(1), isPlaceholder ? typed.get(argument.group(1)) : argument.group(2));
    }

    assertThat(refused()).isEmpty();
    assertThat(findings()).containsExactly("trust_not_strict");
    assertThat(config().secret().attestation().required()).isTrue();
  }

  @Test
  void dockerfileChecksItsSettingsAfterTheLastOneWithAScriptThatTheImageHas() {
    String file = ServerConfig.read("enclave/Dockerfile");

    assertThat(file.substring(file.lastIndexOf("\nENV ")))
        .contains("\nRUN /opt/nova-kms/" + SCRIPT + "\n");
    assertThat(ServerConfig.read("enclave/assemble.sh")).contains(" check-settings.sh ");
  }

  /** Returns the setting with which each of the build's errors begins. */
  private List<String> refused() throws Exception {
    Outcome outcome = build();
    List<String> names =
        outcome
            .printed()
            .lines()
            .filter(line -> line.startsWith("ERROR: "))
            .map(line -> line.split(" ")[1])
            .toList();
    assertThat(outcome.status()).as(outcome.printed()).isEqualTo(names.isEmpty() ? 0 : 1);
    assertThat(outcome.printed().lines())
        .allMatch(line -> line.matches("(ERROR:|NOTE:|Pass) .*") && !line.contains("hidden"));
    return names;
  }

  private Outcome build() throws Exception {
    ProcessBuilder script = new ProcessBuilder(SCRIPT);
    script.environment().keySet().retainAll(Set.of("PATH"));
    script.environment().putAll(ImageSettings.of(ServerConfig.ROOT, arguments));
    return Tool.run(script);
  }

  private KmsConfig config() {
    return NodeSettings.load(ImageSettings.of(ServerConfig.ROOT, arguments)).config();
  }

  private List<String> findings() {
    return SettingRules.check(config(), false).stream().map(Finding::code).toList();
  }
}
