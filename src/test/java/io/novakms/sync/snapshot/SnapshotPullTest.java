package io.novakms.sync.snapshot;

import static io.novakms.sync.Replica.APP;
import static io.novakms.sync.Replica.SECRET;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.config.KmsConfig;
import io.novakms.model.KmsException;
import io.novakms.model.NotReady;
import io.novakms.model.Ticker;
import io.novakms.peer.PeerException;
import io.novakms.peer.PeerException.Fault;
import io.novakms.peer.PeerFaults;
import io.novakms.peer.PeerTransport;
import io.novakms.secret.SecretStatus;
import io.novakms.secret.SecretStatus.Origin;
import io.novakms.secret.TestSecrets;
import io.novakms.secret.VerifiedSecret;
import io.novakms.store.TestStores;
import io.novakms.sync.FakeNetwork;
import io.novakms.sync.FakeNetwork.Sent;
import io.novakms.sync.FakeNetwork.Weather;
import io.novakms.sync.Replica;
import io.novakms.sync.SyncContext;
import io.novakms.sync.TestCluster;
import io.novakms.testing.Members;
import io.novakms.testing.OwnThread;
import io.novakms.testing.ScriptedPeers;
import io.novakms.testing.TestParts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import tools.jackson.databind.node.ObjectNode;

/** How a node gets the data that it lacks when it starts. */
class SnapshotPullTest {
  private static final KmsConfig.Sync SMALL_PAGES = Replica.settings(10, 1 << 20);
  private static final Duration LONG = Duration.ofSeconds(10);
  private static final SecretStatus SYNCED =
      new SecretStatus(Origin.SYNCED, Optional.of(Members.wallet(9)), Optional.empty());

  private final TestCluster cluster = new TestCluster(3, SMALL_PAGES);
  private final FakeNetwork network = cluster.network;
  private final Replica joining = cluster.get(0);
  private final Replica b = cluster.get(1);
  private final Replica c = cluster.get(2);
  private final PeerTransport truth = network.from(joining.wallet);
  private int calls;

  SnapshotPullTest() {
    joining.restartWithoutSnapshot(Origin.SYNCED);
    joining.serving = false;
    b.fill(95);
    c.fill(95);
  }

  @Test
  void everythingIsTakenInPagesFromOnePeerOnlyOnce() {
    assertThat(missing()).isEmpty();

    assertThat(joining.contents()).hasSize(95);
    assertThat(network.sent).hasSize(10).allMatch(sent -> sent.type().equals("snapshot_page"));
    assertThat(network.sent).extracting(Sent::to).containsOnly(network.sent.get(0).to());
    network.sent.clear();
    assertThat(missing()).isEmpty();
    assertThat(network.sent).isEmpty();
  }

  @Test
  void peerThatDoesNotNamePagesIsAskedForAllAtOnce() {
    b.isLegacy = true;
    c.isLegacy = true;

    assertThat(missing()).isEmpty();

    assertThat(joining.contents()).hasSize(95);
    assertThat(network.sent).hasSize(1);
    assertThat(network.sent.get(0).body().properties())
        .extracting(Map.Entry::getKey)
        .containsExactly("type", "sender_wallet");
  }

  @Test
  void emptySnapshotWillDo() {
    b.restart();
    c.restart();

    assertThat(missing()).isEmpty();
  }

  @ParameterizedTest
  @EnumSource(
      value = Weather.class,
      names = {"DROP", "LOSE_ANSWER", "CORRUPT", "CLOSED", "FORBID", "BAD_REQUEST"})
  void nextPeerIsAskedWhereOneFails(Weather weather) {
    for (Replica failing : List.of(b, c)) {
      Replica other = failing == b ? c : b;
      joining.restartWithoutSnapshot(Origin.SYNCED);
      network.allFine();
      network.set(joining, failing, weather);
      other.put("only here", "x");

      assertThat(missing()).isEmpty();

      assertThat(joining.get("only here")).isEqualTo("x");
    }
  }

  @Test
  void gateStaysClosedUntilSomePeerGivesASnapshot() {
    network.set(joining, b, Weather.CLOSED);
    network.set(joining, c, Weather.DROP);
    for (int tick = 0; tick < 5; tick++) {
      assertThat(missing().orElseThrow()).contains("2 of 2 peers tried", "peer 0x");
    }
    network.allFine();

    assertThat(missing()).isEmpty();
    assertThat(joining.contents()).hasSize(95);
  }

  @Test
  void peersThatDontServeAreAskedAllTheSameByANodeThatFetchedItsSecret() {
    b.serving = false;
    c.up = false;

    assertThat(missing()).isPresent();
    assertThat(network.sent).extracting(Sent::to).containsExactly(b.wallet);
  }

  @Test
  void lastMemberOpensWithoutASnapshot() {
    cluster.members.removeAll(List.of(b, c));

    assertThat(missing()).isEmpty();
    cluster.members.add(b);
    assertThat(missing()).isEmpty();
    assertThat(network.sent).isEmpty();
  }

  @Test
  void memberOfWhichNothingIsKnownIsNotTakenForNone() {
    joining.restartWithoutSnapshot(Origin.SEEDED);
    cluster.members.removeAll(List.of(b, c));
    cluster.unknown.add(b.wallet);

    for (int tick = 0; tick < 5; tick++) {
      assertThat(missing().orElseThrow()).contains("1 more members");
    }
    cluster.unknown.clear();

    assertThat(missing()).isEmpty();
  }

  @Test
  void nodeThatWasGivenItsSecretWaitsForTheMemberThatItCantAskYet() {
    joining.restartWithoutSnapshot(Origin.SEEDED);
    b.serving = false;
    cluster.members.remove(c);
    cluster.unknown.add(c.wallet);

    assertThat(missing()).isPresent();
    assertThat(missing()).isPresent();
    cluster.unknown.clear();
    cluster.members.add(c);

    assertThat(missing()).isEmpty();
    assertThat(joining.contents()).hasSize(95);
  }

  @Test
  void formerSecretThatIsBackNeedsNoFurtherSnapshot() {
    VerifiedSecret other = TestSecrets.verified(2);
    assertThat(missing()).isEmpty();
    cluster.members.removeAll(List.of(b, c));
    assertThat(joining.pull.missing(other, cluster.peersOf(joining))).isEmpty();
    assertThat(joining.pull.isComplete(other.hash())).isTrue();
    assertThat(joining.pull.isComplete(SECRET.hash())).isFalse();
    assertThat(joining.contents()).isEmpty();
    cluster.members.addAll(List.of(b, c));
    network.sent.clear();

    assertThat(missing()).isEmpty();

    assertThat(network.sent).isEmpty();
    assertThat(joining.pull.isComplete(SECRET.hash())).isTrue();
    assertThat(joining.contents()).hasSize(95);
  }

  @Test
  void formerSecretUnderWhichDataWasMissingNeedsASnapshot() {
    network.setFrom(Weather.CLOSED, joining);
    joining.put("some", "x");
    assertThat(missing()).isPresent();
    joining.pull.prepare(TestSecrets.verified(2));
    assertThat(joining.contents()).isEmpty();

    assertThat(missing()).isPresent();
    assertThat(joining.pull.isComplete(SECRET.hash())).isFalse();
    assertThat(joining.contents()).hasSize(1);
  }

  @Test
  void nodeThatGaveUpItsDataOpensByThatOfAnotherOrAnOperatorsWordOnly() {
    joining.restartWithoutSnapshot(Origin.SEEDED);
    joining.pull.relyOnOthers(true);
    b.serving = false;
    c.up = false;
    assertThat(missing()).as("no other member serves").isPresent();
    cluster.members.removeAll(List.of(b, c));
    assertThat(missing().orElseThrow()).contains("restore the data");
    cluster.members.addAll(List.of(b, c));
    joining.know(cluster.peersOf(joining));

    joining.catchUp.lost(List.of(b.wallet));
    assertThat(missing()).as("of one of two").isPresent();
    joining.catchUp.lost(List.of(c.wallet));
    assertThat(missing()).isEmpty();
  }

  @Test
  void interruptedPullSaysSoAndLeavesTheThreadInterrupted() {
    network.setFrom(Weather.HANG, joining);
    Thread.currentThread().interrupt();

    assertThat(missing()).isPresent();

    assertThat(Thread.interrupted()).isTrue();
  }

  @Test
  void operatorsWordOpensAfterOneAttempt() {
    Replica free = cluster.add(new KmsConfig.Sync(Replica.INTERVAL, 10, 1 << 20, true));
    free.restartWithoutSnapshot(Origin.SYNCED);
    network.setFrom(Weather.CLOSED, free);

    assertThat(cluster.missing(free)).isEmpty();
    assertThat(network.sent).hasSize(3);
  }

  @ParameterizedTest
  @EnumSource(
      value = Origin.class,
      names = {"SEEDED", "GENERATED"})
  void nodeWithASecretOfItsOwnTakesASnapshotWhereAPeerServes(Origin origin) {
    joining.restartWithoutSnapshot(origin);
    b.serving = false;

    assertThat(missing()).isEmpty();

    assertThat(joining.contents()).hasSize(95);
    assertThat(network.sent).extracting(Sent::to).containsOnly(c.wallet);
  }

  @Test
  void drainedPeerGivesItsSnapshotToANodeWithASecretOfItsOwn() {
    joining.restartWithoutSnapshot(Origin.SEEDED);
    b.drained = true;
    c.up = false;

    assertThat(missing()).isEmpty();

    assertThat(joining.contents()).hasSize(95);
  }

  @ParameterizedTest
  @EnumSource(
      value = Origin.class,
      names = {"SEEDED", "GENERATED"})
  void nodeWithASecretOfItsOwnDoesNotWaitWhereNoPeerServes(Origin origin) {
    joining.restartWithoutSnapshot(origin);
    b.serving = false;
    c.up = false;

    assertThat(missing()).isEmpty();
    assertThat(network.sent).isEmpty();
  }

  @Test
  void seededClusterThatStartsTogetherOpens() {
    cluster.replicas.forEach(
        replica -> {
          replica.serving = false;
          replica.restartWithoutSnapshot(Origin.SEEDED);
        });
    for (Replica replica : cluster.replicas) {
      assertThat(cluster.missing(replica)).isEmpty();
    }
  }

  /**
   * The last node that had all data restarted, when the others had fetched no more than the secret.
   */
  @Test
  void nodesThatFetchedTheirSecretOpenWhereAllWaitForASnapshot() {
    cluster.replicas.forEach(this::restartWithNothingButTheSecret);

    assertThat(missing()).isEmpty();
  }

  @Test
  void nodeThatFetchedItsSecretWaitsWhileAMemberMayHaveASnapshot() {
    cluster.replicas.forEach(this::restartWithNothingButTheSecret);
    c.up = false;
    assertThat(missing()).isPresent();
    assertThat(missing()).isPresent();

    c.up = true;
    c.restart();
    c.verified = false;
    assertThat(missing()).isPresent();
    assertThat(missing()).isPresent();

    c.verified = true;
    c.fill(95);
    assertThat(missing()).isEmpty();
    assertThat(joining.contents()).hasSize(95);
  }

  private void restartWithNothingButTheSecret(Replica replica) {
    replica.restartWithoutSnapshot(Origin.SYNCED);
    replica.serving = false;
    replica.verified = true;
  }

  @Test
  void nodeWithASecretOfItsOwnWaitsForAPeerThatServesAndOpensWhenItIsGone() {
    joining.restartWithoutSnapshot(Origin.SEEDED);
    b.up = false;
    network.set(joining, c, Weather.FORBID);
    assertThat(missing()).isPresent();
    assertThat(missing()).isPresent();

    c.up = false;

    assertThat(missing()).isEmpty();
  }

  @Test
  void badRecordsOfASnapshotAreLeftOut() {
    c.up = false;
    b.clock.offset(Duration.ofMinutes(5));
    b.put("of the future", "x");
    TestStores.put(b.store, APP, "not encrypted", new byte[40], 0);

    assertThat(missing()).isEmpty();

    assertThat(joining.contents()).hasSize(95);
    assertThat(joining.get("of the future")).isNull();
  }

  @Test
  void snapshotOfAppsThatTheRegistryDidNotTellOfIsTakenOnceItDoes() {
    joining.registryAnswers = false;
    assertThat(missing().orElseThrow()).contains("could not be looked up in the registry");

    joining.registryAnswers = true;

    assertThat(missing()).isEmpty();
    assertThat(joining.contents()).hasSize(95);
  }

  @Test
  void secondAttemptDoesNotRunBesideTheFirst() {
    AtomicReference<SnapshotPull> pull = new AtomicReference<>();
    List<Optional<String>> beside = new ArrayList<>();
    ScriptedPeers.Answers slow =
        (to, request, mac, time) -> {
          if (beside.isEmpty()) {
            beside.add(
                CompletableFuture.supplyAsync(() -> missing(pull.get()), OwnThread.EXECUTOR)
                    .join());
          }
          return truth.sync(to, request, mac, time);
        };
    pull.set(pull(slow, Duration.ofMillis(50), () -> 0));

    missing(pull.get());

    assertThat(beside.get(0).orElseThrow()).contains("an earlier tick still runs");
  }

  @Test
  void snapshotThatDidNotReachTheDiskIsNone() {
    joining.disk =
        () -> {
          throw new KmsException(KmsException.Kind.UNAVAILABLE, "the disk failed");
        };

    assertThat(missing().orElseThrow())
        .contains("its records could not be stored: the disk failed");
  }

  @Test
  void snapshotOfNothingButBadRecordsIsNone() {
    b.restart();
    TestStores.put(b.store, APP, "not encrypted", new byte[40], 0);
    c.up = false;

    assertThat(missing().orElseThrow()).contains("rejected");
  }

  @Test
  void writesDuringThePullAreInTheSnapshotOrComeAsADelta() {
    SnapshotPull pull =
        pull(
            (to, request, mac, time) -> {
              Replica giver = to.wallet().equals(b.wallet) ? b : c;
              int n = calls++;
              giver.put("key-" + (94 - n), "changed before it was read");
              giver.put("key-" + n, "changed after it was read");
              giver.put("new-" + n, "new");
              return truth.sync(to, request, mac, time);
            },
            LONG);

    assertThat(missing(pull)).isEmpty();

    Replica giver = network.sent.get(0).to().equals(b.wallet) ? b : c;
    assertThat(joining.contents()).isEqualTo(giver.contents());
  }

  @Test
  void requestThatOutlastsAnAttemptIsNotSentAgain() {
    CompletableFuture<Void> arrives = new CompletableFuture<>();
    SnapshotPull pull =
        pull(
            (to, request, mac, time) -> {
              cluster.time.advance(Duration.ofMillis(30));
              var page = truth.sync(to, request, mac, time);
              return calls++ == 3 ? arrives.thenCompose(none -> page) : page;
            },
            Duration.ofMillis(100),
            cluster.time);

    missing(pull);
    assertThat(missing(pull).orElseThrow()).contains("30 received").doesNotContain("in time");
    arrives.complete(null);

    assertThat(ticksToOpen(() -> missing(pull), 10)).isEqualTo(2);
    assertThat(joining.contents()).hasSize(95);
    assertThat(network.sent).hasSize(10);
    assertThat(network.sent).extracting(Sent::to).containsOnly(network.sent.get(0).to());
  }

  @Test
  void peerThatGaveAPartIsAskedBeforeOthers() {
    Replica first = inOrder().get(0);
    Replica second = inOrder().get(1);
    network.set(joining, first, Weather.CLOSED);
    SnapshotPull pull = failingPull(body -> calls++ == 4, PeerFaults.of(Fault.UNREACHABLE));
    assertThat(missing(pull)).isPresent();
    assertThat(joining.contents()).hasSize(30);
    network.allFine();

    assertThat(missing(pull)).isEmpty();

    assertThat(network.sentTo(first)).hasSize(1);
    assertThat(network.sentTo(second)).hasSize(10);
  }

  @Test
  void peerThatRefusesItsOwnCursorIsAskedFromTheStart() {
    cluster.members.remove(c);
    boolean[] forgetful = {true};
    SnapshotPull pull =
        failingPull(body -> forgetful[0] && !body.path("cursor").isNull(), PeerFaults.refused(400));
    assertThat(missing(pull)).isPresent();
    assertThat(missing(pull)).isPresent();
    assertThat(network.sent).hasSize(2).allMatch(sent -> sent.body().path("cursor").isNull());
    forgetful[0] = false;

    assertThat(missing(pull)).isEmpty();
    assertThat(joining.contents()).hasSize(95);
  }

  @Test
  void peerThatFailsInTheMiddleIsGoneOnWithAfterTheOthersHadTheirTurn() {
    cluster.members.remove(c);
    SnapshotPull pull = failingPull(body -> calls++ % 3 == 2, PeerFaults.of(Fault.UNREACHABLE));

    assertThat(ticksToOpen(() -> missing(pull), 20)).isEqualTo(5);
    assertThat(joining.contents()).hasSize(95);
    assertThat(network.sent).hasSize(10);
  }

  @Test
  void silentPeersDelayNoOther() {
    TestCluster large = new TestCluster(8, SMALL_PAGES);
    Replica one = large.get(0);
    one.restartWithoutSnapshot(Origin.SYNCED);
    large.get(7).put("k", "v");
    for (int i = 1; i < 7; i++) {
      large.network.set(one, large.get(i), Weather.HANG);
    }

    assertThat(large.missing(one)).isEmpty();
    assertThat(one.get("k")).isEqualTo("v");
  }

  @Test
  void attemptEndsInTimeAndEveryPeerHasItsTurnInTheEnd() {
    TestCluster large = new TestCluster(24, SMALL_PAGES);
    Replica one = large.get(0);
    List<Replica> order = new ArrayList<>(large.replicas.subList(1, 24));
    Collections.rotate(order, one.wallet.hashCode() % order.size());
    Replica last = order.remove(order.size() - 1);
    last.put("k", "v");
    order.forEach(silent -> large.network.set(one, silent, Weather.HANG));
    SnapshotPull pull =
        new SnapshotPull(
            new SyncContext(
                () -> one.wallet,
                large.network.from(one.wallet),
                () -> SMALL_PAGES,
                Duration.ofMillis(50),
                TestParts.scheduler(Runnable::run),
                System::nanoTime,
                one.catchUp),
            one.graph.replication().intake,
            one.graph.replication().transfers,
            () -> SYNCED,
            Duration.ofMillis(100));

    ticksToOpen(() -> pull.missing(SECRET, large.peersOf(one)), 10);

    assertThat(one.get("k")).isEqualTo("v");
  }

  @Test
  void nodeWithASecretOfItsOwnDoesNotWaitForPeersThatSayNothing() {
    joining.restartWithoutSnapshot(Origin.SEEDED);
    network.setFrom(Weather.HANG, joining);
    SnapshotPull pull = pull(truth::sync, Duration.ofMillis(100));

    assertThat(missing(pull)).isEmpty();
  }

  @Test
  void pagesThatLeadNowhereAreGivenUp() {
    for (UnaryOperator<ObjectNode> lie : lies()) {
      joining.restartWithoutSnapshot(Origin.SYNCED);
      SnapshotPull pull = lyingPull(lie);
      pull.keepsStaleData();

      network.sent.clear();

      assertThat(missing(pull)).isPresent();

      assertThat(network.sent).hasSizeLessThanOrEqualTo(4);
    }
  }

  @Test
  void snapshotWhosePagesNeverEndKeepsNoOtherPeerFromItsTurn() {
    Replica liar = inOrder().get(0);
    AtomicInteger cursors = new AtomicInteger();
    SnapshotPull pull =
        pull(
            (to, request, mac, time) -> {
              cluster.time.advance(Duration.ofMillis(30));
              if (!to.wallet().equals(liar.wallet)) {
                return truth.sync(to, request, mac, time);
              }
              return truth
                  .sync(to, request.deepCopy().putNull("cursor"), mac, time)
                  .thenApply(
                      page ->
                          ((ObjectNode) page)
                              .put("next_cursor", "page " + cursors.incrementAndGet()));
            },
            Duration.ofMillis(200),
            cluster.time);

    ticksToOpen(() -> missing(pull), 100);

    assertThat(cursors).hasPositiveValue();
    assertThat(joining.contents()).hasSize(95);
  }

  /** After how many ticks nothing is {@code missing}; fails where {@code most} are not enough. */
  private static int ticksToOpen(Supplier<Optional<?>> missing, int most) {
    int ticks = 1;
    while (missing.get().isPresent()) {
      assertThat(++ticks).as("ticks").isLessThanOrEqualTo(most);
    }
    return ticks;
  }

  /** The other two, as the joining node asks them. */
  private List<Replica> inOrder() {
    List<Replica> order = new ArrayList<>(List.of(b, c));
    Collections.rotate(order, joining.wallet.hashCode() % order.size());
    return order;
  }

  private static List<UnaryOperator<ObjectNode>> lies() {
    AtomicInteger cursors = new AtomicInteger();
    return List.of(
        answer -> answer.put("next_cursor", "always the same"),
        answer -> answer.put("next_cursor", 7),
        answer -> answer.put("next_cursor", "a" + cursors.incrementAndGet() + "b".repeat(1024)),
        answer -> answer.without("next_cursor"),
        answer -> {
          answer.putObject("data");
          return answer.put("next_cursor", "never the same " + cursors.incrementAndGet());
        },
        answer -> answer.put("data", 7),
        answer -> answer.without("status"),
        answer -> {
          answer.path("data").path("7").forEach(r -> ((ObjectNode) r).put("value", "00"));
          return answer;
        });
  }

  /** A pull from a peer that never refuses a cursor, and gives another answer than the true one. */
  private SnapshotPull lyingPull(UnaryOperator<ObjectNode> lie) {
    return pull(
        (to, request, mac, time) ->
            truth
                .sync(to, request.putNull("cursor"), mac, time)
                .thenApply(answer -> lie.apply((ObjectNode) answer)),
        LONG);
  }

  /** A pull of which each request that {@code fails} picks ends with {@code fault}. */
  private SnapshotPull failingPull(Predicate<ObjectNode> fails, PeerException fault) {
    return pull(
        (to, request, mac, time) ->
            fails.test(request)
                ? CompletableFuture.failedFuture(fault)
                : truth.sync(to, request, mac, time),
        LONG);
  }

  /** A pull in real time, as nothing else can end a wait for an answer. */
  private SnapshotPull pull(ScriptedPeers.Answers answers, Duration attempt) {
    return pull(answers, attempt, System::nanoTime);
  }

  private SnapshotPull pull(ScriptedPeers.Answers answers, Duration attempt, Ticker ticker) {
    PeerTransport transport = new ScriptedPeers(truth::status, answers);
    SyncContext context =
        new SyncContext(
            () -> joining.wallet,
            transport,
            () -> SMALL_PAGES,
            Duration.ofSeconds(10),
            TestParts.scheduler(Runnable::run),
            ticker,
            joining.catchUp);
    return new SnapshotPull(
        context,
        joining.graph.replication().intake,
        joining.graph.replication().transfers,
        joining.graph.secret()::status,
        attempt);
  }

  private Optional<String> missing() {
    return cluster.missing(joining).map(NotReady::detail);
  }

  private Optional<String> missing(SnapshotPull pull) {
    return pull.missing(SECRET, cluster.peersOf(joining)).map(NotReady::detail);
  }
}
