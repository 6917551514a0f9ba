package io.novakms.sync.membership;

import static io.novakms.testing.Members.wallet;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.message.MembershipReport;
import io.novakms.model.SecretHash;
import io.novakms.model.Wallet;
import io.novakms.quorum.CatchUp;
import io.novakms.quorum.ChainPosition;
import io.novakms.quorum.IncarnationView;
import io.novakms.quorum.Incarnations;
import io.novakms.quorum.KnownIncarnations;
import io.novakms.quorum.Members;
import io.novakms.quorum.MembershipLog;
import io.novakms.quorum.Memberships;
import io.novakms.quorum.MemoryState;
import io.novakms.quorum.Roster;
import io.novakms.testing.MemoryTrust;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.node.ObjectNode;

/** A node joins three members, of which some have a debt. */
class DebtInAChangeTest {
  private static final Wallet SELF = wallet(4);
  private static final Set<Wallet> FORMER = Set.of(wallet(1), wallet(2), wallet(3));
  private static final long INCARNATION = 5;

  @ParameterizedTest
  @CsvSource({"1, false, true", "2, false, false", "0, true, false"})
  void nodeIsPreparedOnlyIfNeitherItNorAFormerMajorityIsInDebt(
      int debtors, boolean isInDebt, boolean isPrepared) {
    Memberships memberships = new Memberships();
    MembershipLog log =
        memberships.merge(
            MembershipLog.EMPTY
                .with(new Roster(FORMER, new ChainPosition(1, 1)))
                .with(
                    new Roster(
                        Set.of(wallet(1), wallet(2), wallet(3), SELF), new ChainPosition(2, 2))));
    ChangeProgress progress = new ChangeProgress(memberships);
    MemoryState self = memory(SELF, isInDebt);
    progress.evaluate(self, Set.of());

    for (int i = 1; i <= 3; i++) {
      ObjectNode sent =
          new MembershipReport(log, memory(wallet(i), i <= debtors), Optional.empty()).toResponse();
      progress.copied(
          progress.unfinished().orElseThrow(),
          wallet(i),
          Optional.of(MembershipReport.ofResponse(sent, wallet(i))));
    }

    assertThat(progress.evaluate(self, Set.of())).isEqualTo(isPrepared);
  }

  @ParameterizedTest
  @CsvSource({"2, true", "3, false"})
  void nodeDoesNotCatchUpFromAMajorityThatReportsADebt(int debtors, boolean catchesUp) {
    UUID store = new UUID(0, 0);
    Clock clock = Clock.fixed(Instant.ofEpochMilli(INCARNATION), ZoneOffset.UTC);
    CatchUp catchUp =
        new CatchUp(
            new KnownIncarnations(
                () -> SELF,
                () -> store,
                FORMER::contains,
                clock,
                Optional.empty(),
                Optional.empty()),
            new MemoryTrust());
    catchUp.begin(new SecretHash("22".repeat(32)), false, false);
    catchUp.know(new Members(FORMER, Set.of()));

    for (int i = 1; i <= 3; i++) {
      ObjectNode sent =
          new MembershipReport(MembershipLog.EMPTY, memory(wallet(i), false), Optional.empty())
              .toResponse();
      if (i <= debtors) {
        sent.put("in_debt", true);
      }
      catchUp.merged(INCARNATION, MembershipReport.ofResponse(sent, wallet(i)).memory());
    }

    assertThat(catchUp.status().isCaughtUp()).isEqualTo(catchesUp);
  }

  private static MemoryState memory(Wallet member, boolean isInDebt) {
    return new MemoryState(
        new IncarnationView(member, INCARNATION, Incarnations.NONE.with(SELF, INCARNATION)),
        false,
        isInDebt);
  }
}
