package io.novakms.secret;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.crypto.MasterSecret;
import io.novakms.diagnostics.CacheCounts;
import io.novakms.model.AppId;
import io.novakms.peer.Peer;
import io.novakms.secret.SecretStatus.Origin;
import io.novakms.testing.Members;
import org.junit.jupiter.api.Test;

class MasterSecretHolderTest {
  private static final Peer PEER =
      Members.peer(Members.wallet(2), Members.KEY, "https://node-2.example");

  private final MasterSecretHolder holder = new MasterSecretHolder();

  @Test
  void secretIsMadeWithoutALock() {
    holder.propose(
        () -> {
          assertThat(Thread.holdsLock(holder)).isFalse();
          return TestSecrets.secret(1);
        });

    assertThat(holder.secret()).contains(TestSecrets.secret(1));
    assertThat(holder.status().origin()).isEqualTo(Origin.GENERATED);
  }

  @Test
  void secretThatWasWithdrawnIsTakenAgainBeforeAnotherIsMade() {
    holder.propose(() -> TestSecrets.secret(1));
    holder.withdraw();
    assertThat(holder.secret()).isEmpty();

    holder.propose(() -> TestSecrets.secret(2));

    assertThat(holder.secret()).contains(TestSecrets.secret(1));
  }

  @Test
  void formerSecretComesBackWithItsHash() {
    holder.synced(TestSecrets.secret(1), PEER);
    VerifiedSecret first = holder.verify(TestSecrets.secret(1).hash()).orElseThrow();
    holder.synced(TestSecrets.secret(2), PEER);
    holder.verify(TestSecrets.secret(2).hash()).orElseThrow();

    VerifiedSecret again = holder.verify(TestSecrets.secret(1).hash()).orElseThrow();

    assertThat(again).isSameAs(first);
    assertThat(again.secret().isDestroyed()).isFalse();
    assertThat(holder.status().origin()).isEqualTo(Origin.SYNCED);
    assertThat(holder.verify(TestSecrets.secret(2).hash())).isPresent();
  }

  @Test
  void seedThatTheChainDoesNotShowStaysAtHand() {
    MasterSecretHolder seeded = MasterSecretHolder.seeded(TestSecrets.secret(1));
    seeded.synced(TestSecrets.secret(2), PEER);
    seeded.verify(TestSecrets.secret(2).hash()).orElseThrow();

    assertThat(seeded.verify(TestSecrets.secret(1).hash())).isPresent();
    assertThat(seeded.status().origin()).isEqualTo(Origin.SEEDED);
  }

  @Test
  void secretThatThisNodeMadeIsNotPushedOutByThoseOfPeers() {
    holder.propose(() -> TestSecrets.secret(1));
    for (int secret = 2; secret < 3 * MasterSecretHolder.MAX_SPARE; secret++) {
      holder.synced(TestSecrets.secret(secret), PEER);
      holder.verify(TestSecrets.secret(secret).hash()).orElseThrow();
    }

    assertThat(holder.verify(TestSecrets.secret(1).hash())).isPresent();
    assertThat(holder.status().origin()).isEqualTo(Origin.GENERATED);
  }

  @Test
  void allOfThemAreDestroyedAtTheEnd() {
    MasterSecret first = TestSecrets.secret(1);
    MasterSecret second = TestSecrets.secret(2);
    holder.synced(first, PEER);
    holder.verify(first.hash());
    holder.synced(second, PEER);
    holder.verify(second.hash());

    holder.destroy();

    assertThat(first.isDestroyed()).isTrue();
    assertThat(second.isDestroyed()).isTrue();
  }

  @Test
  void secretThatThisNodeDidNotMakeIsNeitherWithdrawnNorOffered() {
    MasterSecretHolder seeded = MasterSecretHolder.seeded(TestSecrets.secret(1));
    seeded.withdraw();
    assertThat(seeded.secret()).contains(TestSecrets.secret(1));

    seeded.propose(() -> TestSecrets.secret(2));
    assertThat(seeded.secret()).contains(TestSecrets.secret(2));
  }

  @Test
  void recoveredSecretThatAPeerGaveMeanwhileIsDestroyed() {
    holder.synced(TestSecrets.secret(1), PEER);
    MasterSecret same = TestSecrets.secret(1);

    assertThat(holder.recovered(same, same.hash())).isTrue();

    assertThat(same.isDestroyed()).isTrue();
    assertThat(holder.status().origin()).isEqualTo(Origin.SYNCED);
  }

  @Test
  void secretThatComesAfterTheEndIsDestroyed() {
    holder.destroy();
    MasterSecret given = TestSecrets.secret(1);
    MasterSecret recovered = TestSecrets.secret(2);

    holder.synced(given, PEER);
    assertThat(holder.recovered(recovered, recovered.hash())).isFalse();

    assertThat(given.isDestroyed()).isTrue();
    assertThat(recovered.isDestroyed()).isTrue();
    assertThat(holder.secret()).isEmpty();
  }

  @Test
  void secretOfAPeerThatTheChainNeverShowedIsDestroyedWithTheNextOne() {
    MasterSecret first = TestSecrets.secret(1);
    holder.synced(first, PEER);
    holder.synced(TestSecrets.secret(2), PEER);

    assertThat(first.isDestroyed()).isTrue();
  }

  @Test
  void latestSecretsOfPeersStayAtHand() {
    for (int secret = 1; secret <= 2 * MasterSecretHolder.MAX_SPARE; secret++) {
      holder.synced(TestSecrets.secret(secret), PEER);
      holder.verify(TestSecrets.secret(secret).hash()).orElseThrow();
    }

    int last = 2 * MasterSecretHolder.MAX_SPARE - 1;
    assertThat(holder.verify(TestSecrets.secret(last).hash())).isPresent();
    assertThat(holder.verify(TestSecrets.secret(1).hash())).isEmpty();
  }

  @Test
  void noMoreFormerSecretsAreKeptThanThereIsRoomFor() {
    for (int secret = 1; secret <= MasterSecretHolder.MAX_SPARE + 2; secret++) {
      MasterSecret next = TestSecrets.secret(secret);
      holder.recovered(next, next.hash());
    }

    int lastThatFits = MasterSecretHolder.MAX_SPARE;
    assertThat(holder.verify(TestSecrets.secret(lastThatFits + 1).hash())).isEmpty();
    assertThat(holder.verify(TestSecrets.secret(lastThatFits).hash())).isPresent();
  }

  @Test
  void countsAreThoseOfTheSecretThatIsHeld() {
    assertThat(holder.extractions()).isEqualTo(CacheCounts.NONE);
    assertThat(holder.dataKeys()).isEqualTo(CacheCounts.NONE);

    MasterSecret secret = TestSecrets.secret(1);
    secret.keys().derive(AppId.of(7), "path", "", 32);
    holder.synced(secret, PEER);

    assertThat(holder.extractions()).isEqualTo(new CacheCounts(0, 1));
    assertThat(holder.dataKeys()).isEqualTo(CacheCounts.NONE);
  }
}
