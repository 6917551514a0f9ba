package io.novakms.crypto;

import static io.novakms.crypto.Providers.filled;
import static io.novakms.testing.Refusals.assertRefusedAs;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.novakms.custodian.CustodianKey;
import io.novakms.model.AppId;
import io.novakms.model.KmsException.Kind;
import io.novakms.model.PolicyHash;
import io.novakms.secret.SecretFetch;
import io.novakms.secret.TestSecrets;
import io.novakms.testing.EncryptionStrength;
import io.novakms.testing.ManualTime;
import io.novakms.testing.Members;
import io.novakms.testing.ScriptedPeers;
import io.novakms.testing.TestHandovers;
import io.novakms.testing.TestParts;
import java.lang.ref.Reference;
import java.lang.ref.WeakReference;
import java.security.PrivateKey;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Secrets are bound to their purpose, and their copies do not outlive their use. */
class SecretSafeguardsTest {
  private static final byte[] CONTEXT = {1, 2, 3};

  private final MasterSecret secret = MasterSecret.of(filled(5));
  private final SecretShare share = SecretShare.of(1, filled(7));
  private final WatchedProvider watched = new WatchedProvider();

  @Test
  void handoverWipesPlaintextsSharedSecretsAndTheSingleUseKey() {
    SecretSealing sealing = new SecretSealing(watched.libraries());
    P384KeyPair receiver = sealing.requestKeys();

    MasterSecret opened = sealing.open(receiver, sealing.seal(receiver.publicKey(), secret));

    assertThat(InsecureSecretAccess.bytes(opened)).isEqualTo(filled(5));
    assertOnlyTheReceiversKeyRemains();
  }

  @Test
  void transferOfAShareWipesPlaintextsSharedSecretsAndTheSingleUseKey() {
    SecretSealing sealing = new SecretSealing(watched.libraries());
    P384KeyPair receiver = sealing.requestKeys();

    SecretShare opened =
        sealing.open(receiver, CONTEXT, 1, sealing.seal(receiver.publicKey(), CONTEXT, share));

    assertThat(InsecureSecretAccess.bytes(opened)).isEqualTo(filled(7));
    assertOnlyTheReceiversKeyRemains();
  }

  @Test
  void sealedSecretDoesNotOpenAsAShare() {
    SecretSealing sealing = new SecretSealing(CryptoProviders.available());
    P384KeyPair receiver = sealing.requestKeys();
    SealedSecret sealed = sealing.seal(receiver.publicKey(), secret);

    assertThat(sealing.open(receiver, sealed)).isEqualTo(secret);
    assertThatThrownBy(() -> sealing.open(receiver, SecretSealing.SECRET_INFO, 1, sealed))
        .isInstanceOf(DecryptionException.class);
  }

  @Test
  void rotationWipesTheCallersRandomBytes() {
    byte[] fresh = filled(6);

    MasterSecret rotated = secret.rotated(fresh);

    assertThat(InsecureSecretAccess.bytes(rotated)).endsWith(filled(6));
    assertThat(fresh).containsOnly(0);
  }

  @Test
  void onlyARotatedSecretHasAPredecessor() {
    MasterSecret rotated = secret.rotated(filled(6));

    assertThat(rotated.beforeRotation()).contains(secret);
    assertThat(rotated.firstHash()).isEqualTo(secret.firstHash()).isEqualTo(secret.hash());
    assertThat(secret.beforeRotation()).isEmpty();
    assertThat(secret.continues(secret.hash())).isTrue();
  }

  /** No method shows the bytes afterwards, so this reads the field, as a heap dump would. */
  @Test
  void destroyedSecretIsOverwritten() {
    assertThat(secret).hasFieldOrPropertyWithValue("bytes", filled(5));

    secret.destroy();

    assertThat(secret).hasFieldOrPropertyWithValue("bytes", new byte[32]);
  }

  /** Anyone could compute a key that was derived from the zeros. */
  @Test
  void destroyedSecretDerivesNoKeyForAPolicy() {
    PolicyHash policy = new PolicyHash("ab".repeat(32));
    KeyDerivation keys = secret.keys();
    assertThat(keys.derive(AppId.of(1), policy, "disk", "", 32)).hasSize(32);

    secret.destroy();

    assertRefusedAs(Kind.UNAVAILABLE, () -> keys.derive(AppId.of(1), policy, "disk", "", 32));
  }

  @Test
  void destroyedSecretReleasesItsCachedKeys() {
    WeakReference<DataKey> cached = new WeakReference<>(secret.keys().dataKey(AppId.of(1)));

    secret.destroy();

    await().atMost(Duration.ofSeconds(30)).until(() -> isCollected(cached));
    Reference.reachabilityFence(secret);
  }

  @Test
  void receiverDestroysTheKeyOfItsRequest() throws InterruptedException {
    ScriptedPeers giver =
        ScriptedPeers.answering(
            (peer, request, mac, deadline) ->
                CompletableFuture.completedFuture(TestSecrets.sealedAnswer(request, secret)));
    SecretFetch fetch =
        new SecretFetch(
            giver,
            new SecretSealing(watched.libraries()),
            TestHandovers.off(),
            TestParts.scheduler(Runnable::run),
            new ManualTime(),
            Duration.ofSeconds(30));

    MasterSecret received =
        fetch.fetchCandidate(
            Members.peer(Members.wallet(2), Members.KEY, "https://giver.example"), secret.hash());

    assertThat(received).isEqualTo(secret);
    assertThat(watched.privateKeys).extracting(PrivateKey::isDestroyed).containsExactly(true);
  }

  @Test
  void custodianWipesThePlaintextOfAnEnvelope() {
    CryptoProviders libraries = watched.libraries();

    new CustodianKey(new P384(libraries).generate(), Optional.empty(), libraries)
        .seal(Members.KEY, StrictJson.object("{}"));

    assertThat(watched.plaintexts).containsExactly(new byte[2]);
  }

  @Test
  void eachCustodyFileHasItsOwnKeyNonceAndShares() {
    SecretSharing sharing = new SecretSharing(CryptoProviders.available());
    EncryptionStrength strength = new EncryptionStrength();
    for (int i = 0; i < 2; i++) {
      SecretSharing.Encrypted split = sharing.encryptAndSplit(secret, 2, 2);

      assertThat(sharing.combineAndDecrypt(split.shares(), split.ciphertext())).isEqualTo(secret);
      strength.assertFresh(InsecureSecretAccess.bytes(sharing.combine(split.shares())), 32);
      strength.assertFresh(Arrays.copyOf(split.ciphertext(), 12), 12);
      split.shares().forEach(one -> strength.assertFresh(InsecureSecretAccess.bytes(one), 32));
    }
  }

  private static boolean isCollected(Reference<?> reference) {
    System.gc();
    return reference.refersTo(null);
  }

  private void assertOnlyTheReceiversKeyRemains() {
    assertThat(watched.plaintexts).containsExactly(new byte[32], new byte[32]);
    assertThat(watched.sharedSecrets).containsExactly(new byte[48], new byte[48]);
    assertThat(watched.privateKeys)
        .extracting(PrivateKey::isDestroyed)
        .containsExactly(false, true);
  }
}
