package io.novakms.usage;

import static io.novakms.sync.Replica.APP;
import static io.novakms.sync.Replica.SECRET;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.keys.KeyNode;
import io.novakms.keys.KeyRecords;
import io.novakms.keys.KeyUse;
import io.novakms.message.DeltaRequest;
import io.novakms.model.AppId;
import io.novakms.store.KeyRecordName;
import io.novakms.sync.SyncHandler;
import io.novakms.sync.claim.ClaimCluster;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A list of the keys' use either has every use, or says that it may lack some. */
class UseSafeguardsTest {
  private static final Duration AFTER_REMOVAL = Duration.ofSeconds(30);
  private static final UsedName TOKEN = UsedName.secret("token");

  private final ClaimCluster cluster = new ClaimCluster(3);
  private final Random random = new Random(1);
  private final List<Member> members = KeyNode.started(cluster).stream().map(Member::new).toList();
  private final Member a = members.get(0);
  private final Member b = members.get(1);
  private final Member c = members.get(2);
  private long begunMs;

  /** The parts of one node, as {@code UsageGraph} connects them. */
  private final class Member {
    final KeyNode keys;
    UseNotes notes;
    UseRecords uses;
    OwnRun run;
    UsePoll poll;
    boolean isDrained;
    long acceptedLosses;

    Member(KeyNode keys) {
      this.keys = keys;
      start();
    }

    /** Begins a process, which has the records of the former one but not its notes. */
    void start() {
      notes = new UseNotes(keys.node.clock);
      uses = new UseRecords(keys.records);
      OwnRun.Parts parts =
          new OwnRun.Parts(
              keys.records,
              new UseWriter(notes, uses, keys.node.push::head, cluster.loop, cluster.loop.time),
              new CoverageKeeper(
                  keys.records,
                  keys.members,
                  keys.node.push::pushSoon,
                  AFTER_REMOVAL,
                  keys.node.clock,
                  cluster.loop.time,
                  cluster.loop),
              keys.node.push,
              Optional.empty(),
              () -> isDrained,
              () -> acceptedLosses);
      run = new OwnRun(parts, keys.context, random);
      OwnUse own = new OwnUse(notes, uses, keys.records, run, keys.context.catchUp());
      keys.node.handlers.put(UsePoll.TYPE, own);
      poll =
          new UsePoll(
              own, keys.context, keys::peers, keys.members, keys.node.clock, ClaimCluster.TIMEOUT);
    }

    void tick() {
      run.beforeServing(SECRET);
      run.tick(SECRET, keys.peers());
      cluster.loop.pass(Duration.ofMillis(100));
      keys.node.tick();
    }

    boolean knowsMarkerOf(Member member) {
      return keys.records.isMarked(SECRET, member.run.run().marker());
    }

    void handOver(boolean isIdle) {
      run.handOver(() -> isIdle, ClaimCluster.TIMEOUT);
      cluster.loop.pass(Duration.ofMillis(100));
    }
  }

  @BeforeEach
  void begin() {
    tickAll();
    tickAll();
    begunMs = Coverage.local(a.keys.records, SECRET).orElseThrow().completeSinceMs();
    cluster.loop.pass(Duration.ofSeconds(1));
  }

  @Test
  void listHasANoteThatAnotherMemberHasNotWrittenYet() {
    b.notes.used(APP, TOKEN);
    b.notes.used(AppId.of(9), TOKEN);

    UseReport report = report();

    assertThat(report.apps()).containsOnlyKeys(APP);
    assertThat(report.of(APP).lastUseOfNames()).containsOnlyKeys(TOKEN);
    assertThat(report.completeSinceMs()).contains(begunMs);
  }

  @Test
  void tickWritesTheNotesToTheMembers() {
    b.notes.used(APP, TOKEN);

    b.tick();

    assertThat(a.uses.local(SECRET, APP).orElseThrow().lastUseOfNames()).containsOnlyKeys(TOKEN);
  }

  @Test
  void recordIsWrittenAgainOnlyAfterItsPause() {
    b.notes.used(APP, TOKEN);
    b.tick();
    b.notes.used(APP, UsedName.secret("later"));

    b.tick();
    assertThat(a.uses.local(SECRET, APP).orElseThrow().lastUseOfNames()).hasSize(1);

    cluster.loop.pass(Duration.ofSeconds(5));
    b.tick();
    assertThat(a.uses.local(SECRET, APP).orElseThrow().lastUseOfNames()).hasSize(2);
  }

  @Test
  void listOfAllAppsHasGenerationsButNoNames() {
    b.notes.used(
        APP, UsedName.of(new KeyUse(APP, "disk", "", Optional.empty(), Optional.empty(), 0)));

    AppUse use = a.poll.generationsOfAll(SECRET).of(APP);

    assertThat(use.lastUseOfGenerations()).containsOnlyKeys(0);
    assertThat(use.lastUseOfNames()).isEmpty();
  }

  @Test
  void memberThatHasNotCaughtUpMakesTheListIncomplete() {
    c.keys.context.catchUp().end();

    assertUnknown(c, "has not caught up");
  }

  @ParameterizedTest
  @ValueSource(strings = {"marked", "apps", "lacks_room"})
  void responseWithoutAFieldIsNotTakenForNoUse(String field) {
    SyncHandler whole = c.keys.node.handlers.get(UsePoll.TYPE);
    c.keys.node.handlers.put(UsePoll.TYPE, request -> whole.answer(request).without(field));

    assertUnknown(c, "did not respond");
  }

  @Test
  void silentMemberMakesTheListIncomplete() {
    c.keys.node.isReachable = false;

    assertUnknown(c, "did not respond");
  }

  @Test
  void memberThatNotesNoUseIsNotAskedAndLeavesAGap() {
    a.keys.hearsNative(c.keys);
    assertUnknown(c, "notes no use");
    assertThat(c.keys.node.count(UsePoll.TYPE)).isZero();
    a.tick();

    a.keys.hearsThisRelease(c.keys);

    assertGapAfter(c::tick, c);
  }

  @Test
  void crashLeavesAGapThatOnlyTheWalletsNextProcessRecords() {
    b.start();
    a.tick();
    c.tick();

    assertGapAfter(b::tick, b);
  }

  @Test
  void acceptedLossLeavesOneGap() {
    b.acceptedLosses++;
    b.run.beforeServing(SECRET);
    assertGapAfter(b::tick, b);
    Optional<Long> afterGap = report().completeSinceMs();

    b.tick();

    assertThat(report().completeSinceMs()).isEqualTo(afterGap);
  }

  @Test
  void gapOfARemovedMemberIsRecordedOnlyOnceItCanNoLongerServe() {
    cluster.members.remove(c.keys.node);
    List.of(a, b, a).forEach(Member::tick);
    cluster.loop.pass(AFTER_REMOVAL.minusSeconds(1));
    a.tick();

    cluster.loop.pass(Duration.ofSeconds(1));

    assertGapAfter(a::tick, c);
  }

  @Test
  void handOverWritesTheNotesAndLeavesNoGap() {
    b.notes.used(APP, TOKEN);

    b.handOver(true);
    assertThat(a.knowsMarkerOf(b)).isFalse();
    b.start();
    b.tick();

    assertThat(report().of(APP).lastUseOfNames()).containsOnlyKeys(TOKEN);
    assertThat(report().completeSinceMs()).contains(begunMs);
  }

  @Test
  void markerStaysWhileARequestRuns() {
    b.handOver(false);

    assertThat(b.knowsMarkerOf(b)).isTrue();
  }

  @Test
  void markerStaysIfTheNotesFindNoMajority() {
    b.notes.used(APP, TOKEN);
    a.keys.node.isReachable = false;
    c.keys.node.isReachable = false;

    b.handOver(true);

    assertThat(b.knowsMarkerOf(b)).isTrue();
  }

  @Test
  void markerStaysUntilAMajorityHasStoredTheWrittenNotes() {
    b.notes.used(APP, TOKEN);
    cluster.drop(DeltaRequest.TYPE);
    b.handOver(true);
    assertThat(b.uses.local(SECRET, APP)).isPresent();
    assertThat(b.knowsMarkerOf(b)).isTrue();

    cluster.drop();
    b.handOver(true);

    assertThat(b.knowsMarkerOf(b)).isFalse();
  }

  @Test
  void coverageThatOnlyAnotherMemberHasNarrowedCounts() {
    KeyRecords.Change narrow = present -> Optional.of(new Coverage(0, Long.MAX_VALUE).encode());
    a.keys.node.isReachable = false;
    b.keys.records.update(SECRET, KeyRecordName.COVERAGE, narrow);

    assertThat(report().completeSinceMs()).contains(Long.MAX_VALUE);
  }

  @Test
  void drainedNodeGetsItsMarkerBackBeforeItAdmitsApps() {
    b.isDrained = true;
    b.handOver(true);
    b.tick();
    assertThat(b.knowsMarkerOf(b)).isFalse();

    b.run.resume(
        () -> {
          assertThat(a.knowsMarkerOf(b) || c.knowsMarkerOf(b)).as("at another member").isTrue();
          b.handOver(true);
        });

    assertThat(b.knowsMarkerOf(b)).as("after a handover beside the resume").isTrue();
  }

  private void assertGapAfter(Runnable recording, Member cause) {
    assertUnknown(cause, "restarted or left");
    long before = cluster.nowMs();

    recording.run();

    assertThat(report().completeSinceMs().orElseThrow()).isGreaterThanOrEqualTo(before);
  }

  private void assertUnknown(Member cause, String why) {
    UseReport report = report();
    assertThat(report.completeSinceMs()).isEmpty();
    assertThat(report.unknown())
        .singleElement()
        .asString()
        .contains(cause.keys.wallet.toString(), why);
  }

  private void tickAll() {
    members.forEach(Member::tick);
  }

  private UseReport report() {
    return a.poll.of(SECRET, APP);
  }
}
