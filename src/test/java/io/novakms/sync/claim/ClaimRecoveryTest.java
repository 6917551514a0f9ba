package io.novakms.sync.claim;

import static io.novakms.testing.Members.wallet;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.journal.IncarnationMark.Basis;
import io.novakms.model.Wallet;
import io.novakms.peer.PeerSet;
import io.novakms.quorum.CatchUp;
import io.novakms.quorum.IncarnationView;
import io.novakms.quorum.Incarnations;
import io.novakms.quorum.KnownIncarnations;
import io.novakms.quorum.Members;
import io.novakms.quorum.MemoryState;
import io.novakms.secret.TestSecrets;
import io.novakms.testing.ManualTime;
import io.novakms.testing.MemoryTrust;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** When a member that forgot its claims takes part again. */
class ClaimRecoveryTest {
  private static final Wallet SELF = wallet(1);
  private static final Wallet B = wallet(2);
  private static final Wallet C = wallet(3);
  private static final Wallet D = wallet(4);
  private static final Duration AHEAD = Duration.ofSeconds(10);
  private static final Duration LEASE = Duration.ofMinutes(2);

  private final ManualTime time = new ManualTime();
  private final UUID memory = UUID.randomUUID();
  private final KnownIncarnations incarnations =
      new KnownIncarnations(
          () -> SELF,
          () -> memory,
          other -> !other.equals(SELF),
          time,
          Optional.empty(),
          Optional.empty());
  private final CatchUp records = new CatchUp(incarnations, new MemoryTrust());
  private final ClaimRecovery recovery =
      new ClaimRecovery(incarnations, records, () -> true, time, time, AHEAD, LEASE);

  @Test
  void oneOfThreeNeedsBothOthers() {
    know(B, C);
    assertThat(isCaughtUp()).isFalse();
    merge(B, true);
    assertThat(isCaughtUp()).isFalse();
    assertThat(recovery.missing()).containsExactly(C);
    merge(C, true);
    assertThat(isCaughtUp()).isTrue();
  }

  @Test
  void memberThatWasGivenUpIsAwaitedUntilForgottenBallotsHaveEnded() {
    records.begin(TestSecrets.secret(1).hash(), true, false);
    records.know(new Members(Set.of(B, C), Set.of()));
    records.watch(C::equals);
    incarnations.relyOn(Basis.CONSENT, incarnations.incarnation());
    Incarnations known = Incarnations.NONE.with(SELF, incarnations.incarnation());
    records.merged(records.incarnation(), new MemoryState(new IncarnationView(B, 5, known), true));
    know(B, C);
    merge(B, true);
    time.advance(AHEAD);
    assertThat(isCaughtUp()).isFalse();

    time.advance(Duration.ofMillis(1));

    assertThat(isCaughtUp()).isTrue();
  }

  /** The simulation is repeatable only if this order is the same in every JVM. */
  @Test
  void missingMembersAreListedInTheOrderOfTheirWallets() {
    Wallet[] others = IntStream.range(2, 40).mapToObj(i -> wallet(i * i)).toArray(Wallet[]::new);
    know(others);
    assertThat(List.copyOf(recovery.missing())).hasSameSizeAs(others).isSorted();
  }

  @Test
  void membersThatStartTogetherTakePartOnceAllHaveAsked() {
    know(B, C);
    merge(B, false);
    merge(C, false);
    assertThat(isCaughtUp()).isTrue();
  }

  @Test
  void memberThatRestartsAfterItWasMergedIsAskedAgain() {
    know(B, C);
    merge(B, false);
    incarnations.learn(new IncarnationView(B, 6, Incarnations.NONE));
    merge(C, false);
    assertThat(isCaughtUp()).isFalse();
    assertThat(recovery.missing()).containsExactly(B);
  }

  @Test
  void whatWasGivenToAFormerIncarnationDoesNotCount() {
    know(B, C);
    merge(B, true);
    recovery.merged(
        incarnations.incarnation(),
        new MemoryState(new IncarnationView(C, 5, Incarnations.NONE), true));
    assertThat(isCaughtUp()).isFalse();
  }

  @Test
  void mayHaveForgottenPromisesUpToItsStart() {
    know(B, C);
    assertThat(recovery.forgottenMs()).isEqualTo(time.millis() + AHEAD.toMillis());
    merge(B, true);
    merge(C, true);
    assertThat(recovery.forgottenMs()).isNegative();
  }

  @Test
  void memberThatLeavesChangesNothing() {
    know(B, C, D);
    merge(B, true);
    merge(C, true);
    know(B, C);
    assertThat(recovery.isChanging()).isFalse();
    assertThat(isCaughtUp()).isTrue();
  }

  @Test
  void twoThatLeaveAtOnceStopAllUntilEachNodeKnowsItAndHasWhatTheOthersKeep() {
    know(B, C, D);
    merge(B, true);
    merge(C, true);
    know(B);
    assertThat(recovery.isChanging()).isTrue();
    assertThat(isCaughtUp()).isFalse();
    merge(B, false);
    assertThat(isCaughtUp()).isTrue();
    assertThat(recovery.isChanging()).isTrue();
    time.advance(LEASE.plusSeconds(1));
    assertThat(recovery.isChanging()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void departuresAtDifferentTicksAddUpOnlyWithinALease(boolean isWithinLease) {
    know(B, C, D);
    merge(B, true);
    merge(C, true);
    know(B, C);

    time.advance(isWithinLease ? LEASE : LEASE.plusSeconds(1));
    know(B);

    assertThat(recovery.isChanging()).isEqualTo(isWithinLease);
    assertThat(isCaughtUp()).isEqualTo(!isWithinLease);
    merge(B, false);
    know(B);
    assertThat(isCaughtUp()).isTrue();
  }

  @Test
  void nothingIsDecidedBeforeTheMembersAreKnown() {
    assertThat(recovery.isChanging()).isTrue();

    know(B, C);

    assertThat(recovery.isChanging()).isFalse();
  }

  private boolean isCaughtUp() {
    return recovery.state().isCaughtUp();
  }

  private void merge(Wallet from, boolean isCaughtUp) {
    Incarnations known = new Incarnations(Map.of(SELF, incarnations.incarnation()));
    recovery.merged(
        incarnations.incarnation(),
        new MemoryState(new IncarnationView(from, 5, known), isCaughtUp));
  }

  private void know(Wallet... others) {
    Map<Wallet, String> all =
        Arrays.stream(others).collect(Collectors.toMap(one -> one, one -> "not readable"));
    recovery.know(
        new PeerSet(
            Map.of(),
            all,
            Set.of(),
            Map.of(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty()),
        SELF);
  }
}
