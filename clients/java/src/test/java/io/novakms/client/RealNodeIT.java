package io.novakms.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.client.NovaKmsException.InvalidProof;
import io.novakms.client.NovaKmsException.Refused;
import io.novakms.client.NovaKmsException.SecretNotSet;
import io.novakms.client.NovaKmsException.Undecided;
import java.io.IOException;
import java.math.BigInteger;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A real node keeps the contracts that {@link FakeKmsTest} checks against the fake. */
class RealNodeIT implements StorageContract, SigningContract, GenerationContract {
  private static DevNode node;
  private static NovaKms kms;

  @BeforeAll
  static void start() throws IOException {
    node = new DevNode("--generations", "3");
    kms = node.direct();
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  @Override
  public NovaKms kms() {
    return kms;
  }

  @Override
  public NovaKms rotatedTwice() {
    return kms;
  }

  private static BigInteger appId() {
    return node.description().at("/apps/0/app_id").bigIntegerValue();
  }

  private static KeyProofVerifier verifier() {
    return KeyProofVerifier.of(
        URI.create(node.description().path("rpc_url").asString()),
        node.description().path("kms_registry").asString(),
        node.description().path("app_registry").asString(),
        node.description().path("kms_app_id").bigIntegerValue());
  }

  @Test
  void releasedProgramRunsAndDecryptsRecordedCiphertexts(@TempDir Path app) throws Exception {
    // With the changelog's step for a Value in a log.
    String program =
        Files.readString(Path.of("src/test/resources/released/Program.java"))
            .replace("\"value: \" + value", "\"value: \" + value.version()");
    Path released = Files.writeString(app.resolve("Program.java"), program);
    Path ciphertexts =
        DevNode.ROOT.resolve("src/test/resources/released/clients/ciphertexts-1.1.0.json");
    List<String> command =
        List.of(
            Programs.JDK.resolve("java").toString(),
            "-XX:TieredStopAtLevel=1",
            "-cp",
            // The program's own libraries, whose jackson-annotations hides the client's.
            Path.of("target/jackson-2/*").toAbsolutePath()
                + ":"
                + Path.of("target/web3j-4/*").toAbsolutePath()
                + ":"
                + System.getProperty("java.class.path"),
            released.toString(),
            ciphertexts.toString());

    assertThat(Programs.run(app, node.environment(), command)).isEqualToIgnoringNewLines("ok");
  }

  @Test
  void channelsAndEnvelopesGiveTheSameResults() {
    NovaKms channel = node.client(Map.of("NOVA_KMS_CLIENT_POST_QUANTUM", "require"));
    NovaKms envelope = node.client(Map.of("NOVA_KMS_CLIENT_POST_QUANTUM", "off"));
    byte[] largest = new byte[784_632];

    channel.put("forms/a+b ü", largest);

    assertThat(envelope.get("forms/a+b ü").orElseThrow().bytes()).isEqualTo(largest);
    assertThat(channel.get("forms/a+b ü").orElseThrow().bytes()).isEqualTo(largest);
    assertThat(channel.keys("forms/")).isEqualTo(envelope.keys("forms/"));
    assertThat(channel.derive("p")).isEqualTo(envelope.derive("p"));
    assertThat(channel.delete("forms/a+b ü")).isTrue();
    assertThat(envelope.delete("forms/a+b ü")).isFalse();
  }

  @Test
  void verifierAcceptsOnlyTheLatestGenerationByDefault() {
    KeyProof latest = kms.inGeneration(2).keyProof("k", Algorithm.SECP256K1);
    KeyProof older = kms.inGeneration(1).keyProof("k", Algorithm.SECP256K1);

    assertThat(verifier().verify(latest, appId()).generation()).isEqualTo(2);
    assertThat(verifier().withMinGeneration(1).verify(older, appId()).generation()).isOne();
    assertThatThrownBy(() -> verifier().verify(older, appId())).isInstanceOf(InvalidProof.class);
    assertThatThrownBy(() -> verifier().withMinGeneration(2).verify(older, appId()))
        .isInstanceOf(InvalidProof.class);
  }

  @Test
  void valueThatANodeDoesNotEvenReadIsRefused() {
    assertThatThrownBy(() -> kms.put("huge", new byte[16_000_000]))
        .isExactlyInstanceOf(NovaKmsException.Refused.class)
        .hasMessageContaining("too_large");
    assertThat(kms.get("huge")).isEmpty();
  }

  @Test
  void settingAppliesToKeysButNotToEncryption() {
    NovaKms later = node.client(Map.of("NOVA_KMS_CLIENT_GENERATION", "1"));

    assertThat(later.derive("p")).isEqualTo(kms.inGeneration(1).derive("p"));
    assertThat(NovaKms.ciphertextGeneration(later.encrypt(PLAINTEXT))).isEqualTo(2);
  }

  @Test
  void capsuleModeEncryptsAndDecryptsOnlyInGenerationZero() {
    NovaKms capsule = node.client(Map.of("NOVA_KMS_CLIENT_VIA", "capsule"));
    var later = Operation.derive("p").inGeneration(1);

    assertThat(kms.decrypt(capsule.inGeneration(0).encrypt(ONE))).isEqualTo(ONE);
    assertThat(capsule.decrypt(kms.inGeneration(0).encrypt(ONE))).isEqualTo(ONE);
    byte[] row = capsule.inGeneration(0).encryptMany(List.of(Row.of(ONE, ROW))).get(0);
    assertThat(row).startsWith('N', 'K', 'E', 2);
    assertThat(capsule.decryptMany(List.of(Row.of(row), Row.of(row, ROW))).get(1)).isEqualTo(ONE);
    assertThatThrownBy(() -> capsule.decryptMany(List.of(Row.of(row).withErasableKey("k"))))
        .hasMessageContaining("erasable keys");
    assertThat(capsule.batch(List.of(later)).failure(later)).containsInstanceOf(Refused.class);
    assertThatThrownBy(() -> capsule.encrypt(ONE)).hasMessageContaining("inGeneration(0)");
    assertThatThrownBy(() -> capsule.decrypt(kms.encrypt(ONE))).isExactlyInstanceOf(Refused.class);
    assertThatThrownBy(capsule::latestGeneration).isInstanceOf(Refused.class);
  }

  @Test
  void proofIsVerifiedWithoutAnAppIdentity() {
    KeyProofVerifier verifier = verifier().withMinGeneration(0);
    String published = kms.keyProof("k", Algorithm.SECP256K1, SMALL_PAYMENTS).json();

    VerifiedKey key = verifier.verify(KeyProof.parse(published), appId());

    assertThat(key.appId()).isEqualTo(node.description().at("/apps/0/app_id").asLong());
    assertThat(key.publicKey().address()).contains(kms.address("k", SMALL_PAYMENTS));
    assertThat(key.policy()).contains(SMALL_PAYMENTS);
    assertThat(verifier.verify(kms.keyProof("k", Algorithm.ED25519), appId()).policyHash())
        .isEmpty();
    KeyProof loosened = KeyProof.parse(published.replace("\"1000\"", "\"1001\""));
    assertThatThrownBy(() -> verifier.verify(loosened, appId())).isInstanceOf(InvalidProof.class);
  }

  @Test
  void burstOfANewClientSucceedsWithinProductionLimits() throws InterruptedException {
    assertThat(BurstBenchmark.measure(node.direct(), 300, 300).failures()).isZero();
  }

  @Test
  void capsuleModeSharesKeysValuesAndSecretsWithDirectMode() {
    NovaKms capsule = node.client(Map.of("NOVA_KMS_CLIENT_VIA", "capsule"));
    CompletableFuture<Value> secret =
        Background.call(() -> capsule.secret("api.key", Duration.ofMinutes(2)));

    capsule.putMany(Map.of("capsule/a+b", ONE, "capsule/ü", TWO));
    kms.put("nova-kms/secrets/api.key", "sk-1".getBytes(StandardCharsets.UTF_8));

    assertThat(capsule.derive("p")).isEqualTo(kms.derive("p"));
    assertThat(capsule.getMany(List.of("capsule/a+b")).get("capsule/a+b")).isPresent();
    assertThat(kms.get("capsule/ü").orElseThrow().bytes()).isEqualTo(TWO);
    assertThat(secret.join().text()).isEqualTo("sk-1");
    assertThatThrownBy(() -> capsule.get("capsule/none")).isInstanceOf(Undecided.class);
  }

  @Test
  void capsuleModeReportsMissingValuesIfTheAppTrustsThat() {
    NovaKms capsule =
        node.client(
            Map.of(
                "NOVA_KMS_CLIENT_VIA", "\"capsule\"\r", "NOVA_KMS_CLIENT_TRUSTS_ABSENCE", "true"));
    capsule.put("trusted", ONE);

    assertThat(capsule.delete("trusted")).isTrue();
    assertThat(capsule.delete("trusted")).isFalse();
    assertThat(capsule.get("trusted")).isEmpty();
    assertThatThrownBy(() -> capsule.secret("none")).isInstanceOf(SecretNotSet.class);
  }
}
