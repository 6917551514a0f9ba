package io.novakms.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.novakms.model.AddressBlock;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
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
  void trustedProxiesCannotBeChangedFromOutside() {
    List<AddressBlock> proxies = new ArrayList<>(List.of(AddressBlock.parse("10.0.0.0/8")));
    KmsConfig.Auth auth =
        new KmsConfig.Auth(
            SECOND, 1, 1, 1, 1, proxies, false, true, true, List.of(), List.of(), false, false);

    proxies.add(AddressBlock.parse("0.0.0.0/0"));

    assertThat(auth.trustedProxies()).hasSize(1);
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
