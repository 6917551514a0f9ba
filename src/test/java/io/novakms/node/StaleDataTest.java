package io.novakms.node;

import static io.novakms.store.TestStores.recordsOf;
import static io.novakms.sync.Replica.SECRET;
import static io.novakms.testing.Members.KEY;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.disk.FileDisk;
import io.novakms.disk.TestFiles;
import io.novakms.model.AppId;
import io.novakms.model.KmsException;
import io.novakms.model.NotReady;
import io.novakms.model.Wallet;
import io.novakms.model.WriteConcern;
import io.novakms.peer.Peer;
import io.novakms.peer.PeerSet;
import io.novakms.peer.Probe;
import io.novakms.registry.Instance;
import io.novakms.registry.Member;
import io.novakms.secret.SecretStatus.Origin;
import io.novakms.store.TestStores;
import io.novakms.sync.CaughtUpPoll.Confirmation;
import io.novakms.sync.FakeNetwork;
import io.novakms.sync.Replica;
import io.novakms.sync.TestCluster;
import io.novakms.testing.Members;
import io.novakms.testing.ReportedStatus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What a node does with what it has where others may have forgotten deletions meanwhile. */
class StaleDataTest {
  private static final AppId APP = AppId.of(7);
  private static final Duration RETENTION = Replica.LIMITS.tombstoneRetention();
  private static final Duration STEP = Duration.ofMinutes(30);

  @TempDir Path directory;

  private final TestCluster cluster = new TestCluster(3);
  private final Replica a = cluster.get(0);
  private final Replica b = cluster.get(1);
  private final Replica c = cluster.get(2);
  private StaleData stale;
  private boolean areStatusesForged;
  private boolean isAsked = true;
  private WriteConcern concern = WriteConcern.MAJORITY;

  @BeforeEach
  void allHoldAValue() throws Exception {
    c.restartWithoutSnapshot(Origin.SEEDED);
    stale = fresh();
    c.pull.prepare(SECRET);
    a.put(APP, "deleted", "1");
    a.put(APP, "kept", "2");
    cluster.settle();
    stale.member(cluster.peersOf(c));
  }

  @Test
  void deletedValueDoesNotComeBackWithANodeThatWasOutForLongerThanTheRetention() {
    remove();
    TestStores.delete(a.store, APP, "deleted");
    out(RETENTION.multipliedBy(3));
    assertThat(a.contents()).as("both have forgotten the deletion").hasSize(1);

    assertThat(comeBack()).isEmpty();
    cluster.settle();

    assertThat(c.get(APP, "kept")).isEqualTo("2");
    assertThat(Stream.of(a, b, c).map(node -> node.get(APP, "deleted"))).containsOnlyNulls();
  }

  @Test
  void nodeThatWasOutForLessKeepsWhatOnlyItHas() {
    remove();
    c.put(APP, "only here", "3");
    out(RETENTION.dividedBy(2));

    assertThat(comeBack()).isEmpty();
    cluster.settle();

    assertThat(a.get(APP, "only here")).isEqualTo("3");
  }

  @Test
  void chainThatWasAwayIsNoAbsence() {
    c.put(APP, "only here", "3");
    c.serving = false;
    cluster.pass(RETENTION.multipliedBy(3), STEP);

    assertThat(comeBack()).isEmpty();
    cluster.settle();

    assertThat(a.get(APP, "only here")).isEqualTo("3");
  }

  @Test
  void nodesOfAClusterThatWasOutAsAWholeKeepWhatTheyHave() {
    c.put(APP, "only here", "3");
    cluster.members.clear();
    out(RETENTION.multipliedBy(3));
    cluster.members.addAll(List.of(a, b));
    stale.removed(cluster.peersOf(c));

    assertThat(comeBack()).isEmpty();

    assertThat(c.get(APP, "only here")).isEqualTo("3");
  }

  @Test
  void nothingIsGivenUpBeforeAnotherMemberServes() {
    outForLong();
    a.serving = false;
    b.serving = false;

    assertThat(comeBack().orElseThrow().detail()).contains("out of the registry since 2026-01-0");
    c.know(cluster.peersOf(c));
    c.catchUp.lost(List.of(a.wallet, b.wallet));

    assertThat(comeBack()).isEmpty();
    assertThat(c.get(APP, "deleted")).isEqualTo("1");
  }

  @Test
  void nothingIsDecidedAfterAnAbsenceBeforeTheOthersWereAsked() {
    outForLong();
    isAsked = false;

    assertThat(comeBack().orElseThrow().detail())
        .contains("out of the registry", "first asks whether the other members");
  }

  @Test
  void whatTheNodeHasIsSetAsideWhileItIsOut() {
    outForLong();

    assertThatThrownBy(() -> recordsOf(c.store).get(APP, "kept")).isInstanceOf(KmsException.class);
  }

  @Test
  void soleMemberKeepsWhatItHas() {
    outForLong();
    cluster.members.clear();

    assertComesBackWithWhatItHas();
  }

  @Test
  void nodeThatWasNeverAMemberWasNotOut() {
    stale =
        new StaleData(parts(), concern, RETENTION, cluster.time, TestFiles.of(Optional.empty()));
    outForLong();

    assertComesBackWithWhatItHas();
  }

  @Test
  void absenceOfSevenEighthsOfTheRetentionIsShort() {
    remove();
    stale.removed(cluster.peersOf(c));
    cluster.time.advance(RETENTION.dividedBy(8).multipliedBy(7));
    stale.removed(cluster.peersOf(c));
    assertThat(c.contents()).hasSize(2);

    cluster.time.advance(Duration.ofMillis(1));
    stale.removed(cluster.peersOf(c));
    assertThat(c.contents()).isEmpty();
  }

  @Test
  void nothingIsGivenUpForMembersThatLackSomethingThemselves() {
    outForLong();
    a.restart();
    b.restart();

    assertComesBackWithWhatItHas();
  }

  @Test
  void memberThatReachesNobodyIsNotOut() {
    remove();
    out(RETENTION.dividedBy(4));
    a.serving = false;
    b.serving = false;
    cluster.members.add(c);
    assertThat(missing()).isEmpty();
    c.put(APP, "only here", "3");
    cluster.time.advance(RETENTION.multipliedBy(3));
    a.serving = true;

    assertThat(comeBack()).isEmpty();

    assertThat(c.get(APP, "only here")).isEqualTo("3");
  }

  @Test
  void restartDoesNotForgetTheAbsence() throws Exception {
    remove();
    TestStores.delete(a.store, APP, "deleted");
    out(RETENTION.multipliedBy(3));
    stale = fresh();

    assertThat(comeBack()).isEmpty();

    assertThat(c.contents()).containsOnlyKeys(APP + "/kept");
  }

  @Test
  void nodeThatGaveUpItsDataWaitsForThatOfAnotherMemberAlsoAfterARestart() throws Exception {
    outForLong();
    cluster.members.add(c);
    assertThat(missing()).isEmpty();
    a.serving = false;
    b.serving = false;

    assertThat(c.pull.missing(SECRET, cluster.peersOf(c))).isPresent();
    stale = fresh();
    assertThat(missing()).isEmpty();
    assertThat(c.pull.missing(SECRET, cluster.peersOf(c))).isPresent();
    List<Replica> others = List.copyOf(cluster.members);
    cluster.members.clear();
    assertThat(c.pull.missing(SECRET, cluster.peersOf(c)).orElseThrow().detail())
        .contains("set its data aside", "no other member any more");

    cluster.members.addAll(others);
    a.serving = true;
    assertThat(c.pull.missing(SECRET, cluster.peersOf(c))).isEmpty();
    assertThat(c.contents()).hasSize(2);
  }

  @Test
  void nodeThatGaveUpItsDataWaitsAlsoWhereItRestartsWithAFullDisk() throws Exception {
    downForLong();
    assertThat(missing()).isEmpty();
    a.serving = false;
    b.serving = false;
    fillDisk();
    c.restartWithoutSnapshot(Origin.SEEDED);
    stale = fresh();

    assertThat(missing()).isEmpty();

    cluster.members.clear();
    assertThat(c.pull.missing(SECRET, cluster.peersOf(c))).isPresent();
  }

  @Test
  void nodeThatIsOutOnceMoreBeforeItHasAllBeginsEmptyOnceMore() {
    outForLong();
    assertThat(comeBack()).isEmpty();
    remove();
    TestStores.delete(a.store, APP, "deleted");
    out(RETENTION.multipliedBy(3));

    assertThat(comeBack()).isEmpty();

    assertThat(c.contents()).containsOnlyKeys(APP + "/kept");
  }

  @Test
  void nothingIsGivenUpWhileTheDiskTakesNoFile() throws Exception {
    downForLong();
    Path full = fillDisk();

    assertThat(missing().orElseThrow().detail()).contains("KMS_DATA_DIR is writable");
    assertThat(c.contents()).hasSize(2);

    Files.delete(full);
    assertBeginsEmpty(cluster.peersOf(c));
  }

  @Test
  void nodeThatWasDownAndIsRegisteredAnewWasOut() throws Exception {
    downForLong();

    assertBeginsEmpty(registered(c, cluster.time.instant()));
  }

  @Test
  void journalOlderThanTheRetentionIsSetAsideWhereEnoughOthersHaveEverything() throws Exception {
    downForLong();

    assertBeginsEmpty(cluster.peersOf(c));
  }

  @Test
  void oldJournalIsUsedWhereTooFewOthersHaveEverything() throws Exception {
    cluster.time.advance(RETENTION.multipliedBy(3));
    b.restart();
    stale = fresh();

    assertKeepsWhatItHas();
  }

  @Test
  void oldJournalIsUsedWhereItMayBeAllThatHasAnAnsweredWrite() throws Exception {
    cluster.time.advance(RETENTION.multipliedBy(3));
    concern = WriteConcern.ONE;
    stale = fresh();

    assertKeepsWhatItHas();
  }

  @Test
  void nothingIsDecidedOfAnOldJournalBeforeTheOthersWereAsked() throws Exception {
    downForLong();
    isAsked = false;

    assertThat(missing().orElseThrow().detail())
        .contains("the journal was last used at 2026-01-0", "first asks whether the other members");
    assertThat(c.contents()).hasSize(2);
  }

  @ParameterizedTest
  @EnumSource(names = {"ONE", "MAJORITY"})
  void oldJournalThatIsKeptIsFollowedByASnapshotAndNoComparison(WriteConcern configured)
      throws Exception {
    concern = configured;
    downForLong();
    b.restart();
    cluster.network.sent.clear();

    assertComesBackWithWhatItHas();

    assertThat(cluster.network.sent)
        .map(FakeNetwork.Sent::type)
        .contains("snapshot_page")
        .doesNotContain("repair");
  }

  @Test
  void journalWithinTheRetentionIsUsed() throws Exception {
    cluster.time.advance(RETENTION.dividedBy(2));
    stale = fresh();

    assertKeepsWhatItHas();
  }

  @Test
  void journalThatWasFoundInTimeDoesNotGetOldWhileTheNodeWaits() throws Exception {
    cluster.time.advance(RETENTION.dividedBy(2));
    stale = fresh();
    waits(RETENTION);
    stale = fresh();
    waits(STEP);
  }

  @Test
  void memberThatWaitsForTheOthersIsNotOut() throws Exception {
    remove();
    out(RETENTION.dividedBy(2));
    waits(RETENTION);
    stale = fresh();
    waits(STEP);
  }

  @Test
  void shortAbsencesWithoutAnyExchangeAddUp() {
    remove();
    TestStores.delete(a.store, APP, "deleted");
    out(RETENTION.dividedBy(2));
    waits(STEP);
    out(RETENTION);
    assertThat(comeBack()).isEmpty();

    assertThat(c.contents()).containsOnlyKeys(APP + "/kept");
  }

  /** Ticks find the node a member again, and the others can't give it any data. */
  private void waits(Duration span) {
    for (long steps = span.dividedBy(STEP); steps > 0; steps--) {
      assertKeepsWhatItHas();
      cluster.time.advance(STEP);
    }
  }

  private Optional<NotReady> missing() {
    return stale.missing(SECRET, cluster.peersOf(c));
  }

  private void assertKeepsWhatItHas() {
    assertThat(missing()).isEmpty();
    assertThat(c.contents()).hasSize(2);
  }

  @Test
  void statusThatNoSealedResponseConfirmsSetsNothingAside() {
    outForLong();
    areStatusesForged = true;

    assertThat(comeBack().orElseThrow().detail()).contains("to confirm that they have caught up");

    areStatusesForged = false;
    assertBeginsEmpty(cluster.peersOf(c));
  }

  @Test
  void bothOtherMembersTogetherCanReplaceADamagedJournal() {
    assertThat(stale.canReplaceJournal(Set.of(a.wallet, b.wallet))).isTrue();
    assertThat(stale.canReplaceJournal(Set.of(a.wallet))).isFalse();
  }

  @Test
  void damagedJournalIsNotReplacedBelowAWriteConcernOfAMajority() throws Exception {
    concern = WriteConcern.ONE;
    stale = fresh();

    assertThat(stale.canReplaceJournal(Set.of(a.wallet, b.wallet))).isFalse();
  }

  @Test
  void damagedJournalOfASoleMemberIsNotReplaced() {
    cluster.members.retainAll(List.of(c));
    c.know(cluster.peersOf(c));

    assertThat(stale.canReplaceJournal(Set.of())).isFalse();
  }

  @Test
  void restartedMemberIsAskedToReplaceADamagedJournalOnlyIfItServes() {
    b.restart();
    assertThat(stale.possibleSources(cluster.peersOf(c))).hasSize(2);

    b.serving = false;
    assertThat(stale.possibleSources(cluster.peersOf(c))).map(Peer::wallet).containsOnly(a.wallet);
  }

  @Test
  void declaringMembersLostDoesNotMakeADamagedJournalReplaceable() {
    c.catchUp.lost(List.of(b.wallet));

    assertThat(stale.canReplaceJournal(Set.of(a.wallet))).isFalse();
  }

  private void assertComesBackWithWhatItHas() {
    assertThat(comeBack()).isEmpty();
    assertThat(c.contents()).hasSize(2);
  }

  private void assertBeginsEmpty(PeerSet members) {
    assertThat(stale.missing(SECRET, members)).isEmpty();
    assertThat(c.pull.prepare(SECRET)).isEmpty();
    assertThat(c.contents()).isEmpty();
  }

  /** As of a process that has just begun. */
  private StaleData fresh() throws Exception {
    return new StaleData(
        parts(),
        concern,
        RETENTION,
        cluster.time,
        TestFiles.of(Optional.of(new FileDisk(directory))));
  }

  private StaleData.Parts parts() {
    return new StaleData.Parts(
        c.store,
        Optional.empty(),
        c.pull,
        c.catchUp,
        this::probe,
        (secret, peers) ->
            Collections.nCopies(
                areStatusesForged ? 0 : peers.size(), new Confirmation(Optional.empty())));
  }

  private Optional<Probe> probe(Wallet peer) {
    return cluster.replicas.stream()
        .filter(one -> isAsked && one.wallet.equals(peer))
        .map(one -> ReportedStatus.serving(one.serving).caughtUp(one.catchUp.status().isCaughtUp()))
        .map(status -> status.probe(Instant.EPOCH))
        .findFirst();
  }

  /** Has the disk take no membership file until what this returns is deleted. */
  private Path fillDisk() throws IOException {
    return Files.createDirectories(directory.resolve("membership.new").resolve("not-empty"));
  }

  private void outForLong() {
    remove();
    out(RETENTION.multipliedBy(3));
  }

  private void downForLong() throws Exception {
    cluster.time.advance(RETENTION.multipliedBy(3));
    stale = fresh();
  }

  private void remove() {
    cluster.members.remove(c);
    c.serving = false;
  }

  /** Lets time pass, in which each tick of the node finds that the registry does not have it. */
  private void out(Duration span) {
    c.serving = false;
    for (long steps = span.dividedBy(STEP); steps > 0; steps--) {
      stale.removed(cluster.peersOf(c));
      cluster.pass(STEP, STEP);
    }
  }

  /** What the node does at a tick that finds it a member. */
  private Optional<NotReady> comeBack() {
    if (!cluster.members.contains(c)) {
      cluster.members.add(c);
    }
    Optional<NotReady> missing = missing();
    if (missing.isEmpty()) {
      assertThat(c.pull.prepare(SECRET)).isEmpty();
      assertThat(c.pull.missing(SECRET, cluster.peersOf(c))).isEmpty();
      c.serving = true;
    }
    return missing;
  }

  private PeerSet registered(Replica self, Instant at) {
    return self.graph
        .peers()
        .refresh(
            Members.snapshot(
                1, Optional.empty(), member(self.wallet, at), member(a.wallet, Instant.EPOCH)));
  }

  private static Member member(Wallet wallet, Instant at) {
    Member now = Members.member(wallet, KEY, "https://" + wallet + ".example");
    Instance instance = now.instance();
    return new Member(
        new Instance(
            instance.id(),
            instance.appId(),
            instance.versionId(),
            instance.operator(),
            instance.url(),
            instance.teePublicKey(),
            instance.wallet(),
            instance.zkVerified(),
            instance.status(),
            at),
        now.versionStatus());
  }
}
