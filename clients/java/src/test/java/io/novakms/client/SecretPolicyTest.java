package io.novakms.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.client.FakeKms.Failure;
import io.novakms.client.NovaKmsException.Conflict;
import io.novakms.client.NovaKmsException.InvalidCiphertext;
import io.novakms.client.NovaKmsException.PolicyDenied;
import io.novakms.client.NovaKmsException.Refused;
import io.novakms.client.NovaKmsException.SecretNotSet;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A secret that was set with a policy opens only with that policy, and only for its callers. */
class SecretPolicyTest {
  private static final String KEY = "nova-kms/secrets/api.key";
  private static final Policy POLICY = minVersion(1);
  private static final Policy LATER = minVersion(2);

  private final FakeKms kms = new FakeKms("seed");

  @Test
  void secretKeepsItsVersionAndSurvivesRotations() {
    kms.rotate();
    kms.setSecret("api.key", "sk-1", POLICY).rotate();

    Value secret = kms.secret("api.key", POLICY);
    Value stored = kms.get(KEY).orElseThrow();

    assertThat(secret.text()).isEqualTo("sk-1");
    assertThat(secret.version()).isEqualTo(stored.version());
    assertThat(kms.decrypt(stored.bytes(), KEY.getBytes(UTF_8), POLICY, 1))
        .isEqualTo(secret.bytes());
  }

  @Test
  void secretIsNotReadWithoutItsPolicy() {
    kms.setSecret("api.key", "sk-1", POLICY);
    NovaKmsConfigSource config = new NovaKmsConfigSource(() -> kms);
    List<Runnable> reads =
        List.of(
            () -> kms.secret("api.key"),
            () -> kms.secret("api.key", Duration.ofHours(1)),
            new CachedSecret(() -> kms.secret("api.key"))::text,
            () -> config.getValue("nova-kms-secret/api.key"),
            () -> config.getValue("nova-kms-secret/api.key"),
            () -> config.getValue("nova-kms/" + KEY));

    for (Runnable read : reads) {
      assertThatThrownBy(read::run)
          .isInstanceOf(Refused.class)
          .hasMessageContaining("secret(name, policy)");
    }
  }

  @Test
  void secretIsReplacedWithoutAPolicyOnlyAfterItsDeletion() {
    kms.setSecret("api.key", "sk-1", POLICY);

    assertThatThrownBy(() -> kms.setSecret("api.key", "sk-2")).isInstanceOf(Conflict.class);
    assertThat(kms.secret("api.key", POLICY).text()).isEqualTo("sk-1");
    kms.delete(KEY);
    assertThat(kms.setSecret("api.key", "sk-2").secret("api.key").text()).isEqualTo("sk-2");
  }

  @Test
  void otherCallersAreDenied() {
    assertThatThrownBy(() -> kms.secret("api.key", LATER)).isInstanceOf(SecretNotSet.class);
    kms.setSecret("api.key", "sk-1", LATER);

    assertThatThrownBy(() -> kms.secret("api.key", LATER, Duration.ofHours(1)))
        .isInstanceOf(PolicyDenied.class);
    kms.setCaller(2, kms.now(), "0x" + "00".repeat(32)).failNext(Failure.UNAVAILABLE);
    assertThat(kms.secret("api.key", LATER, Duration.ofMinutes(1)).text()).isEqualTo("sk-1");
  }

  @Test
  void plainValueOtherPolicyAndOtherNameAreRejected() {
    kms.setSecret("plain", "sk-1").setSecret("other.policy", "sk-1", LATER);
    kms.setSecret("api.key", "sk-1", POLICY);
    kms.put("nova-kms/secrets/copied", kms.get(KEY).orElseThrow().bytes());

    for (String name : List.of("plain", "other.policy", "copied")) {
      assertThatThrownBy(() -> kms.secret(name, POLICY))
          .isInstanceOf(InvalidCiphertext.class)
          .hasMessageContaining("'" + name + "' was not set with this policy");
    }
  }

  private static Policy minVersion(int version) {
    return Policy.parse("{\"policy\": 1, \"callers\": {\"min_version\": " + version + "}}");
  }
}
