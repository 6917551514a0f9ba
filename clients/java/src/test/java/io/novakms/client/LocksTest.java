package io.novakms.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.client.NovaKmsException.GenerationRetired;
import io.novakms.client.NovaKmsException.KeyDisabled;
import java.math.BigInteger;
import java.net.http.HttpClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The fake's locks, and how the client reacts to those of a node. */
class LocksTest implements LockContract {
  private final FakeKms kms = new FakeKms("test");
  private final byte[] old = kms.encrypt(DATA);

  LocksTest() {
    kms.rotate();
    kms.rotate();
    kms.disableKey("a").setMinGeneration(1);
  }

  @Override
  public NovaKms locked() {
    return kms;
  }

  @Override
  public byte[] oldCiphertext() {
    return old;
  }

  @Test
  void enabledNameWorksAgain() {
    assertThat(kms.enableKey("a").inGeneration(1).derive("a")).hasSize(32);
  }

  @Test
  void encryptionFollowsARotationWhoseFormerGenerationIsAlreadyRetired() {
    assertThat(NovaKms.ciphertextGeneration(kms.encrypt(DATA))).isEqualTo(2);
  }

  @Test
  void fakeCanDisableAllMessagesAndHasNoMinimumBeyondTheLatest() {
    assertThatThrownBy(() -> kms.disableKey("nova-kms/encrypt/v2").encrypt(DATA))
        .isInstanceOf(KeyDisabled.class);
    assertThatThrownBy(() -> kms.derive("nova-kms/encrypt/v1")).isInstanceOf(KeyDisabled.class);
    assertThatThrownBy(() -> kms.setMinGeneration(3)).hasMessageContaining("which is 2");
  }

  @Test
  void idleClientFetchesNoKeyOfAnOldGeneration() {
    FakeCluster cluster = new FakeCluster(new FakeKeys(new byte[32], BigInteger.ONE));
    LatestKeys idle = new LatestKeys(cluster, Duration.ZERO);
    List<Integer> fetched = new ArrayList<>();

    for (int i = 0; i < 2; i++) {
      cluster.rotate();
      idle.derive(fetched::add, ignored -> List.of(), Deadline.in(NovaKms.DEADLINE));
    }

    assertThat(fetched).containsExactly(1, 2);
  }

  @ParameterizedTest
  @CsvSource({
    "403, key_disabled, KeyDisabled",
    "403, generation_retired, GenerationRetired",
    "400, generation_required, Refused"
  })
  void refusalIsNotRepeatedAtAnotherNode(int status, String code, String kind) {
    InstanceKeys keys = TestKeys.random();
    try (FakeNode node = new FakeNode(keys.teePubkey());
        FakeNode other = new FakeNode(keys.teePubkey())) {
      node.errorStatus = status;
      node.errorCode = code;
      Nodes nodes = Nodes.listed(node.node(), other.node());
      Http http = new Http(HttpClient.newHttpClient());
      NovaKms client =
          new ClusterKms(
              new Cluster(nodes, keys, http, FewRounds::new, () -> 0), Duration.ofMinutes(2));

      assertThatThrownBy(() -> client.derive("p"))
          .satisfies(e -> assertThat(e.getClass().getSimpleName()).isEqualTo(kind));
      assertThat(other.bodies).isEmpty();
    }
  }

  @Test
  void refusalOfTheLatestGenerationEndsTheEncryption() {
    FakeCluster cluster = new FakeCluster(new FakeKeys(new byte[32], BigInteger.ONE));
    cluster.locks().setMinGeneration(1);

    assertThatThrownBy(() -> new ClusterKms(cluster, NovaKms.DEADLINE).encrypt(DATA))
        .isInstanceOf(GenerationRetired.class);
  }
}
