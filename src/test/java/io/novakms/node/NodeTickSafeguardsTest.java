package io.novakms.node;

import static io.novakms.node.Gates.assertClosed;
import static io.novakms.node.Gates.assertOpen;
import static io.novakms.testing.Refusals.assertRefusedAs;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.model.KmsException.Kind;
import io.novakms.model.NotReady;
import io.novakms.model.Reason;
import io.novakms.model.SecretHash;
import io.novakms.model.Wallet;
import io.novakms.peer.PeerCache;
import io.novakms.peer.PeerSet;
import io.novakms.peer.UrlPolicy;
import io.novakms.registry.Chain;
import io.novakms.registry.ChainSnapshot;
import io.novakms.registry.Member;
import io.novakms.registry.rpc.ChainBlock;
import io.novakms.registry.tx.Submission;
import io.novakms.secret.SecretCheck;
import io.novakms.secret.TestSecrets;
import io.novakms.secret.VerifiedSecret;
import io.novakms.tee.TeeIdentity;
import io.novakms.testing.FakeTee;
import io.novakms.testing.ManualTime;
import io.novakms.testing.Members;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Ticks that pass every check but one. */
class NodeTickSafeguardsTest {
  private static final Duration LEASE = Duration.ofSeconds(45);
  private static final Wallet SELF = Members.wallet(1);
  private static final Member OWN = Members.member(SELF, Members.KEY, "https://self.example");
  private static final VerifiedSecret SECRET = TestSecrets.verified(1);

  private final ManualTime time = new ManualTime();
  private final Gate gate = new Gate(time, time, Duration.ZERO);
  private final FakeTee tee = new FakeTee(SELF, Members.KEY);
  private final List<String> work = new ArrayList<>();
  private Duration age = Duration.ZERO;
  private Duration catchUpTime = Duration.ZERO;
  private Map<Wallet, String> unknown = Map.of();
  private Map<Wallet, String> contradicted = Map.of();
  private String abandonedAt = "";
  private Optional<String> clockFault = Optional.empty();
  private Optional<NotReady> membershipFault = Optional.empty();

  @Test
  void goodTickDoesAllItsWorkWithoutClosingTheGate() {
    tick();
    assertThat(work)
        .containsSubsequence(
            "followSettings", "probePeers", "check", "joinMembers", "catchUp", "pushDeltas");

    tick();

    assertThat(gate.openings()).isOne();
  }

  @Test
  void earlierReadingOfTheOwnRecordShortensTheLease() {
    age = Duration.ofSeconds(40);

    tick();

    assertThat(gate.leaseLeft(gate.serving())).hasSeconds(5);
  }

  @Test
  void tickThatHasWaitedForMostOfALeaseLeavesTheOpeningToTheNext() {
    catchUpTime = LEASE.minusSeconds(1);
    NodeTick tick = nodeTick();

    tick.run(1, gate.takeControl());
    assertThat(gate.openings()).isZero();

    tick.run(2, gate.takeControl());
    assertOpen(gate);
  }

  @Test
  void slowTickRenewsTheLeaseOfAnOpenGate() {
    tick();
    time.advance(Duration.ofSeconds(5));
    catchUpTime = LEASE.minusSeconds(10);

    tick();

    assertThat(gate.leaseLeft(gate.serving())).hasSeconds(10);
  }

  @ParameterizedTest
  @ValueSource(strings = {"old", "unknown", "contradicted"})
  void doubtfulOwnRecordRenewsNoLease(String doubt) {
    tick();
    time.advance(LEASE.minusSeconds(1));
    switch (doubt) {
      case "old" -> age = LEASE;
      case "unknown" -> unknown = Map.of(SELF, doubt);
      default -> contradicted = Map.of(SELF, doubt);
    }

    tick();

    assertOpen(gate);
    time.advance(Duration.ofSeconds(1));
    assertClosed(gate, Reason.CHAIN_UNREACHABLE);
    assertRefusedAs(Kind.UNAVAILABLE, gate::enterAsPeer);
  }

  @Test
  void teeWithTheRegisteredKeyButAnotherWalletClosesTheGate() {
    tee.replacedBy = new TeeIdentity(Members.wallet(2), Members.KEY);

    tick();

    assertClosed(gate, Reason.TEE_KEY_MISMATCH);
  }

  @Test
  void nodeWithAWrongClockNeitherTakesNorPushesData() {
    clockFault = Optional.of("an hour ahead");

    tick();

    assertThat(work).endsWith("check");
  }

  @Test
  void nodeThatCannotJoinTheMembersStaysClosedAndPushesNothing() {
    membershipFault = Optional.of(new NotReady(Reason.DUPLICATE_NODE, "a clone answers"));

    tick();

    assertClosed(gate, Reason.DUPLICATE_NODE);
    assertThat(work).endsWith("catchUp");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "watch",
        "readJournalNote",
        "end",
        "probePeers",
        "prepare",
        "check",
        "joinMembers",
        "exchangeCallers",
        "catchUp"
      })
  void abandonedTickTakesNoFurtherStep(String last) {
    abandonedAt = last;

    tick();

    assertThat(work).endsWith(last);
  }

  private void tick() {
    nodeTick().run(1, gate.takeControl());
  }

  private NodeTick nodeTick() {
    PeerCache peers =
        new PeerCache(() -> SELF, Members.KMS, new UrlPolicy(true, false), time, time, LEASE);
    RecordedSteps steps =
        new RecordedSteps((chain, self, members) -> new SecretCheck.Verified(SECRET), this::did) {
          @Override
          public Optional<NotReady> joinMembers(
              VerifiedSecret secret, PeerSet members, TickGuard guard) {
            return super.joinMembers(secret, members, guard).or(() -> membershipFault);
          }
        };
    return new NodeTick(
        steps.with(new ListingChain(), tee, peers, (block, members) -> clockFault),
        LEASE,
        time,
        time);
  }

  private void did(String name) {
    work.add(name);
    if (name.equals("catchUp")) {
      time.advance(catchUpTime);
    }
    if (name.equals(abandonedAt)) {
      gate.takeControl();
    }
  }

  /** Lists this node, with the doubts that a test has set. */
  private final class ListingChain implements Chain {
    @Override
    public ChainSnapshot read() {
      return new ChainSnapshot(
          new ChainBlock(1, "0x" + "0".repeat(64), time.instant()),
          Optional.of(SECRET.hash()),
          Optional.empty(),
          List.of(OWN),
          Map.of(SELF, age),
          unknown,
          contradicted,
          1);
    }

    @Override
    public Submission submit(SecretHash hash) {
      throw new AssertionError("the chain already has a hash");
    }
  }
}
