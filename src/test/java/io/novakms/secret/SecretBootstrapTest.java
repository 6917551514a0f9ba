package io.novakms.secret;

import static io.novakms.testing.Members.KEY;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.model.Reason;
import io.novakms.model.Wallet;
import io.novakms.peer.Peer;
import io.novakms.peer.PeerSet;
import io.novakms.registry.Member;
import io.novakms.testing.FakeChain;
import io.novakms.testing.FakeTee;
import io.novakms.testing.ManualTime;
import io.novakms.testing.Members;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** How a node waits for another one that has a secret, while the chain shows no hash. */
class SecretBootstrapTest {
  private static final Member SELF = member(1);

  private final ManualTime time = new ManualTime();
  private final MasterSecretHolder holder = new MasterSecretHolder();
  private final FakeChain chain = new FakeChain();
  private Wallet found;
  private boolean isInterrupted;
  private final SecretBootstrap bootstrap =
      new SecretBootstrap(
          holder, new FakeTee(Members.wallet(1), KEY), chain, true, this::search, time);

  @Test
  void nodeWarnsOnceAHolderHasNotSetItsHashInTime() {
    found = Members.wallet(2);
    assertThat(advance()).isEqualTo(Reason.AWAITING_BOOTSTRAP);
    time.advance(SecretBootstrap.PATIENCE.minusNanos(1));
    assertThat(advance()).isEqualTo(Reason.AWAITING_BOOTSTRAP);
    time.advance(Duration.ofNanos(1));
    assertThat(advance()).isEqualTo(Reason.AWAITING_HOLDER);
    assertThat(chain.submitted).isEmpty();
  }

  @Test
  void eachHolderHasTimeOfItsOwn() {
    found = Members.wallet(2);
    advance();
    time.advance(SecretBootstrap.PATIENCE);
    found = Members.wallet(3);

    assertThat(advance()).isEqualTo(Reason.AWAITING_BOOTSTRAP);
  }

  @Test
  void nodeMakesASecretWhereNoOtherHasOne() {
    assertThat(advance()).isEqualTo(Reason.AWAITING_CHAIN);
    assertThat(chain.submitted).containsExactly(holder.secret().orElseThrow().hash());
  }

  @Test
  void interruptedSearchMakesNoSecret() {
    isInterrupted = true;

    assertThat(advance()).isEqualTo(Reason.AWAITING_BOOTSTRAP);

    assertThat(Thread.interrupted()).isTrue();
    assertThat(holder.secret()).isEmpty();
    assertThat(chain.submitted).isEmpty();
  }

  private Reason advance() {
    PeerSet peers =
        ListedPeers.of(Members.snapshot(1, Optional.empty(), SELF, member(2), member(3)));
    return bootstrap.advance(SELF, peers, own -> Optional.of(own.hash())).reason();
  }

  private Optional<Peer> search(PeerSet peers) throws InterruptedException {
    if (isInterrupted) {
      throw new InterruptedException();
    }
    return Optional.ofNullable(found).flatMap(peers::peer);
  }

  private static Member member(int number) {
    Wallet wallet = Members.wallet(number);
    return Members.member(wallet, KEY, "https://node-" + number + ".example");
  }
}
