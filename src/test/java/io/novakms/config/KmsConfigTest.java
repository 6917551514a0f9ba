package io.novakms.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class KmsConfigTest {
  private static final Duration SECOND = Duration.ofSeconds(1);

  @Test
  void journalCountsOnlyOutsideAnEnclaveAndWhereDeletionsAreStillRemembered() {
    String day = Long.toString(Duration.ofDays(1).toMillis());
    KmsConfig outside = TestConfigs.load("IN_ENCLAVE", "false", "TOMBSTONE_RETENTION_MS", day);

    assertThat(outside.longestAway()).contains(Duration.ofDays(1));
    assertThat(TestConfigs.load("IN_ENCLAVE", "true").longestAway()).isEmpty();
  }

  @Test
  void enclaveTakesNoKeyFromOutsideHoweverItIsBuilt() {
    KmsConfig outside = TestConfigs.load("IN_ENCLAVE", "false");
    KmsConfig.Tee withKey =
        new KmsConfig.Tee(
            URI.create("http://127.0.0.1:1"),
            Optional.of(new SensitiveText("4b")),
            Path.of("keys.p12"),
            Optional.empty(),
            SECOND);

    assertThatIllegalArgumentException()
        .isThrownBy(
            () ->
                new KmsConfig(
                    true,
                    outside.instanceUrl(),
                    outside.dataDir(),
                    outside.chain(),
                    withKey,
                    outside.secret(),
                    outside.tick(),
                    outside.egress(),
                    outside.peers(),
                    outside.writes(),
                    outside.sync(),
                    outside.store(),
                    outside.auth(),
                    outside.audit(),
                    outside.apps(),
                    outside.http(),
                    outside.metrics(),
                    outside.providerChoices(),
                    outside.shared()));
  }

  @Test
  void loadedListsCannotBeChanged() {
    String pcr = "1".repeat(96);
    KmsConfig config =
        TestConfigs.loadOutside(
            "KMS_TRUSTED_PROXIES", "10.0.0.0/8",
            "KMS_OPERATORS", "0x" + "1".repeat(40),
            "KMS_BACKUP_OPERATORS", "0x" + "2".repeat(40),
            "KMS_CREATE_ONLY_KEYS", "wallet/",
            "KMS_METRICS_ALLOW", "10.0.0.0/8");
    KmsConfig enclave =
        TestConfigs.load(
            "IN_ENCLAVE", "true", "KMS_PEER_MEASUREMENTS", String.join(":", pcr, pcr, pcr));

    assertThat(config.auth().trustedProxies()).hasSize(1).isUnmodifiable();
    assertThat(config.auth().operators()).hasSize(1).isUnmodifiable();
    assertThat(config.auth().backupOperators()).hasSize(1).isUnmodifiable();
    assertThat(config.writes().createOnly()).hasSize(1).isUnmodifiable();
    assertThat(config.metrics().allowed()).hasSize(1).isUnmodifiable();
    assertThat(enclave.secret().attestation().images()).hasSize(1).isUnmodifiable();
  }

  @Test
  void sensitiveTextIsComparedByValueAndNeverShown() {
    SensitiveText text = new SensitiveText("hunter2");

    assertThat(text).isEqualTo(new SensitiveText("hunter2")).hasToString("(hidden)");
    assertThat(text).isNotEqualTo(new SensitiveText("hunter3"));
    assertThat(text.hashCode()).isEqualTo(new SensitiveText("other").hashCode());
    assertThatIllegalArgumentException().isThrownBy(() -> new SensitiveText(""));
  }
}
