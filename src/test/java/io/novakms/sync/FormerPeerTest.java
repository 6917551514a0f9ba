package io.novakms.sync;

import static io.novakms.sync.Replica.APP;
import static io.novakms.sync.Replica.SECRET;
import static io.novakms.sync.TestCluster.TICK;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.crypto.CryptoProviders;
import io.novakms.peer.PeerFaults;
import io.novakms.store.TestStores;
import io.novakms.sync.lookup.UndecidedException;
import io.novakms.testing.FormerNode;
import io.novakms.testing.Members;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A node of this build beside two of the first release, as in the middle of an upgrade. */
class FormerPeerTest {
  private final TestCluster cluster = TestCluster.immediate(1);
  private final Replica node = cluster.get(0);
  private final FormerNode one = former(100);
  private final FormerNode other = former(101);
  private final ModelHost oneHost = cluster.join(new ModelHost(one));
  private final ModelHost otherHost = cluster.join(new ModelHost(other));

  private FormerNode former(int number) {
    return new FormerNode(
        Members.wallet(number),
        SECRET,
        cluster.time,
        CryptoProviders.available(),
        new SecureRandom());
  }

  @BeforeEach
  void join() {
    for (FormerNode former : List.of(one, other)) {
      for (int i = 0; i < 700; i++) {
        former.put(APP, "of " + former.wallet() + " " + i, "v", 0);
      }
    }
    cluster.pass(TICK.multipliedBy(3));
  }

  @Test
  void nodeIsCaughtUpOnceItHasWhatBothHold() {
    assertThat(node.catchUp.status().waitingFor()).isEmpty();
    assertThat(node.catchUp.status().isCaughtUp()).isTrue();
    assertThat(node.contents()).hasSize(1400);
    assertThat(node.find("never")).isEmpty();
  }

  @Test
  void nodeCatchesUpAlsoWhereOneIsDrainedOrWasClosedWhenItWasLastLookedAt() {
    other.drained = true;
    one.closed = true;
    node.restart();
    cluster.pass(TICK);
    one.closed = false;

    cluster.pass(TICK.multipliedBy(3));

    assertThat(node.catchUp.status().isCaughtUp()).isTrue();
  }

  @Test
  void pageThatIsRefusedOnceCostsNoneOfThoseBeforeIt() {
    AtomicInteger pages = new AtomicInteger();
    cluster.join(
        new ModelHost(
            one.wallet(),
            one::status,
            (from, body) -> {
              boolean isPage = body.path("type").asText().equals("snapshot_page");
              if (isPage && pages.incrementAndGet() % 2 == 0) {
                throw PeerFaults.refused(403);
              }
              return one.answer(from, body);
            }));
    node.restart();

    cluster.pass(TICK.multipliedBy(3));

    assertThat(node.catchUp.status().isCaughtUp()).isTrue();
  }

  @Test
  void valueThatOneTookJustNowIsFoundAndNoMissIsALie() {
    other.put(APP, "k", "just now", 0);

    assertThat(node.find("k")).contains("just now");
    cluster.time.advance(Duration.ofMillis(5));
    TestStores.delete(node.store, APP, "k");
    cluster.time.advance(Duration.ofMillis(5));
    other.put(APP, "k", "anew", 0);
    assertThat(node.find("k")).contains("anew");
  }

  @Test
  void questionTakesOnlyWhatChanged() {
    node.find("never");
    node.find("never");
    cluster.network.sent.clear();
    one.put(APP, "k", "v", 0);

    assertThat(node.find("never")).isEmpty();

    assertThat(cluster.network.sent).hasSizeLessThan(10);
    assertThat(node.get("k")).isEqualTo("v");
  }

  @Test
  void oneThatIsDownKeepsNoMissFromBeingAnswered() {
    oneHost.up = false;

    assertThat(node.find("never")).isEmpty();

    otherHost.up = false;
    assertThatThrownBy(() -> node.find("never")).isInstanceOf(UndecidedException.class);
    // What an operator says to be lost is waited for no more.
    cluster.pass(TICK);
    node.catchUp.lost(List.of(other.wallet()));
    assertThat(node.find("never")).isEmpty();
  }

  @Test
  void oneWhoseServerRunsWithoutItCountsAsDown() {
    oneHost.isServerOnly = true;

    assertThat(node.find("never")).isEmpty();
  }

  @Test
  void whatOneTookWhileItWasCutOffIsFoundAsSoonAsItIsBack() {
    oneHost.up = false;
    cluster.pass(Replica.PROBE_TTL.multipliedBy(2));
    one.put(APP, "k", "v", 0);
    oneHost.up = true;

    assertThat(node.find("k")).contains("v");
  }

  @Test
  void itRemembersWhatExpired() {
    one.put(APP, "k", "for ever", 0);
    while (one.push(node.wallet, body -> oneHost.isTaken(node, body))) {
      // The next batch.
    }
    cluster.time.advance(Duration.ofMillis(5));
    node.put(APP, "k", "short", Duration.ofMillis(1000));
    cluster.time.advance(Duration.ofSeconds(2));

    cluster.pass(Replica.INTERVAL.multipliedBy(2));

    assertThat(one.get(APP, "k")).isEmpty();
    assertThat(other.get(APP, "k")).isEmpty();
  }
}
