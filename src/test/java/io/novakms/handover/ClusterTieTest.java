package io.novakms.handover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.config.KmsConfig;
import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.DecryptionException;
import io.novakms.crypto.MasterSecret;
import io.novakms.crypto.P384KeyPair;
import io.novakms.crypto.SealedSecret;
import io.novakms.crypto.SecretSealing;
import io.novakms.dev.capsule.EnclaveImage;
import io.novakms.secret.TestSecrets;
import io.novakms.testing.FakeTee;
import io.novakms.testing.Members;
import io.novakms.testing.TestHandovers;
import io.novakms.testing.TestSettings;
import java.math.BigInteger;
import java.time.Clock;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A secret for an image that only its signer admits. Older receivers open it without a context. */
class ClusterTieTest {
  private static final SecretSealing SEALING = new SecretSealing(CryptoProviders.available());
  private static final MasterSecret SECRET = TestSecrets.secret(3);

  private final P384KeyPair keys = SEALING.requestKeys();

  @Test
  void olderReceiverOpensTheSecretUnlessTheGiverIsStrict() {
    assertThat(SEALING.open(keys, sealedAt("default"))).isEqualTo(SECRET);
    assertThatThrownBy(() -> SEALING.open(keys, sealedAt("strict")))
        .isInstanceOf(DecryptionException.class);
  }

  @ParameterizedTest
  @ValueSource(strings = {"default", "strict"})
  void onlyANodeOnTheSameChainAcceptsTheSecret(String trust) {
    SealedSecret sealed = sealedAt(trust);

    assertThat(node("default").open(SEALING, keys, sealed)).contains(SECRET);
    assertThat(
            new ClusterTie(config(trust).chain(), () -> BigInteger.TEN).isOfAnotherCluster(sealed))
        .isTrue();
  }

  @ParameterizedTest
  @ValueSource(strings = {"default", "strict"})
  void tieCannotBeRemovedOnTheWay(String trust) {
    SealedSecret sealed = sealedAt(trust);
    sealed.nonce()[0] ^= 1;

    assertThatThrownBy(() -> node("default").open(SEALING, keys, sealed))
        .isInstanceOf(DecryptionException.class);
  }

  private SealedSecret sealedAt(String trust) {
    return node(trust)
        .seal(
            SEALING,
            keys.publicKey(),
            SECRET,
            Optional.of(EnclaveImage.named("next").measurement()));
  }

  private static Handovers node(String trust) {
    return TestHandovers.of(config(trust), new FakeTee(Members.wallet(1), null), Clock.systemUTC());
  }

  private static KmsConfig config(String trust) {
    return TestSettings.with(
        Map.of(
            "IN_ENCLAVE",
            "true",
            "KMS_TRUST",
            trust,
            "KMS_PEER_ATTESTATION",
            "require",
            "KMS_PEER_SIGNER",
            "5e".repeat(48),
            "KMS_SECRET_ORIGIN",
            SECRET.hash().toString()));
  }
}
