package io.novakms.secret;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.config.KmsConfig.Continuity;
import io.novakms.crypto.MasterSecret;
import io.novakms.disk.FileDisk;
import io.novakms.model.Reason;
import io.novakms.model.SecretHash;
import io.novakms.model.SecretHolding;
import io.novakms.model.Wallet;
import io.novakms.registry.tx.Submission;
import io.novakms.testing.RotatedSecrets;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which secrets a tick serves and offers, given those that the node has served before. */
class ContinuitySafeguardsTest {
  private static final Continuity ASK = new Continuity(true, false, Optional.empty());
  private static final SecretHash FIRST = RotatedSecrets.of(1).hash();
  private static final SecretHash ROTATED = RotatedSecrets.of(1, 2).hash();
  private static final SecretHash UNRELATED = RotatedSecrets.of(9).hash();

  private final SecretCluster cluster = new SecretCluster();
  private final SecretNode node = cluster.join();

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void hashFromBeforeARotationIsNeitherServedNorOffered(boolean restartsWithOldSeed) {
    node.receive(RotatedSecrets.of(1));
    node.receive(RotatedSecrets.of(1, 2));
    if (restartsWithOldSeed) {
      node.restart(MasterSecretHolder.seeded(RotatedSecrets.of(1)));
    }

    assertThat(node.tickAt(FIRST)).contains(Reason.SECRET_ROLLED_BACK);
    assertThat(node.offerAfterReset()).contains(ROTATED);
    node.choice.use(FIRST);
    assertThat(node.tickAt(FIRST)).contains(Reason.SECRET_ROLLED_BACK);
    assertThat(node.offerAfterReset()).contains(ROTATED);
    assertThat(node.tickAt(ROTATED)).isEmpty();
  }

  @Test
  void peerCannotSupplyAnotherContinuationOfASupersededSecret() {
    node.receive(RotatedSecrets.of(1, 2));

    cluster.joinServing(RotatedSecrets.of(1, 7, 8));
    assertThat(node.tick()).contains(Reason.SECRET_ROLLED_BACK);
    cluster.joinServing(RotatedSecrets.of(1, 2, 3));
    assertThat(node.tick()).isEmpty();
  }

  @Test
  void pinnedNodeServesOnlyItsOriginWhateverTheOperatorChooses() {
    restart(new Continuity(false, false, Optional.of(ROTATED)));
    node.choice.use(UNRELATED);

    assertThat(node.receive(RotatedSecrets.of(9))).contains(Reason.SECRET_WRONG_ORIGIN);
    assertThat(node.offerAfterReset()).isEmpty();
    assertThat(node.receive(RotatedSecrets.of(1, 7))).contains(Reason.SECRET_WRONG_ORIGIN);
    assertThat(node.receive(RotatedSecrets.of(1, 2, 3))).isEmpty();
  }

  @Test
  void nodeThatAsksServesAnUnrelatedSecretOnlyWithConsent() {
    node.receive(RotatedSecrets.of(1));
    restart(ASK);

    assertThat(node.receive(RotatedSecrets.of(9))).contains(Reason.SECRET_NEEDS_CONSENT);
    assertThat(node.offerAfterReset()).contains(FIRST);
    node.choice.use(ROTATED);
    assertThat(node.tickAt(UNRELATED)).contains(Reason.SECRET_NEEDS_CONSENT);

    node.choice.use(UNRELATED);
    assertThat(node.tick()).isEmpty();
    assertThat(node.continuity.standing().chosen()).isEmpty();
    assertThat(node.continuity.standing().replaced()).isEmpty();
  }

  @Test
  void nodeThatAsksServesNothingUntilItCanReadItsDirectory(@TempDir Path parent)
      throws IOException {
    Path data = Files.createDirectory(parent.resolve("data"));
    node.disk = Optional.of(new FileDisk(data));
    Path away = Files.move(data, parent.resolve("away"));
    restart(ASK);
    assertThat(node.receive(RotatedSecrets.of(1))).contains(Reason.JOURNAL_UNUSABLE);

    Files.move(away, data);
    assertThat(node.tick()).isEmpty();
  }

  @Test
  void replacementWithoutConsentIsReportedUntilAnOperatorAcceptsIt() {
    node.receive(RotatedSecrets.of(1));
    node.receive(RotatedSecrets.of(9));
    node.tick();
    assertThat(node.continuity.standing().replaced()).contains(FIRST.toString());

    node.choice.use(UNRELATED);
    node.tick();
    assertThat(node.continuity.standing().replaced()).isEmpty();
  }

  @Test
  void originSettingCountsAsConsent() {
    node.receive(RotatedSecrets.of(1));
    restart(new Continuity(true, false, Optional.of(UNRELATED)));

    assertThat(node.receive(RotatedSecrets.of(9))).isEmpty();
    assertThat(node.continuity.standing().replaced()).isEmpty();
  }

  @Test
  void servedSecretIsOfferedInsteadOfAnUnrelatedSeed() {
    node.receive(RotatedSecrets.of(1));
    node.restart(MasterSecretHolder.seeded(RotatedSecrets.of(9)));

    assertThat(node.offerAfterReset()).contains(FIRST);
    assertThat(node.tickAt(UNRELATED)).isEmpty();
  }

  @Test
  void statusReportsAStoredSecretAtOnceButAsVerifiedOnlyAfterATick() {
    assertThat(holding()).isEqualTo(SecretHolding.NONE);
    node.receive(RotatedSecrets.of(1));
    node.restart();

    assertThat(holding()).isEqualTo(SecretHolding.UNVERIFIED);
    node.tick();
    assertThat(holding()).isEqualTo(SecretHolding.VERIFIED);
    node.offerAfterReset();
    assertThat(holding()).isEqualTo(SecretHolding.UNVERIFIED);
  }

  @Test
  void unreadableKeystoreClosesTheNodeUntilItIsRepaired() {
    node.receive(RotatedSecrets.of(1));
    node.keystore.setUnreadable(true);
    node.restart();

    assertThat(node.tick()).contains(Reason.SECRET_UNREADABLE);
    assertThat(node.offerAfterReset()).isEmpty();
    node.keystore.setUnreadable(false);
    assertThat(node.offerAfterReset()).contains(FIRST);
  }

  @Test
  void generatedSecretCountsAsNewOnlyUntilItIsRotated() {
    node.tickAt(node.offerAfterReset().orElseThrow());
    assertThat(isNew()).isTrue();

    node.tickAt(node.prepareRotation());
    assertThat(node.holder.status().origin()).isEqualTo(SecretStatus.Origin.GENERATED);
    assertThat(isNew()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void seedCountsAsNewOnlyIfTheChainHadNoHash(boolean hadNoHash) {
    node.restart(MasterSecretHolder.seeded(RotatedSecrets.of(1)));
    if (hadNoHash) {
      node.offerAfterReset();
    }

    node.tickAt(FIRST);
    assertThat(isNew()).isEqualTo(hadNoHash);
    node.receive(RotatedSecrets.of(9));
    assertThat(isNew()).as("a secret from elsewhere").isFalse();
  }

  @Test
  void secretThatHasServedIsNotWithdrawnIfItsHashCannotBeSetAgain() {
    SecretHash generated = node.offerAfterReset().orElseThrow();
    node.tickAt(generated);
    cluster.chain.submission = new Submission(Submission.State.UNPAYABLE, "0x", "no ether");

    node.offerAfterReset();

    assertThat(node.holder.lastVerified().map(VerifiedSecret::hash)).contains(generated);
  }

  @Test
  void supersededSecretStaysUsableForLateRequestsUntilTheNodeStops() {
    MasterSecret first = RotatedSecrets.of(1);
    node.receive(first);
    node.receive(RotatedSecrets.of(1, 2));
    assertThat(first.isDestroyed()).isFalse();

    node.holder.destroy();

    assertThat(first.isDestroyed()).isTrue();
    assertThat(node.tick()).as("a late tick loads nothing").contains(Reason.SECRET_LOST);
  }

  @Test
  void secretIsReportedLostOnlyIfNoMemberMayHaveIt() {
    SecretNode other = cluster.join();
    assertThat(node.tickAt(FIRST)).contains(Reason.SECRET_LOST);
    other.drops = request -> true;
    assertThat(node.tick()).contains(Reason.SECRET_UNAVAILABLE);

    other.drops = request -> false;
    other.status.put("master_secret_initialized", true);
    assertThat(node.tick()).contains(Reason.SECRET_UNAVAILABLE);
    other.receive(RotatedSecrets.of(9));
    assertThat(node.tickAt(FIRST)).contains(Reason.SECRET_LOST);

    cluster.hideRecord(other.wallet);
    assertThat(node.tick()).contains(Reason.SECRET_UNAVAILABLE);
  }

  @Test
  void hashThatKeepsChangingDoesNotCrowdOutAServedSecret() {
    node.keystore.setFull(true);
    node.receive(RotatedSecrets.of(1));
    node.receive(RotatedSecrets.of(9));
    for (int i = 0; i < MasterSecretHolder.MAX_SPARE; i++) {
      node.tickAt(i % 2 == 0 ? FIRST : UNRELATED);
    }
    node.receive(RotatedSecrets.of(5));
    node.tickAt(FIRST);

    assertThat(node.tickAt(RotatedSecrets.of(5).hash())).isEmpty();
  }

  @Test
  void earlierGenerationsDoNotCrowdOutTheNewest() {
    node.keystore.setFull(true);
    for (int generation = 0; generation <= MasterSecretHolder.MAX_SPARE; generation++) {
      node.receive(TestGenerations.secret(generation));
    }
    SecretHash newest = node.served().hash();
    node.receive(RotatedSecrets.of(9));

    assertThat(node.tickAt(newest)).isEmpty();
  }

  @Test
  void lateTickOfAStoppingNodeDoesNotReviveAFormerSecret() {
    node.receive(RotatedSecrets.of(1));
    node.receive(RotatedSecrets.of(9));

    node.holder.destroy();

    assertThat(node.tickAt(FIRST)).contains(Reason.SECRET_LOST);
  }

  @Test
  void secondCopyOfASecretIsDestroyed() {
    node.receive(RotatedSecrets.of(1));
    MasterSecret copy = RotatedSecrets.of(1);

    node.holder.loaded(copy);

    assertThat(copy.isDestroyed()).isTrue();
  }

  @Test
  void refusedSecretIsNotOfferedAsANewOne(@TempDir Path data) throws IOException {
    Files.createFile(data.resolve("custody-2518c46a00112233.json"));
    node.disk = Optional.of(new FileDisk(data));
    restart(ASK);
    assertThat(node.receive(RotatedSecrets.of(1))).contains(Reason.SECRET_NEEDS_CONSENT);
    assertThat(node.receive(RotatedSecrets.of(9))).contains(Reason.SECRET_NEEDS_CONSENT);

    node.choice.allowNew();

    assertThat(node.offerAfterReset()).get().isNotIn(FIRST, UNRELATED);
  }

  @Test
  void tickAsksAtMostEightMembersAtOnceAndTheNextTickAsksTheOthers() {
    Set<Wallet> asked = new HashSet<>();
    for (int i = 0; i < 9; i++) {
      SecretNode silent = cluster.join();
      silent.drops =
          request -> {
            asked.add(silent.wallet);
            return true;
          };
    }

    node.tickAt(FIRST);
    assertThat(asked).hasSize(8);
    node.tick();
    assertThat(asked).hasSize(9);
  }

  private void restart(Continuity rules) {
    node.rules = rules;
    node.restart();
  }

  private SecretHolding holding() {
    return node.continuity.standing().holding();
  }

  private boolean isNew() {
    return node.holder.isNew(node.served());
  }
}
