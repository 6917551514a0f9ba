package io.novakms.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.novakms.client.FakeKms.Failure;
import io.novakms.client.NovaKmsException.Conflict;
import io.novakms.client.NovaKmsException.PolicyDenied;
import io.novakms.client.NovaKmsException.SecretNotSet;
import io.novakms.client.NovaKmsException.Undecided;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The fake keeps the contracts that {@link RealNodeIT} checks against a node, and its controls. */
class FakeKmsTest implements StorageContract, SigningContract, GenerationContract {
  private final FakeKms kms = new FakeKms("a seed");

  @Override
  public NovaKms kms() {
    return kms;
  }

  @Override
  public NovaKms rotatedTwice() {
    FakeKms rotated = new FakeKms("a seed");
    rotated.rotate();
    rotated.rotate();
    return rotated;
  }

  @Test
  void listsReservedKeysOnlyIfThePrefixOrTheOptionAsks() {
    FakeKms app = new FakeKms("seed").setSecret("name", "value");
    app.setAdmins(List.of());
    app.putMany(Map.of("a", new byte[1], "z", new byte[1]));

    assertThat(app.keys().names()).containsExactly("a", "z");
    assertThat(app.iterateKeys("", 1)).containsExactly("a", "z");
    assertThat(app.keys("nova-kms").names()).isEmpty();
    assertThat(app.iterateKeys("", 1).withReserved()).hasSize(4);
    assertThat(app.keys("nova-kms/secrets/").names()).containsExactly("nova-kms/secrets/name");
    assertThat(app.keys("nova-kms/").withoutReserved().names()).isEmpty();
    assertThat(app.iterateKeys("nova-kms/", 1).withoutReserved()).isEmpty();
  }

  @Test
  void eachGenerationHasTheKnownKeys() {
    assertThat(Vectors.cases("extensions", "generations"))
        .hasSize(3)
        .allSatisfy(
            known -> {
              NovaKms keys = Vectors.fake(known).inGeneration(known.get("generation").intValue());
              assertThat(Hex.encode(keys.derive("disk")))
                  .isEqualTo(known.get("derived_key").asString());
              assertThat(keys.address("treasury")).isEqualTo(known.get("address").asString());
            });
  }

  @Test
  void rotationKeepsKeysValuesAndCiphertextsAndMovesEncryptionOn() {
    byte[] key = kms.derive("p");
    kms.put("k", kms.encrypt(ONE));

    assertThat(kms.rotate()).isOne();

    assertThat(kms.derive("p")).isEqualTo(key);
    assertThat(kms.decrypt(kms.get("k").orElseThrow().bytes())).isEqualTo(ONE);
    assertThat(NovaKms.ciphertextGeneration(kms.encrypt(ONE))).isOne();
  }

  @Test
  void seedDecidesTheKeys() {
    assertThat(kms.derive("p"))
        .isEqualTo(new FakeKms("a seed").derive("p"))
        .isNotEqualTo(new FakeKms("another").derive("p"));
  }

  @Test
  void injectedFailureHitsOneOperationBeforeOrAfterItsEffect() {
    kms.failNext(Failure.UNDECIDED);
    assertThatThrownBy(() -> kms.put("k", ONE)).isInstanceOf(Undecided.class);
    assertThat(kms.get("k")).isEmpty();

    kms.failNextAfterEffect(Failure.UNDECIDED);
    assertThatThrownBy(() -> kms.put("k", ONE)).isInstanceOf(Undecided.class);
    assertThat(kms.get("k")).isPresent();
  }

  @Test
  void lockExpiresAndItsRepeatedWriteSaysSo() {
    Write lock = Write.ifAbsent().lasting(Duration.ofSeconds(10)).named("mine");
    kms.put("lock", ONE, lock);
    assertThat(kms.advance(Duration.ofSeconds(10)).get("lock")).isPresent();
    assertThat(kms.advance(Duration.ofMillis(1)).get("lock")).isEmpty();

    assertThat(catchThrowableOfType(Conflict.class, () -> kms.put("lock", ONE, lock)).isExpired())
        .isTrue();
  }

  @Test
  void timeLockOpensWhenTheVersionIsOldEnough() {
    Policy week =
        Policy.of(Map.of("policy", 1, "callers", Map.of("min_version_age_seconds", 604_800)));

    assertThatThrownBy(() -> kms.derive("p", week)).isInstanceOf(PolicyDenied.class);
    assertThat(kms.advance(Duration.ofDays(7)).derive("p", week)).hasSize(32);
  }

  @Test
  void waitForASecretOutlastsFailuresAndEndsWithTheLastOne() {
    assertThatThrownBy(() -> kms.secret("key", Duration.ofMillis(1)))
        .isInstanceOf(SecretNotSet.class)
        .hasMessageContaining("nova-kms secret set key");

    kms.setSecret("key", "sk-1").failNext(Failure.UNDECIDED).failNext(Failure.UNAVAILABLE);
    assertThat(kms.secret("key", Duration.ofMinutes(1)).text()).isEqualTo("sk-1");
  }

  @Test
  void proofIsSignedByTheClusterKeyOfTheKnownAnswers() {
    var known = Vectors.cases("extensions", "key_proofs").findFirst().orElseThrow();
    Fields proof = Vectors.fake(known).keyProof("treasury", Algorithm.SECP256K1).fields();

    byte[] signature = proof.get("proof").get("signature").bytes();

    assertThat(Wallets.signer(KeyStatement.of(proof).digest(), signature))
        .isEqualTo(known.path("signer").asString());
  }
}
