package io.novakms.secret.rotation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.crypto.MasterSecret;
import io.novakms.model.Reason;
import io.novakms.model.SecretHash;
import io.novakms.registry.InstanceStatus;
import io.novakms.registry.VersionStatus;
import io.novakms.secret.SecretCluster;
import io.novakms.secret.SecretNode;
import io.novakms.secret.TestGenerations;
import io.novakms.tee.SealedSecrets;
import io.novakms.testing.AuditLines;
import io.novakms.testing.RotatedSecrets;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Which hash a member's tick offers after the reset, and how long it keeps a candidate. */
class CommitSafeguardsTest {
  private static final SecretHash OLD = RotatedSecrets.of(1).hash();

  private final SecretCluster cluster = new SecretCluster();
  private final SecretNode node = cluster.joinServing(RotatedSecrets.of(1));
  private final SecretNode other = cluster.joinServing(RotatedSecrets.of(1));
  private final SecretHash candidate = node.rotations.prepare().candidate().hash();
  private final AuditLines audit = new AuditLines();

  @AfterEach
  void stopAudit() {
    audit.close();
  }

  @Test
  void firstTickAfterARestartOffersAndServesThePreparedCandidate() {
    node.rotations.confirm(candidate);
    node.restart();
    other.restart();

    assertThat(node.offerAfterReset()).contains(candidate);
    assertThat(other.tickAt(candidate)).isEmpty();
    assertThat(other.served().secret().isDestroyed()).isFalse();
    assertThat(other.keystore.candidates()).isEmpty();
  }

  @Test
  void unconfirmedCandidateIsNotOfferedEvenIfAnOperatorNamesIt() {
    assertThat(node.offerAfterReset()).contains(OLD);

    node.choice.use(candidate);
    assertThat(node.offerAfterReset()).contains(OLD);
  }

  @Test
  void candidateIsNotOfferedInPlaceOfASecretThatItDoesNotExtend() {
    node.rotations.confirm(candidate);
    SecretHash chosen = RotatedSecrets.of(9).hash();
    node.choice.use(chosen);

    assertThat(node.offerAfterReset()).contains(chosen);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void recipientThatLeavesInTheBlockOfTheResetCancelsTheRotation(boolean staysListed) {
    node.rotations.confirm(candidate);
    cluster.remove(other.wallet);
    if (staysListed) {
      cluster.register(other.wallet, InstanceStatus.ACTIVE, true, VersionStatus.REVOKED);
    }
    assertThat(node.offerAfterReset()).contains(OLD);

    cluster.register(other.wallet, InstanceStatus.ACTIVE, true, VersionStatus.ENROLLED);
    node.restart();
    assertThat(node.offerAfterReset()).as("after the recipient's return").contains(OLD);
  }

  @Test
  void anotherSecretOnTheChainCancelsTheRotation() {
    node.rotations.confirm(candidate);
    assertThat(node.receive(RotatedSecrets.of(9))).isEmpty();
    assertThat(node.tickAt(OLD)).isEmpty();

    assertThat(node.offerAfterReset()).contains(OLD);
  }

  @Test
  void cancelledCandidateIsServedIfItsHashLandsNevertheless() {
    node.rotations.abort();
    node.tick();
    node.restart();

    assertThat(node.tickAt(candidate)).isEmpty();
  }

  @Test
  void committedCandidateIsKeptUntilTheSecretItselfIsStored() {
    node.keystore.setFull(true);
    assertThat(node.tickAt(candidate)).isEmpty();
    assertThat(audit.lines()).singleElement().asString().contains("rotation.committed");
    assertThat(node.ticks.find(candidate)).isPresent();
    assertThat(node.rotations.status().candidate()).isEmpty();
    assertThat(node.offerAfterReset()).as("although it was never confirmed").contains(candidate);

    node.keystore.setFull(false);
    node.tickAt(candidate);
    assertThat(node.keystore.candidates()).isEmpty();
    assertThat(node.keystore.find(candidate)).isPresent();
  }

  @Test
  void commitDestroysTheCandidatesOfCancelledRotationsEvenIfTheDiskIsFull() {
    MasterSecret cancelled = node.ticks.find(candidate).orElseThrow();
    node.rotations.abort();
    SecretHash next = node.prepareRotation();
    assertThat(cancelled.isDestroyed()).isFalse();
    node.keystore.setFull(true);

    node.tickAt(next);
    assertThat(cancelled.isDestroyed()).isTrue();

    node.keystore.setFull(false);
    node.offerAfterReset();
    assertThat(node.keystore.candidates()).hasSize(1);
  }

  @Test
  void commitThatARestartedNodeFindsIsAuditedOnce() {
    node.restart();
    node.tickAt(candidate);
    node.tick();

    assertThat(audit.lines()).singleElement().asString().contains("rotation.committed");
  }

  @Test
  void commitIsAuditedByANodeThatNeverHeldTheCandidate() {
    SecretNode late = cluster.joinServing(RotatedSecrets.of(1));
    node.tickAt(candidate);
    audit.lines().clear();

    assertThat(late.tick()).isEmpty();
    assertThat(audit.lines()).singleElement().asString().contains("rotation.committed");
  }

  @Test
  void cancellationIsAudited() {
    cluster.remove(other.wallet);
    node.tick();

    assertThat(audit.lines())
        .singleElement()
        .asString()
        .contains("rotation.cancelled", other.wallet + " is no longer a member");
  }

  @Test
  void stoppingDestroysTheCandidateInMemoryAndLeavesTheStoredOne() {
    MasterSecret held = node.ticks.find(candidate).orElseThrow();

    node.candidates.destroy();
    other.rotations.abort();

    assertThat(held.isDestroyed()).isTrue();
    assertThatThrownBy(node.rotations::prepare).hasMessageContaining("could not store");
    assertThat(node.keystore.candidates())
        .extracting(one -> one.secret().hash())
        .containsExactly(candidate);
  }

  @Test
  void lateTickOfAStoppingNodeLoadsNoCandidate() {
    node.restart();
    node.candidates.destroy();

    assertThat(node.tickAt(candidate)).contains(Reason.SECRET_LOST);
  }

  @ParameterizedTest
  @CsvSource({"1, PREPARED", "0, PREPARED 0", "1, LATER 0"})
  void storedCandidateInAnUnknownFormStopsRotationsButNotTheNode(int generation, String state) {
    byte[] words = state.getBytes(StandardCharsets.US_ASCII);
    node.keystore.keepCandidates(
        List.of(new SealedSecrets.Candidate(TestGenerations.secret(generation), words)));
    node.restart();

    assertThat(node.tick()).isEmpty();
    assertThat(node.rotations.abort()).singleElement().asString().contains("could not store");
    assertThat(node.keystore.candidates().get(0).state()).isEqualTo(words);
  }
}
