package io.novakms.safety;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.config.KmsConfig;
import io.novakms.crypto.CryptoProviders;
import io.novakms.dev.NodeSettings;
import io.novakms.node.Finding;
import io.novakms.tee.TeeKeys;
import io.novakms.testing.TestCustodians;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SettingRulesTest {
  private final Map<String, String> settings = new HashMap<>(new TestCustodians(3).asSettings());

  SettingRulesTest() {
    set("NOVA_APP_REGISTRY_ADDRESS=0x" + "11".repeat(20));
    set("KMS_REGISTRY_ADDRESS=0x" + "22".repeat(20));
    set("KMS_APP_ID=1 IN_ENCLAVE=false KMS_KEYSTORE_PASSWORD=hidden KMS_DATA_DIR=data");
    set("CHAIN_CONFIRMATIONS=2 CHAIN_MAX_AGE_SECONDS=60");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          dev_identity | KMS_DEV_IDENTITY=yes
          no_custodians | KMS_CUSTODIANS= KMS_CUSTODY_THRESHOLD=
          seed_set | MASTER_SECRET_HEX=5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a5a
          trust_not_strict | IN_ENCLAVE=true KMS_KEYSTORE_PASSWORD= NODE_URL=https://a,https://b,https://c
          no_keystore_password | KMS_KEYSTORE_PASSWORD=
          post_quantum_not_required | KMS_POST_QUANTUM=prefer
          new_secret_accepted | KMS_NEW_SECRET=accept
          empty_start_accepted | KMS_EMPTY_START=accept
          weak_write_concern | KMS_WRITE_CONCERN=local
          weak_write_concern | KMS_WRITE_CONCERN=one
          no_journal | KMS_DATA_DIR=none
          operator_key_public | KMS_OPERATORS=0xf39Fd6e51aad88F6F4ce6aB8827279cffFb92266
          operator_key_public | KMS_BACKUP_OPERATORS=0x7e5f4552091a69125d5dfcb7b8c2659029395bdf
          proxies_open | KMS_TRUSTED_PROXIES=0.0.0.0/0
          proxies_open | KMS_TRUSTED_PROXIES=0.0.0.0/1,128.0.0.0/1
          proxies_open | KMS_TRUSTED_PROXIES=10.0.0.0/7
          metrics_open | KMS_METRICS_ALLOW=127.0.0.1,::/0
          private_peers | KMS_ALLOW_PRIVATE_PEERS=true
          few_providers | NODE_URL=https://a.example/hidden,https://A.example/2,https://b.example
          few_providers | NODE_URL=https://chain_node/hidden
          provider_without_tls | NODE_URL=http://a.example/hidden,https://b.example,https://c.example
          no_max_block_age | CHAIN_MAX_AGE_SECONDS=0
          no_confirmations | CHAIN_CONFIRMATIONS=0
          """)
  void unsafeSettingHasOneDocumentedFindingWithoutSecrets(String code, String changes)
      throws IOException {
    set(changes);

    List<Finding> found = SettingRules.check(config(), false);

    assertThat(found).map(Finding::code).containsExactly(code);
    assertThat(found + " " + SharedSettings.of(config())).doesNotContain("hidden", "5a5a5a5a5a");
    assertThat(Files.readString(Path.of("docs/reference/findings.md"))).contains("`" + code + "`");
  }

  @Test
  void custodiansWithFormerKeysAreNamed() {
    settings.putAll(new TestCustodians(1).asSettings());
    set("KMS_POST_QUANTUM=prefer");

    List<Finding> found = SettingRules.check(config(), false);

    assertThat(found)
        .map(Finding::code)
        .containsExactly("former_custodian_keys", "post_quantum_not_required");
    assertThat(found.toString()).contains("ben, carla").doesNotContain("anna");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "KMS_WRITE_CONCERN=all",
        "KMS_TRUSTED_PROXIES=10.0.0.0/8,fd00::/8,203.0.113.0/24",
        "KMS_METRICS_ALLOW=0.0.0.0/0 KMS_METRICS_TOKEN=0123456789abcdef",
        "KMS_METRICS_ALLOW=0.0.0.0/0 KMS_METRICS=false",
        "NODE_URL=http://[::1]:8545,http://localhost:8546",
        "NODE_URL=https://a.example,https://b.example,http://10.0.0.5"
      })
  void safeSettingHasNoFinding(String changes) {
    set(changes);

    assertThat(SettingRules.check(config(), false)).isEmpty();
  }

  @Test
  void developmentNodeNeedsNeitherSignaturesNorCustodians() {
    set("KMS_DEV_IDENTITY=true KMS_CUSTODIANS= KMS_CUSTODY_THRESHOLD=");

    assertThat(SettingRules.check(config(), true)).isEmpty();
  }

  @Test
  void orderAndUnitsAreNotADifferenceButACustodiansKeyIs() {
    set("KMS_POST_QUANTUM=prefer");
    Map<String, String> before = SharedSettings.of(config());
    List<String> custodians = Arrays.asList(settings.get("KMS_CUSTODIANS").split(", *"));
    Collections.reverse(custodians);
    set("CHAIN_MAX_AGE_SECONDS=1m KMS_CUSTODIANS=" + String.join(",", custodians));
    assertThat(SharedSettings.of(config())).isEqualTo(before);

    String key = TeeKeys.generate(CryptoProviders.available()).envelopeKeys().publicKey().hex();
    set("KMS_CUSTODIANS=" + String.join(",", custodians).replaceFirst("=[^,]+", "=" + key));
    assertThat(SharedSettings.of(config())).isNotEqualTo(before);
  }

  @Test
  void localAndSecretSettingsAreNotADifference() {
    Map<String, String> before = SharedSettings.of(config());

    set(
        "NODE_INSTANCE_URL=https://nova-kms-1.example KMS_DATA_DIR=/other KMS_KEYSTORE_FILE=/k.p12");
    set("KMS_KEYSTORE_PASSWORD=other NODE_URL=https://b.example/key KMS_BOOTSTRAP=generate");
    set("KMS_METRICS_TOKEN=0123456789abcdef HTTPS_PROXY=http://a:b@proxy.example:3128");

    assertThat(SharedSettings.of(config())).isEqualTo(before);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"KMS_APP_RATE_EXCEPTIONS=7=60", "MAX_NONCES=9", "RATE_LIMIT_PER_MINUTE=120"})
  void anyOtherSettingIsADifferenceEvenIfOneMemberLacksIt(String change) {
    Map<String, String> before = SharedSettings.of(config());

    set(change);

    assertThat(SharedSettings.of(config())).containsOnlyKeys(before.keySet()).isNotEqualTo(before);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          KMS_AUDIT_REQUIRED=Yes | true
          KMS_NEW_SECRET=ASK | ask
          KMS_TRUST= | default
          KMS_WRITE_CONCERN=All | all
          KMS_CHAIN_GRACE_SECONDS=1h | 3600
          MAX_CLOCK_SKEW_MS=5s | 5000
          KMS_APP_STORAGE_EXCEPTIONS=9=2MB,7=1MB | 7=1048576,9=2097152
          KMS_CREATE_ONLY_KEYS=b,a | a,b
          KMS_SECRET_ORIGIN= | none
          KMS_CUSTODY_THRESHOLD= KMS_CUSTODIANS= | 0
          """)
  void valueHasTheFormThatEarlierReleasesReport(String change, String form) {
    set(change);

    assertThat(SharedSettings.of(config())).containsEntry(change.split("=")[0], form);
  }

  @ParameterizedTest
  @CsvSource({
    "KMS_APP_STORAGE_EXCEPTIONS=7=200MB, 549",
    "'KMS_APP_STORAGE_EXCEPTIONS=7=100MB,8=100MB', 549",
    "KMS_APP_STORAGE_EXCEPTIONS=7=130MB, 400",
    "MAX_APP_STORAGE_BYTES=138MB, 689"
  })
  void quotaThatCanFillTheStoreIsReportedWithTheHeapThatItNeeds(String quota, int heap) {
    set("KMS_MAX_STORE_BYTES=138MB " + quota);
    Finding found = SettingRules.checkQuotas(config()).orElseThrow();
    assertThat(found.summary()).contains(quota.split("=")[0], "holds 138 MiB");
    assertThat(found.nextStep()).contains("a heap of " + heap + " MiB");

    set("KMS_MAX_STORE_BYTES=210MB");
    assertThat(SettingRules.checkQuotas(config())).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          provider_listed_twice | https://a.example/hidden,https://A.example.:8443/2,https://b.example
          '' | http://127.0.0.1:18545,http://127.0.0.1:8545,https://b.example
          """)
  void onlyAStrictNodePublishesTheWeaknessOfItsProviders(String code, String urls) {
    set("NODE_URL=" + urls);
    assertThat(ProviderRules.ofRunningNode(config(), List.of())).isEmpty();

    set("IN_ENCLAVE=true KMS_KEYSTORE_PASSWORD= KMS_PEER_ATTESTATION=require KMS_TRUST=strict");
    set("KMS_SECRET_ORIGIN=0x" + "ab".repeat(32));
    List<Finding> found = ProviderRules.ofRunningNode(config(), List.of());

    assertThat(String.join(",", found.stream().map(Finding::code).toList())).isEqualTo(code);
    assertThat(found.toString()).doesNotContain("hidden");
  }

  private void set(String changes) {
    for (String change : changes.split(" ")) {
      String[] parts = change.split("=", 2);
      settings.compute(parts[0], (name, old) -> parts[1].isEmpty() ? null : parts[1]);
    }
  }

  private KmsConfig config() {
    return NodeSettings.load(settings).config();
  }
}
