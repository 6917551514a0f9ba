package io.novakms.sync.claim;

import static io.novakms.sync.Replica.SECRET;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.journal.ClaimDisk;
import io.novakms.journal.JournalException.Problem;
import io.novakms.message.Ballot;
import io.novakms.message.ClaimResponse.Verdict;
import io.novakms.message.RecentWrites;
import io.novakms.message.RecordKey;
import io.novakms.message.RecordStamp;
import io.novakms.model.AppId;
import io.novakms.model.KmsException;
import io.novakms.model.Wallet;
import io.novakms.peer.PeerSet;
import io.novakms.quorum.CatchUp;
import io.novakms.quorum.ChainPosition;
import io.novakms.quorum.IncarnationView;
import io.novakms.quorum.Incarnations;
import io.novakms.quorum.KnownIncarnations;
import io.novakms.quorum.MembershipLog;
import io.novakms.quorum.MemoryState;
import io.novakms.quorum.Roster;
import io.novakms.store.DataRecord;
import io.novakms.store.DataStore;
import io.novakms.store.StoreLimits;
import io.novakms.store.TestStores;
import io.novakms.store.VectorClock;
import io.novakms.sync.RecordIntake;
import io.novakms.sync.Replica;
import io.novakms.testing.ManualTime;
import io.novakms.testing.Members;
import io.novakms.testing.MemoryTrust;
import java.time.Duration;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What a member of three knows of its claims after a restart, without asking the others. */
class ClaimJournalTest {
  private static final Wallet SELF = Members.wallet(1);
  private static final Wallet B = Members.wallet(2);
  private static final Wallet C = Members.wallet(3);
  private static final PeerSet PEERS =
      Members.peers(
          Members.peer(B, Members.KEY, "http://b"), Members.peer(C, Members.KEY, "http://c"));
  private static final RecordKey KEY = new RecordKey(AppId.of(2), "key");
  private static final RecordStamp PRECEDING = new RecordStamp(3, 4);

  private final ManualTime time = new ManualTime();
  private final DataStore store =
      TestStores.inMemory(SELF, StoreLimits.of(Replica.LIMITS), time, new Random(1));
  private final Ballot ballot = new Ballot(time.millis(), 7);
  private final DataRecord record =
      new DataRecord(KEY.key(), new byte[32], VectorClock.EMPTY, ballot.timeMs(), 0);
  private final Proposal proposal = new Proposal(ballot, Optional.of(record), RecentWrites.NONE);
  private ClaimDisk disk = new ClaimDisk();
  private boolean mayWrite = true;
  private boolean isIntroduced = true;
  private KnownIncarnations ofRecords;
  private CatchUp records;
  private KnownIncarnations incarnations;
  private ClaimMemory memory;
  private ClaimRecovery recovery;
  private ClaimMember member;
  private ClaimJournal journal;

  @BeforeEach
  void startAndCopyTheOthers() {
    store.switchTo(SECRET.hash());
    ofRecords = newIncarnations();
    start();
    for (Wallet other : Set.of(B, C)) {
      Incarnations known = incarnations.own().known().with(other, 1);
      recovery.merged(
          incarnations.incarnation(), new MemoryState(new IncarnationView(other, 1, known), true));
    }
  }

  @Test
  void promiseProposalAndIdsAreBack() {
    keep();
    vote();
    member.traces.ids.add(KEY, 9, ballot.timeMs());
    long sinceMs = member.traces.memorySinceMs();

    restart();

    assertThat(hasAllClaims()).isTrue();
    assertThat(recovery.forgottenMs()).isNegative();
    assertThat(memory.of(KEY).promised()).isEqualTo(ballot);
    assertThat(memory.of(KEY).preceding()).isEqualTo(PRECEDING);
    assertThat(memory.of(KEY).accepted()).isEqualTo(proposal);
    assertThat(memory.of(KEY).isVote()).isTrue();
    assertThat(member.traces.ids.firstClaimMs(KEY, 9)).isEqualTo(ballot.timeMs());
    assertThat(member.traces.memorySinceMs()).isEqualTo(sinceMs);
  }

  @Test
  void restoredMemberStillAsksTheOthers() {
    keep();

    restart();

    assertThat(recovery.missing()).containsExactly(B, C);
  }

  @Test
  void readsCountAProposalOnlyOnceItIsOnTheDisk() {
    keep();
    vote();
    assertThat(memory.of(KEY).isVote()).isFalse();

    disk.sync();

    assertThat(memory.of(KEY).isVote()).isTrue();
  }

  @Test
  void nothingIsWrittenBeforeAllMembersCanReadIt() {
    mayWrite = false;
    keep();
    vote();

    restart();

    assertThat(disk.durable().hadAny()).isFalse();
    assertThat(hasAllClaims()).isFalse();
  }

  @Test
  void claimsFromBeforeTheSwitchAreCopiedInSteps() {
    for (int i = 0; i < 2_500; i++) {
      memory.promise(new RecordKey(KEY.app(), "key-" + i), ballot, PRECEDING);
    }
    journal.keep(SECRET);
    assertThat(disk.unsynced()).isLessThan(1_100);

    restart();

    assertThat(hasAllClaims()).isTrue();
    assertThat(memory.keys()).isEqualTo(2_500);
  }

  @Test
  void crashDuringTheSwitchLeavesTheClaimsIncomplete() {
    vote();
    journal.keep(SECRET);

    disk.restart(1);
    start();
    keep();

    assertThat(hasAllClaims()).isFalse();
  }

  @Test
  void newJournalGetsTheClaimsFromMemory() {
    keep();
    vote();
    disk = new ClaimDisk();
    keep();

    restart();

    assertThat(hasAllClaims()).isTrue();
    assertThat(memory.of(KEY).accepted()).isEqualTo(proposal);
  }

  @Test
  void entriesOfAnEndedIncarnationAreOnlyCopies() {
    keep();
    vote();
    ofRecords.end();

    restart();

    assertThat(hasAllClaims()).isFalse();
    assertThat(memory.of(KEY).accepted()).isEqualTo(proposal);
    assertThat(memory.of(KEY).isVote()).isFalse();
    assertThat(memory.accept(KEY, proposal)).isEqualTo(Verdict.LATER);
  }

  @Test
  void journalThatTurnsOutToBeAnOldCopyStopsCountingForGood() {
    keep();
    restart();

    ofRecords.end();

    assertThat(hasAllClaims()).isFalse();
    keep();
    restart();
    assertThat(hasAllClaims()).isFalse();
  }

  @Test
  void restoredClaimsWaitForTheMembersObjectionsThroughAnyNumberOfRestarts() {
    keep();
    isIntroduced = false;
    restart();
    restart();
    assertThat(hasAllClaims()).isFalse();

    isIntroduced = true;

    assertThat(hasAllClaims()).isTrue();
  }

  @Test
  void restoredClaimsWaitForTheMembershipThatTheFormerProcessKnew() {
    see(Set.of(SELF, B, Members.wallet(4)), 20);
    keep();
    for (int i = 0; i < 2; i++) {
      restart();
      see(Set.of(SELF, B, C), 19);
      keep();
      assertThat(hasAllClaims()).isFalse();
    }

    see(Set.of(SELF, B, Members.wallet(4)), 21);

    assertThat(hasAllClaims()).isTrue();
  }

  @Test
  void idleMemberWritesNothing() {
    see(Set.of(SELF, B, C), 20);
    keep();

    see(Set.of(SELF, B, C), 21);
    journal.keep(SECRET);

    assertThat(disk.unsynced()).isZero();
  }

  @Test
  void knownIncarnationsAreBack() {
    keep();
    incarnations.learn(new IncarnationView(C, 77, Incarnations.NONE));
    assertThat(journal.keep(SECRET)).isNotDone();

    restart();

    assertThat(incarnations.others().of(C)).isEqualTo(77);
  }

  @Test
  void claimsBesideANativeMemberAreNotReliedOn() {
    keep();
    recovery.knowWithoutClaims(Set.of(C));
    keep();

    restart();

    assertThat(hasAllClaims()).isFalse();
  }

  @Test
  void refusedEntryChangesNothing() {
    keep();
    disk.refuse(Optional.of(Problem.BUSY));

    assertThatThrownBy(this::vote).isInstanceOf(KmsException.class);

    assertThat(memory.isEmpty()).isTrue();
  }

  @Test
  void memberWithAFullDiskVotesOnceItsEntriesAreVoid() {
    keep();
    disk.refuse(Optional.of(Problem.FULL));

    assertThat(memory.writer.run(this::vote).durable()).isNotDone();

    assertThat(memory.of(KEY).accepted()).isEqualTo(proposal);
    keep();
    assertThat(disk.durable().standing()).isEmpty();
    disk.refuse(Optional.empty());
    keep();
    restart();
    assertThat(hasAllClaims()).isTrue();
    assertThat(memory.of(KEY).accepted()).isEqualTo(proposal);
  }

  @Test
  void memberVotesFromMemoryUntilItsEntriesFindRoom() {
    disk.refuse(Optional.of(Problem.FULL));
    keep();

    vote();

    assertThat(disk.durable().standing()).isEmpty();
    disk.refuse(Optional.empty());
    keep();
    restart();
    assertThat(hasAllClaims()).isTrue();
    assertThat(memory.of(KEY).accepted()).isEqualTo(proposal);
  }

  @Test
  void healedJournalHasAllClaimsAndIsContinued() {
    keep();
    vote();

    disk.heal();
    journal.keep(SECRET);

    assertThat(disk.unsynced()).isZero();
    restart();
    assertThat(hasAllClaims()).isTrue();
    assertThat(memory.of(KEY).accepted()).isEqualTo(proposal);
  }

  @Test
  void proposalThatTheStoreHasIsNotOpenAgain() {
    keep();
    store.under(SECRET.hash()).merge(KEY.app(), record, B);
    vote();

    restart();

    assertThat(memory.of(KEY).accepted()).isEqualTo(proposal.stored());
  }

  @Test
  void expiredKeyIsNotRestored() {
    keep();
    memory.promise(KEY, ballot, PRECEDING);
    time.advance(RecentWrites.KEPT.plusSeconds(1));
    memory.sweep(_ -> Optional.empty(), 0);

    restart();

    assertThat(memory.isEmpty()).isTrue();
  }

  private Verdict vote() {
    memory.promise(KEY, ballot, PRECEDING);
    return memory.accept(KEY, proposal);
  }

  private boolean hasAllClaims() {
    return recovery.state().isCaughtUp();
  }

  private void see(Set<Wallet> members, long block) {
    Roster roster = new Roster(members, new ChainPosition(block, block));
    records.memberships().merge(MembershipLog.EMPTY.with(roster));
  }

  private void keep() {
    journal.keep(SECRET);
    syncAll();
  }

  private void syncAll() {
    while (disk.unsynced() > 0) {
      disk.sync();
    }
  }

  private void restart() {
    syncAll();
    disk.restart(0);
    time.advance(Duration.ofSeconds(1));
    start();
    keep();
  }

  private void start() {
    records = new CatchUp(ofRecords, new MemoryTrust());
    incarnations = newIncarnations();
    memory = new ClaimMemory(time, new ClaimWriter(() -> disk.log(), Runnable::run, () -> {}));
    Duration ahead = Duration.ofSeconds(10);
    recovery =
        new ClaimRecovery(incarnations, records, () -> isIntroduced, time, time, ahead, ahead);
    recovery.know(PEERS, SELF);
    RecordIntake intake =
        new RecordIntake(store, Replica.VALUES, Replica.LIMITS, time, Replica.ALL_APPS, () -> {});
    member = new ClaimMember(store, intake, records, incarnations, memory, recovery, time, ahead);
    journal = new ClaimJournal(Runnable::run, member, has -> has || mayWrite);
  }

  private KnownIncarnations newIncarnations() {
    return new KnownIncarnations(
        () -> SELF,
        store.feed()::epoch,
        other -> !other.equals(SELF),
        time,
        Optional.empty(),
        Optional.empty());
  }
}
