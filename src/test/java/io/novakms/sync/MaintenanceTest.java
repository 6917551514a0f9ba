package io.novakms.sync;

import static io.novakms.sync.Replica.INTERVAL;
import static io.novakms.sync.Replica.SECRET;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.novakms.config.KmsConfig;
import io.novakms.message.DeltaRequest;
import io.novakms.model.KmsException;
import io.novakms.model.Scheduler;
import io.novakms.model.Ticker;
import io.novakms.model.WriteConcern;
import io.novakms.node.DrainResult;
import io.novakms.node.DrainResult.Delivered;
import io.novakms.node.GatePermit;
import io.novakms.node.GateState.Serving;
import io.novakms.node.GateState.Unavailable;
import io.novakms.node.Maintenance;
import io.novakms.node.ScriptedHeart;
import io.novakms.peer.ProtocolNumber;
import io.novakms.sync.FakeNetwork.Weather;
import io.novakms.testing.InstantTimeouts;
import io.novakms.testing.Members;
import io.novakms.testing.OwnThread;
import io.novakms.testing.TestParts;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What an operator has a node of a cluster do. */
class MaintenanceTest {
  private static final Duration TIME = Duration.ofSeconds(30);

  private final TestCluster cluster = new TestCluster(3);
  private final FakeNetwork network = cluster.network;
  private final Replica a = cluster.get(0);
  private final Replica b = cluster.get(1);
  private final Replica c = cluster.get(2);
  private final ScriptedHeart heart =
      new ScriptedHeart(
          new KmsConfig.Tick(Duration.ofSeconds(15), Duration.ofHours(1), TIME),
          SECRET,
          cluster.time,
          cluster.time,
          Runnable::run);
  private final Maintenance maintenance = maintenance(cluster.time);

  private Maintenance maintenance(Ticker ticker) {
    return maintenance(ticker, TestParts.scheduler(Runnable::run));
  }

  private Maintenance maintenance(Ticker ticker, Scheduler scheduler) {
    cluster.peersOf(a);
    return new Maintenance(
        heart.gate(),
        heart.heartbeat(),
        a.graph.peers(),
        a.push,
        WriteConcern.MAJORITY,
        a.graph.replication().snapshots,
        a.graph.keyUse(),
        scheduler,
        ticker);
  }

  MaintenanceTest() {
    heart.open();
    cluster.pass(INTERVAL);
  }

  @Test
  void drainedNodeHasGivenEverythingToEveryPeer() {
    a.put("k", "1");

    DrainResult drained = doing(() -> maintenance.drain(TIME));

    assertThat(drained.complete()).isTrue();
    assertThat(drained.members()).hasSize(2);
    assertThat(heart.gate().state()).isInstanceOf(Unavailable.class);
    assertThat(b.get("k")).isEqualTo("1");
    assertThat(c.get("k")).isEqualTo("1");
  }

  @Test
  void changeOfARequestThatWasLetInIsGivenToo() {
    GatePermit request = heart.gate().enter();
    CompletableFuture<DrainResult> drained =
        CompletableFuture.supplyAsync(() -> maintenance.drain(TIME), OwnThread.EXECUTOR);
    await().until(heart.gate()::isDrained);
    a.put("k", "written late");
    request.close();

    assertThat(cluster.finish(drained).complete()).isTrue();
    assertThat(b.get("k")).isEqualTo("written late");
  }

  @Test
  void requestThatDoesNotEndIsToldOf() {
    GatePermit request = heart.gate().enter();

    DrainResult drained = doing(() -> maintenance.drain(Duration.ZERO));

    assertThat(drained.requestsEnded()).isFalse();
    assertThat(drained.complete()).isFalse();
    request.close();
    assertThat(doing(() -> maintenance.drain(TIME)).complete()).isTrue();
  }

  @Test
  void requestThatDoesNotEndLeavesTimeToGivePeersWhatIsThere() {
    Maintenance inRealTime = maintenance(System::nanoTime);
    a.put("k", "1");
    DrainResult drained;
    try (GatePermit endless = heart.gate().enter()) {
      assertThat(endless.secret()).isEqualTo(SECRET);
      drained = doing(() -> inRealTime.drain(Duration.ofSeconds(3)));
    }

    assertThat(drained.requestsEnded()).isFalse();
    assertThat(drained.lacking()).isEmpty();
    assertThat(b.get("k")).isEqualTo("1");
  }

  @Test
  void peerThatIsDownIsNamedWithWhatItLacks() {
    network.setTo(Weather.DROP, c);
    a.put("k", "1");

    DrainResult drained = doing(() -> maintenance.drain(TIME));

    assertThat(drained.requestsEnded()).isTrue();
    assertThat(drained.lacking()).containsOnlyKeys(c.wallet);
    assertThat(drained.lacking().get(c.wallet)).contains("up to 1 records");
    assertThat(b.get("k")).isEqualTo("1");

    network.allFine();
    assertThat(doing(() -> maintenance.pushNow(TIME)).complete()).isTrue();
    assertThat(c.get("k")).isEqualTo("1");
  }

  @Test
  void drainThatNobodyWaitsForIsCompleteOnlyWhenEveryPeerHasTheLastRequestsChange() {
    GatePermit request = heart.gate().enter();
    doing(() -> maintenance.drain(Duration.ZERO));
    maintenance.followDrain();
    assertThat(maintenance.drainProgress().orElseThrow().requestsEnded()).isFalse();

    network.setTo(Weather.DROP, c);
    a.put("k", "written late");
    request.close();
    cluster.pass(INTERVAL);
    maintenance.followDrain();
    assertThat(maintenance.drainProgress().orElseThrow().lacking()).containsOnlyKeys(c.wallet);

    network.allFine();
    cluster.settle();
    maintenance.followDrain();
    assertThat(maintenance.drainProgress().orElseThrow().complete()).isTrue();
    assertThat(c.get("k")).isEqualTo("written late");

    maintenance.resume();
    assertThat(maintenance.drainProgress()).isEmpty();
  }

  @Test
  void nodeThatIsDrainedBeforeItHasLoadedItsDataCountsThatDataToo() {
    heart.awaitData();
    doing(() -> maintenance.drain(Duration.ZERO));
    maintenance.followDrain();
    network.setTo(Weather.DROP, b, c);

    a.put("k", "as from the journal");
    heart.open();
    maintenance.followDrain();

    assertThat(maintenance.drainProgress().orElseThrow().complete()).isFalse();
  }

  @Test
  void drainSaysWhatEachMemberTookAndWhatTooFewHold() {
    network.setTo(Weather.FORBID, b, c);
    a.put("k", "1");
    a.put("l", "2");

    DrainResult cutOff = doing(() -> maintenance(System::nanoTime).drain(Duration.ofMillis(500)));

    assertThat(cutOff.notReplicated()).isEqualTo(2);
    assertThat(cutOff.lacking()).containsOnlyKeys(b.wallet, c.wallet);
    assertThat(cutOff.summary()).contains("2 records are held by too few");

    network.set(a, b, Weather.FINE);
    cluster.time.advance(TIME);
    DrainResult halfCutOff = doing(() -> maintenance.drain(TIME));

    assertThat(halfCutOff.notReplicated()).isZero();
    assertThat(halfCutOff.members().get(b.wallet)).isEqualTo(new Delivered(2, null));
    assertThat(halfCutOff.members().get(c.wallet).records()).isZero();
    assertThat(halfCutOff.lacking()).containsOnlyKeys(c.wallet);
  }

  @Test
  void nodeThatStopsTriesAgainUntilEnoughMembersHoldEverything() {
    network.setTo(Weather.DROP, b, c);
    a.put("k", "1");
    network.sent.clear();
    CompletableFuture<DrainResult> stopped =
        CompletableFuture.supplyAsync(
            () -> maintenance(System::nanoTime).stop(TIME), OwnThread.EXECUTOR);
    await()
        .until(
            () -> {
              cluster.tasks.runAll();
              return network.sent.size() >= 2;
            });
    network.allFine();
    cluster.time.advance(Duration.ofSeconds(2));

    assertThat(cluster.finish(stopped).notReplicated()).isZero();
    assertThat(a.progress(b).lag()).isZero();
  }

  @Test
  void nodeThatStopsDeliversAgainToMembersThatHaveRestartedUnnoticed() {
    network.protocolNumber = ProtocolNumber.CURRENT;
    a.put("k", "1");
    cluster.pass(INTERVAL);
    b.restart();
    c.restart();
    a.putAutomatic();
    network.setTo(Weather.DELAY, b, c);
    network.sent.clear();
    CompletableFuture<DrainResult> stopped =
        CompletableFuture.supplyAsync(() -> maintenance.stop(TIME), OwnThread.EXECUTOR);
    awaitPushesTo(b, 1, stopped);
    awaitPushesTo(c, 1, stopped);

    // The responses to the automatic record show the restarts, and the next pushes are lost.
    network.setTo(Weather.DROP, b, c);
    cluster.deliver();
    awaitPushesTo(b, 4, stopped);
    network.setTo(Weather.FINE, b);
    cluster.time.advance(Duration.ofSeconds(2));

    assertThat(cluster.finish(stopped).notReplicated()).isZero();
    assertThat(b.get("k")).isEqualTo("1");
  }

  /** Lets back-offs end until {@code peer} was sent that many pushes, or {@code work} is over. */
  private void awaitPushesTo(Replica peer, int count, CompletableFuture<?> work) {
    await()
        .until(
            () -> {
              cluster.tasks.runAll();
              cluster.time.advance(Duration.ofMillis(100));
              return work.isDone()
                  || List.copyOf(network.sent).stream()
                          .filter(sent -> sent.to().equals(peer.wallet))
                          .filter(sent -> sent.type().equals(DeltaRequest.TYPE))
                          .count()
                      >= count;
            });
  }

  /** Others take it until they find the removal themselves. */
  @Test
  void nodeThatTheRegistryRemovedGivesAwayWhatIsPending() {
    network.setTo(Weather.DROP, b, c);
    a.put("k", "1");
    cluster.pass(INTERVAL);
    heart.close();
    network.set(a, b, Weather.FINE);

    DrainResult removed = doing(() -> maintenance.removed(TIME));

    assertThat(b.get("k")).isEqualTo("1");
    assertThat(removed.notReplicated()).isZero();
    assertThat(removed.members().get(b.wallet)).isEqualTo(new Delivered(1, null));
    assertThat(removed.lacking()).containsOnlyKeys(c.wallet);
  }

  @Test
  void pushDoesNotCountWritesThatBeganAfterIt() {
    CompletableFuture<DrainResult> pushing = withFirstPushDelayed(() -> maintenance.pushNow(TIME));

    a.put("in flight", "2");
    cluster.deliver();

    DrainResult delivered = cluster.finish(pushing);
    assertThat(delivered.notReplicated()).isZero();
    assertThat(delivered.complete()).isTrue();
  }

  /** In the second case, {@code c} has restarted, so {@code a} also forwards the record to it. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void drainNeitherCountsNorAwaitsWhatPeersSendMeanwhile(boolean isPassedOn) {
    if (isPassedOn) {
      c.restart();
      a.put("shows the restart", "0");
      a.push.pushSoon();
      cluster.tasks.runAll();
    }
    CompletableFuture<DrainResult> draining =
        withFirstPushDelayed(() -> maintenance.drain(Duration.ofMinutes(10)));

    b.put("of another node", "2");
    network.set(b, c, Weather.FINE);
    b.push.pushSoon();
    cluster.tasks.runAll();
    assertThat(a.get("of another node")).isEqualTo("2");
    if (isPassedOn) {
      a.push.pushSoon();
    }
    cluster.deliver();

    DrainResult drained = cluster.finish(draining);
    assertThat(drained.notReplicated()).isZero();
    assertThat(drained.complete()).isTrue();
    assertThat(c.get("pending")).isEqualTo("1");
  }

  @Test
  void drainCountsWritesOfRequestsThatHaveNotEnded() {
    Maintenance impatient = maintenance(cluster.time, new InstantTimeouts(() -> {}));
    GatePermit request = heart.gate().enter();
    CompletableFuture<DrainResult> draining =
        withFirstPushDelayed(() -> impatient.drain(Duration.ofMinutes(10)));

    network.setTo(Weather.DROP, b, c);
    a.put("written late", "2");
    cluster.deliver();

    DrainResult drained = cluster.finish(draining);
    assertThat(b.get("pending")).isEqualTo("1");
    assertThat(drained.requestsEnded()).isFalse();
    assertThat(drained.notReplicated()).isEqualTo(1);
    request.close();
  }

  /**
   * Starts {@code work} with one pending record, and returns while its push to both peers is
   * delayed. Later pushes get no answer.
   */
  private CompletableFuture<DrainResult> withFirstPushDelayed(Supplier<DrainResult> work) {
    network.setTo(Weather.DELAY, b, c);
    a.put("pending", "1");
    int before = network.sent.size();
    CompletableFuture<DrainResult> result = CompletableFuture.supplyAsync(work, OwnThread.EXECUTOR);
    cluster.finish(
        CompletableFuture.runAsync(
            () -> await().until(() -> network.sent.size() >= before + 2), OwnThread.EXECUTOR));
    network.setTo(Weather.HANG, b, c);
    return result;
  }

  @Test
  void peerThatRefusedSomeChangesLacksThem() {
    c.clock.offset(Duration.ofHours(-1));
    a.put("k", "from the future");

    DrainResult delivered = doing(() -> maintenance.pushNow(TIME));

    assertThat(delivered.lacking()).containsOnlyKeys(c.wallet);
    assertThat(delivered.lacking().get(c.wallet)).contains("refused some");
  }

  @Test
  void memberThatNothingWasPushedToYetMayLackEverything() {
    Replica fresh = cluster.add(Replica.SETTINGS);
    Maintenance now = maintenance(cluster.time);

    assertThat(doing(() -> now.pushNow(TIME)).lacking()).containsOnlyKeys(fresh.wallet);
  }

  @Test
  void resumeOpensAndStartsATick() {
    doing(() -> maintenance.drain(TIME));
    long before = heart.heartbeat().last().orElseThrow().number();

    maintenance.resume();

    assertThat(heart.gate().state()).isInstanceOf(Serving.class);
    assertThat(heart.heartbeat().last().orElseThrow().number()).isEqualTo(before + 1);
  }

  @Test
  void stoppedNodeHasGivenAwayTheChangesOfRequestsThatWereLetIn() {
    GatePermit request = heart.gate().enter();
    CompletableFuture<DrainResult> stopped =
        CompletableFuture.supplyAsync(() -> maintenance.stop(TIME), OwnThread.EXECUTOR);
    await().until(() -> heart.gate().state() instanceof Unavailable);
    cluster.tasks.runAll();
    a.put("k", "written late");
    request.close();

    assertThat(cluster.finish(stopped).complete()).isTrue();
    assertThat(b.get("k")).isEqualTo("written late");
    assertThat(c.get("k")).isEqualTo("written late");
  }

  @Test
  void requestThatDoesNotEndKeepsAStoppingNodeFromNothingElse() {
    a.put("k", "1");
    GatePermit request = heart.gate().enter();

    assertThat(doing(() -> maintenance.stop(Duration.ofMillis(200))).complete()).isFalse();

    request.close();
    assertThat(b.get("k")).isEqualTo("1");
  }

  @Test
  void peerThatIsDownIsToldOfByANodeThatStops() {
    network.setTo(Weather.DROP, c);
    a.put("k", "1");

    assertThat(doing(() -> maintenance.stop(TIME)).complete()).isFalse();
    assertThat(b.get("k")).isEqualTo("1");
  }

  @Test
  void snapshotIsPulledWhileDrained() throws Exception {
    doing(() -> maintenance.drain(TIME));
    b.put("k", "1");

    assertThat(maintenance.pullSnapshot(b.wallet, TIME).merged()).isEqualTo(1);
    assertThat(a.get("k")).isEqualTo("1");
  }

  @Test
  void snapshotOfNoMemberOrWithoutAVerifiedSecretIsRefused() {
    assertThatThrownBy(() -> maintenance.pullSnapshot(Members.wallet(99), TIME))
        .isInstanceOf(KmsException.class)
        .hasMessageContaining("no other member");
    heart.close();
    assertThatThrownBy(() -> maintenance.pullSnapshot(b.wallet, TIME))
        .isInstanceOf(KmsException.class)
        .hasMessageContaining("not_registered");
  }

  /** What waits for the tasks of the cluster has to run in another thread. */
  private <T> T doing(Supplier<T> work) {
    return cluster.finish(CompletableFuture.supplyAsync(work, OwnThread.EXECUTOR));
  }

  @Test
  void drainSaysThatAMemberOfWhichNothingIsKnownGotNothing() {
    cluster.unknown.add(Members.wallet(9));
    Maintenance withUnknown = maintenance(cluster.time);

    DrainResult delivered = doing(() -> withUnknown.pushNow(TIME));

    assertThat(delivered.complete()).isFalse();
    assertThat(delivered.members()).hasSize(3);
    assertThat(delivered.lacking()).containsOnlyKeys(Members.wallet(9));
  }
}
