package io.novakms.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.smallrye.config.EnvConfigSource;
import io.smallrye.config.PropertiesConfigSource;
import io.smallrye.config.SmallRyeConfigBuilder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Settings in all the sources that a server has: each is used, or causes a warning. */
class UnusedSettingsTest {
  private final Map<String, String> properties = new HashMap<>();
  private final Map<String, String> environment = TestConfigs.with();
  private final Map<String, String> domain = new HashMap<>();

  @ParameterizedTest
  @CsvSource({
    "MP_CONFIG_PROFILE, prod",
    "MP_CONFIG_PROFILE, ' \"prod\" '",
    "mp.config.profile, prod"
  })
  void profileAsASystemPropertyIsApplied(String name, String value) {
    properties.put(name, value);

    assertThat(tick()).hasSeconds(5);
    assertThat(load().effective()).contains("KMS_WARM_UP_SECONDS=10 (default)");
    assertThat(load().warnings()).isEmpty();
  }

  @Test
  void operatorsValuesWinOverTheProfilesDefaults() {
    properties.put("MP_CONFIG_PROFILE", "prod");
    environment.put("KMS_NODE_TICK_SECONDS", "7");
    assertThat(tick()).hasSeconds(7);
    assertThat(load().warnings()).isEmpty();

    properties.put("%prod.KMS_NODE_TICK_SECONDS", "8");
    assertThat(tick()).hasSeconds(8);
  }

  @Test
  void profileOfTheSystemPropertiesWinsOverThatOfTheEnvironment() {
    environment.put("MP_CONFIG_PROFILE", "prod");
    assertThat(tick()).hasSeconds(5);
    assertThat(load().warnings()).isEmpty();

    properties.put("MP_CONFIG_PROFILE", "staging");
    properties.put("%staging.KMS_CONSOLE", "false");

    assertThat(tick()).hasSeconds(15);
    assertThat(load().warnings()).singleElement().asString().contains("'prod' has no effect");
  }

  @ParameterizedTest
  @CsvSource({
    "MP_CONFIG_PROFILE, prd, nothing is set under 'prd'",
    "MP_CONFIG_PROFIL, prod, did you mean MP_CONFIG_PROFILE?",
    "%prod.MAX_NONCE, 5, did you mean MAX_NONCES?",
    "kms.write.concern, all, write its name as KMS_WRITE_CONCERN",
    "sync.batch.size, 5, write its name as SYNC_BATCH_SIZE",
    "HTTPS_PORT, 443, HTTPS_PORT in the system properties has no effect",
    "KMS_APP_ID, 50, KMS_APP_ID in the environment has no effect"
  })
  void systemPropertyThatLeavesAValueUnusedCausesAWarning(String name, String value, String words) {
    properties.put(name, value);

    assertThat(load().warnings()).singleElement().asString().contains(words);
  }

  @Test
  void blankSystemPropertyThatHidesASecretIsReportedWithoutTheSecret() {
    environment.put("KMS_METRICS_TOKEN", "0123456789abcdef0123456789abcdef");
    properties.put("KMS_METRICS_TOKEN", "");

    assertThat(load().warnings())
        .singleElement()
        .asString()
        .contains("KMS_METRICS_TOKEN in the environment has no effect")
        .doesNotContain("0123");
  }

  @Test
  void proxyThatItsOtherSpellingOverridesIsReported() {
    properties.putAll(Map.of("HTTPS_PROXY", "http://a:1", "https_proxy", "http://b:1"));

    assertThat(load().warnings())
        .singleElement()
        .asString()
        .startsWith("HTTPS_PROXY has no effect");
  }

  @Test
  void addressOfATeeThatTheNodeDoesNotUseIsReported() {
    properties.putAll(Map.of("IN_ENCLAVE", "false", "CAPSULE_API_URL", "http://127.0.0.1:1"));

    assertThat(load().warnings()).singleElement().asString().startsWith("CAPSULE_API_URL has no");
  }

  @Test
  void drainCountsOnlyAsASystemPropertyOrAVariable() {
    environment.put("KMS_DRAIN", "true");
    properties.put("KMS_DRAIN", "false");
    assertThat(load().warnings()).isEmpty();

    domain.put("KMS_DRAIN", "true");

    assertThat(load().warnings()).singleElement().asString().contains("make it a system property");
  }

  @Test
  void sameValueInTwoSourcesCausesNoWarning() {
    environment.put("HTTPS_PORT", "443");
    properties.putAll(environment);

    assertThat(load().warnings()).isEmpty();
  }

  private Duration tick() {
    return load().config().tick().interval();
  }

  private LoadedConfig load() {
    try {
      return KmsConfigLoader.load(
          new SmallRyeConfigBuilder()
              .addDefaultInterceptors()
              .withSources(
                  new PropertiesConfigSource(properties, "system", 400),
                  new EnvConfigSource(environment, 300),
                  new PropertiesConfigSource(domain, "domain", 110),
                  new PropertiesConfigSource(
                      getClass().getResource("/META-INF/microprofile-config.properties"), 100))
              .build());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
