package io.novakms.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.disk.TestFiles;
import io.novakms.model.Reason;
import io.novakms.model.SecretHash;
import io.novakms.secret.SecretCluster;
import io.novakms.secret.SecretNode;
import io.novakms.secret.rotation.InterruptedCommit;
import io.novakms.testing.RotatedSecrets;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A node with a journal that restarts between the preparation of a rotation and its commit. */
class InterruptedCommitTest {
  private static final SecretHash OLD = RotatedSecrets.of(1).hash();

  private final SimulatedDisk disk = new SimulatedDisk();
  private final SecretCluster cluster = new SecretCluster();
  private final SecretNode node = cluster.joinServing(RotatedSecrets.of(1));
  private JournaledNode storage = JournaledNode.started(disk, node.wallet, 1);
  private boolean needsConsent = true;

  InterruptedCommitTest() {
    storage.serve(RotatedSecrets.of(1));
    storage.putDurably("key", "value");
  }

  @ParameterizedTest
  @CsvSource({"599, true", "600, false"})
  void journalIsReadOnlyWithinTenMinutesOfTheLastZeroHash(int seconds, boolean isRead) {
    SecretHash candidate = node.prepareRotation();
    restart();
    node.offerAfterReset();
    cluster.time.advance(Duration.ofHours(1));
    node.offerAfterReset();
    cluster.chain.hashAwaits = Optional.of("two more blocks");
    node.tickAt(candidate);
    cluster.chain.hashAwaits = Optional.empty();
    cluster.time.advance(Duration.ofSeconds(seconds));

    assertThat(readsJournalAt(candidate)).isEqualTo(isRead);
  }

  @Test
  void nodeThatNeverSawTheZeroHashNeedsConsent() {
    SecretHash candidate = node.prepareRotation();
    restart();

    assertThat(readsJournalAt(candidate)).isFalse();
  }

  @Test
  void nodeWhoseCandidateWasNotConfirmedNeedsConsent() {
    SecretHash candidate = node.rotations.prepare().candidate().hash();
    restart();
    node.offerAfterReset();

    assertThat(readsJournalAt(candidate)).isFalse();
  }

  @Test
  void anotherRotationThanThePreparedOneNeedsConsent() {
    node.prepareRotation();
    restart();
    node.offerAfterReset();
    node.receive(RotatedSecrets.of(1, 9));

    assertThat(readsJournalAt(node.served().hash())).isFalse();
  }

  @Test
  void journalOfAGenerationThatWasRetiredEarlierNeedsConsent() {
    node.receive(RotatedSecrets.of(1, 2));
    SecretHash candidate = node.prepareRotation();
    restart();
    node.offerAfterReset();

    assertThat(readsJournalAt(candidate)).isFalse();
  }

  @Test
  void journalIsNotReadWhileOtherMembersCanReplaceIt() {
    SecretHash candidate = node.prepareRotation();
    restart();
    node.offerAfterReset();

    needsConsent = false;
    assertThat(readsJournalAt(candidate)).isFalse();
    needsConsent = true;
    assertThat(readsJournalAt(candidate)).isTrue();
  }

  @Test
  void restartedNodeOffersTheCandidateOnceAllMembersSeeTheReset() {
    SecretNode other = cluster.joinServing(RotatedSecrets.of(1));
    SecretHash candidate = node.prepareRotation();
    restart();

    other.status.put("reason", Reason.JOURNAL_LOADING.code());
    assertThat(node.offerAfterReset()).isEmpty();
    other.status.put("reason", Reason.AWAITING_CHAIN.code());
    assertThat(node.offerAfterReset()).contains(candidate);
  }

  @Test
  void restartedNodeWaitsAtMostTwoMinutesForTheMembers() {
    cluster.joinServing(RotatedSecrets.of(1));
    SecretHash candidate = node.prepareRotation();
    restart();
    node.offerAfterReset();

    cluster.time.advance(Duration.ofSeconds(119));
    assertThat(node.offerAfterReset()).isEmpty();
    cluster.time.advance(Duration.ofSeconds(1));
    assertThat(node.offerAfterReset()).contains(candidate);
  }

  @Test
  void waitForTheMembersBeginsAnewForAnotherCandidate() {
    cluster.joinServing(RotatedSecrets.of(1));
    node.prepareRotation();
    restart();
    node.offerAfterReset();
    cluster.time.advance(Duration.ofMinutes(2));
    node.tickAt(OLD);
    node.rotations.abort();
    node.prepareRotation();

    assertThat(node.offerAfterReset()).isEmpty();
  }

  @Test
  void nodeWithAnOpenJournalDoesNotWait() {
    cluster.joinServing(RotatedSecrets.of(1));
    restart();
    storage.serve(RotatedSecrets.of(1));
    SecretHash candidate = node.prepareRotation();

    assertThat(node.offerAfterReset()).contains(candidate);
  }

  @Test
  void oldHashIsOfferedWithoutWaiting() {
    cluster.joinServing(RotatedSecrets.of(1));
    restart();

    assertThat(node.offerAfterReset()).contains(OLD);
  }

  private void restart() {
    storage.close();
    storage = JournaledNode.started(disk, node.wallet, 2);
    InterruptedCommit.Node parts =
        new InterruptedCommit.Node(
            storage.journal, TestFiles.lane(disk), node::peers, node.search, () -> needsConsent);
    node.aroundRotation =
        ticks -> new InterruptedCommit(ticks, node.candidates, parts, cluster.time);
    node.restart();
  }

  /** Runs two ticks: the first finds the older journal, and the second may read it. */
  private boolean readsJournalAt(SecretHash onChain) {
    for (int tick = 0; tick < 2; tick++) {
      assertThat(node.tickAt(onChain)).isEmpty();
      storage.tick(node.served().secret());
    }
    return storage.values().containsKey("key");
  }
}
