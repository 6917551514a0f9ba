package io.novakms.sync.push;

import static io.novakms.store.TestStores.recordsOf;
import static io.novakms.sync.Replica.APP;
import static io.novakms.sync.Replica.REQUEST_TIME;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.message.DeltaResponse;
import io.novakms.message.UncountedWrites;
import io.novakms.model.Wallet;
import io.novakms.peer.Peer;
import io.novakms.peer.PeerKind;
import io.novakms.peer.Probe;
import io.novakms.peer.Transfers;
import io.novakms.quorum.CatchUp;
import io.novakms.quorum.KnownIncarnations;
import io.novakms.store.ChangeFeed;
import io.novakms.store.DataRecord;
import io.novakms.store.DataStore;
import io.novakms.store.StoreLimits;
import io.novakms.store.TestStores;
import io.novakms.store.VectorClock;
import io.novakms.sync.PushFailure;
import io.novakms.sync.PushFailure.Kind;
import io.novakms.sync.Replica;
import io.novakms.sync.SyncContext;
import io.novakms.sync.TaskQueue;
import io.novakms.testing.ManualTime;
import io.novakms.testing.Members;
import io.novakms.testing.MemoryTrust;
import io.novakms.testing.ReportedStatus;
import io.novakms.testing.ScriptedPeers;
import io.novakms.testing.TestParts;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/** What one peer is sent next. */
class PeerReplicatorTest {
  private static final Wallet THEIRS = Members.wallet(2);
  private static final Peer PEER = Members.peer(THEIRS, Members.KEY, "https://p.example");

  private final ManualTime time = new ManualTime();
  private final TaskQueue tasks = new TaskQueue();
  private final DataStore store =
      TestStores.inMemory(
          Members.wallet(1), StoreLimits.of(Replica.LIMITS), time, new SecureRandom());
  private final List<String> sent = new ArrayList<>();
  private final List<BatchPush> ended = new ArrayList<>();
  private CompletableFuture<JsonNode> underWay;
  private BatchPush last;
  private PeerKind kind = PeerKind.OURS;
  private OptionalLong skippableTo = OptionalLong.empty();
  private final SyncContext context =
      new SyncContext(
          () -> Members.wallet(1),
          ScriptedPeers.answering(
                  (peer, body, mac, allowed) -> {
                    body.path("data")
                        .forEach(app -> app.forEach(r -> sent.add(r.path("key").asString())));
                    underWay = new CompletableFuture<>();
                    return underWay;
                  })
              .ofKinds(peer -> this.kind),
          () -> Replica.SETTINGS,
          REQUEST_TIME,
          TestParts.scheduler(tasks),
          time,
          new CatchUp(
              new KnownIncarnations(
                  () -> Members.wallet(1),
                  store.feed()::epoch,
                  THEIRS::equals,
                  time,
                  Optional.empty(),
                  Optional.empty()),
              new MemoryTrust()));
  private final PeerReplicator replicator =
      new PeerReplicator(
          PEER,
          new BatchPush.Tools(
              context, store.feed(), origin -> false, time, () -> 1, () -> skippableTo),
          store.feed().head(),
          time.nanos());

  @Test
  void recordsOfThePeerGoBackToItShortlyAfterItsStartAndNotLater() {
    look("epoch-1");
    merge("early");
    assertThat(deliver()).containsExactly("early");
    acknowledge(0);
    time.advance(REQUEST_TIME.multipliedBy(2));
    merge("still in time, as far as can be told");
    look("epoch-1");
    assertThat(deliver()).containsExactly("still in time, as far as can be told");
    acknowledge(0);
    merge("late");

    assertThat(deliver()).isEmpty();
  }

  @Test
  void deliveryToAFormerIncarnationIsGivenUp() {
    put("a");
    look("epoch-1");
    replicator.owe(store.feed().head());
    BatchPush former = begin();
    tasks.runAll();

    look("epoch-2");

    assertThat(underWay).isCancelled();
    assertThat(ended).isEmpty();
    assertThat(replicator.isRunning(former)).isFalse();
    assertThat(deliver()).containsExactly("a");
  }

  @Test
  void rejectedRecordsAreOfferedAgainAndSoonWhereTheFormerOnesWereTaken() {
    put("a");
    look("epoch-1");
    deliver();
    acknowledge(1);
    assertThat(deliver()).isEmpty();

    time.advance(RejectedRetry.FIRST);
    look("epoch-1");
    assertThat(deliver()).containsExactly("a");
    acknowledge(0);

    put("b");
    deliver();
    acknowledge(1);
    time.advance(RejectedRetry.FIRST);
    look("epoch-1");
    assertThat(deliver()).containsExactly("b");
  }

  @Test
  void whatWasRejectedBeforeARestartIsNotOfferedTwice() {
    put("a");
    look("epoch-1");
    deliver();
    acknowledge(1);
    look("epoch-2");
    assertThat(deliver()).containsExactly("a");
    acknowledge(0);

    time.advance(RejectedRetry.FIRST);
    look("epoch-2");

    assertThat(deliver()).isEmpty();
  }

  @Test
  void deliveryThatIsGivenUpBeforeItWasReadIsNotSent() {
    put("a");
    look("epoch-1");
    replicator.owe(store.feed().head());
    begin();
    replicator.cancel();
    tasks.runAll();

    assertThat(sent).isEmpty();
  }

  @Test
  void peerThatTellsNoEpochGetsEverythingOnceAnHourButNotInTheMiddleOfGettingIt() {
    int batch = Replica.SETTINGS.batchSize();
    for (int i = 0; i <= batch; i++) {
      put("key-" + i);
    }
    look(Optional.empty());
    assertThat(deliver()).hasSize(batch);
    acknowledge(0);
    time.advance(Duration.ofHours(1));

    look(Optional.empty());
    assertThat(deliver()).containsExactly("key-" + batch);
    acknowledge(0);
    look(Optional.empty());

    assertThat(deliver()).hasSize(batch);
  }

  @Test
  void newPeerIsProbedFirstUnlessThatTakesTooLong() {
    put("a");
    replicator.owe(store.feed().head());
    assertThat(replicator.isDue(time.nanos())).isFalse();
    time.advance(REQUEST_TIME);
    assertThat(replicator.isDue(time.nanos())).isTrue();
  }

  @Test
  void flushDoesNotWaitForAProbe() {
    put("a");
    replicator.owe(store.feed().head());
    replicator.retryNow();

    assertThat(replicator.isDue(time.nanos())).isTrue();
  }

  @Test
  void oneBatchFollowsAnotherWithinATimeSlice() {
    int batch = Replica.SETTINGS.batchSize();
    for (int i = 0; i <= 2 * batch; i++) {
      put("key-" + i);
    }
    look("epoch-1");
    deliver();
    assertThat(replicator.tookPart(last, time.nanos())).isTrue();
    next();
    assertThat(replicator.failed(last, new PushFailure(Kind.NOT_TAKEN, "too much"), time.nanos()))
        .as("a smaller batch may do")
        .isTrue();
    next();
    assertThat(acknowledge(0)).isTrue();
    next();
    time.advance(REQUEST_TIME);
    assertThat(acknowledge(0)).as("the slice is over").isFalse();
    next();
    assertThat(replicator.failed(last, new PushFailure(Kind.UNREACHABLE, "no"), time.nanos()))
        .isFalse();
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "nearby, 2, 2, false",
    "nearby with pauses, 2, 2 2 2 900, false",
    "nearby and busy, 2, 25 60 45 90 70 30 80, false",
    "distant, 200, 200, true",
    "distant with lost packets, 200, 200 230 210 650, true",
    "distant and congested, 200, 200 500 700 400, false",
    "moved away, 2, 200, true",
    "moved closer, 200, 2, false"
  })
  void onlyADistantPeerGetsASecondPushEarly(
      String peer, String formerMillis, String latestMillis, boolean isSent) {
    look("epoch-1");
    for (String millis : List.of(formerMillis, latestMillis)) {
      String[] cycle = millis.split(" ");
      for (int i = 0; i < 100; i++) {
        pushNew("key-" + i);
        time.advance(Duration.ofMillis(Long.parseLong(cycle[i % cycle.length])));
        acknowledge(0);
      }
    }
    pushNew("first");
    assertThat(pushNew("at once")).isEmpty();

    time.advance(Duration.ofMillis(40));

    assertThat(pushNew("a fifth of the distant round trip later").isPresent()).isEqualTo(isSent);
  }

  @Test
  void peerOfUnknownKindGetsAnEmptyPushThatAcknowledgesNothing() {
    kind = PeerKind.UNKNOWN;
    look("epoch");
    BatchPush question = pushNew("a").orElseThrow();
    assertThat(underWay).isNotNull();
    assertThat(sent).isEmpty();

    replicator.acknowledged(question, DeltaResponse.ofNothing(), store.feed().head(), time.nanos());

    assertThat(replicator.acknowledgedTo()).isEqualTo(ChangeFeed.START);
    kind = PeerKind.OURS;
    look("epoch");
    next();
    assertThat(sent).containsExactly("a");
  }

  @Test
  void legacyPeerGetsOnePushAtATime() {
    kind = PeerKind.NATIVE;
    Probe legacy = ReportedStatus.serving(true).probe(time.instant());
    replicator.look(PEER, Optional.of(legacy), store.feed().head(), time.nanos());
    assertThat(pushNew("a")).isPresent();

    time.advance(DeltaPush.RETRY);

    assertThat(pushNew("b")).isEmpty();
  }

  @Test
  void pushesThatFailTogetherCountOnceAndAreFollowedByOneAtATime() {
    look("epoch-1");
    BatchPush first = pushNew("a").orElseThrow();
    time.advance(DeltaPush.RETRY);
    BatchPush second = pushNew("b").orElseThrow();
    time.advance(REQUEST_TIME);

    replicator.failed(first, new PushFailure(Kind.TIMED_OUT, "no response"), time.nanos());
    replicator.failed(second, new PushFailure(Kind.TIMED_OUT, "no response"), time.nanos());

    assertThat(replicator.failures()).isEqualTo(1);
    assertThat(pushNew("c")).as("a push during the back-off").isEmpty();
    time.advance(Backoff.HURRIED);
    assertThat(pushNew("d").orElseThrow().records()).isEqualTo(4);
    time.advance(DeltaPush.RETRY);
    assertThat(pushNew("e")).isEmpty();
  }

  @Test
  void recordsThatARestartedPeerIsNotPushedDoNotCountAsAcknowledged() {
    put("a");
    look("epoch-1");
    deliver();
    acknowledge(0);
    skippableTo = OptionalLong.of(store.feed().head());

    look("epoch-2");

    assertThat(replicator.mayLack()).isTrue();
    assertThat(replicator.progress(store.feed().head(), time.nanos()).lag()).isOne();
  }

  @Test
  void singleRecordThatThePeerCannotTakeDoesNotHoldBackLaterOnes() {
    look("epoch-1");
    pushNew("too large");
    replicator.failed(last, new PushFailure(Kind.NOT_TAKEN, "too much"), time.nanos());

    pushNew("later");

    assertThat(sent).containsExactly("too large", "later");
  }

  @Test
  void recordsOfACancelledPushAreSentAgain() {
    look("epoch-1");
    pushNew("a");

    replicator.cancel();

    assertThat(deliver()).containsExactly("a");
  }

  @Test
  void changeThatWaitsForThePaceOfADistantPeerIsDueAfterAFifthOfTheRoundTrip() {
    look("epoch-1");
    pushNew("measured");
    time.advance(Duration.ofMillis(200));
    acknowledge(0);
    pushNew("first");
    pushNew("waiting");

    assertThat(replicator.pause(time.nanos())).contains(Duration.ofMillis(40));
    time.advance(Duration.ofMillis(40));
    assertThat(replicator.pause(time.nanos())).as("a timer that would fire without end").isEmpty();
  }

  @Test
  void smallRecordsPassALargeOneAtOnceEvenAfterAFailure() {
    look("epoch-1");
    putLarge("large");
    pushNew("beside");
    acknowledge(0);
    next();
    replicator.failed(last, new PushFailure(Kind.TIMED_OUT, "no response"), time.nanos());
    replicator.retryNow();
    next();

    pushNew("later");

    assertThat(sent).containsExactly("beside", "large", "large", "later");
  }

  @Test
  void pushShrinksAfterAFailureAndGrowsAfterAQuickDelivery() {
    look("epoch-1");
    for (int i = 0; i < 100; i++) {
      TestStores.put(store, APP, "key-" + i, new byte[20_000], 0);
    }
    int usual = deliver().size();
    replicator.failed(last, new PushFailure(Kind.TIMED_OUT, "no response"), time.nanos());
    replicator.retryNow();

    assertThat(deliver()).hasSize(usual / 4);
    acknowledge(0);
    assertThat(deliver()).hasSize(usual / 2);
  }

  @Test
  void slowBulkDoesNotMakeAPeerDistant() {
    look("epoch-1");
    putLarge("large");
    deliver();
    acknowledge(0);
    assertThat(deliver()).containsExactly("large");
    time.advance(Duration.ofMillis(200));
    acknowledge(0);

    pushNew("first");
    pushNew("waiting");

    assertThat(replicator.pause(time.nanos())).isEmpty();
  }

  @Test
  void legacyPeerGetsLargeAndSmallRecordsInTheirOrder() {
    kind = PeerKind.NATIVE;
    Probe legacy = ReportedStatus.serving(true).probe(time.instant());
    replicator.look(PEER, Optional.of(legacy), store.feed().head(), time.nanos());
    putLarge("large");

    pushNew("small");

    assertThat(sent).containsExactly("large", "small");
  }

  /** Stores a record, and starts a push if one may begin. */
  private Optional<BatchPush> pushNew(String key) {
    put(key);
    replicator.owe(store.feed().head());
    Optional<BatchPush> batch = replicator.next(signer(), FeedRange.END, time.nanos());
    batch.ifPresent(push -> push.start((ack, failure) -> {}));
    last = batch.orElse(last);
    tasks.runAll();
    return batch;
  }

  private BatchPush nextBatch() {
    last = replicator.next(signer(), FeedRange.END, time.nanos()).orElseThrow();
    return last;
  }

  private void next() {
    nextBatch().start((ack, failure) -> {});
    tasks.runAll();
  }

  private void look(String epoch) {
    look(Optional.of(epoch));
  }

  private void look(Optional<String> epoch) {
    ReportedStatus status = ReportedStatus.serving(true);
    epoch.ifPresent(status::epoch);
    Probe probe = status.probe(time.instant());
    replicator.look(PEER, Optional.of(probe), store.feed().head(), time.nanos());
  }

  private void put(String key) {
    TestStores.put(store, APP, key, new byte[30], 0);
  }

  private void putLarge(String key) {
    TestStores.put(store, APP, key, new byte[2 * Transfers.BULK_BYTES], 0);
  }

  /** Takes in a record that the peer sent. */
  private void merge(String key) {
    VectorClock version = VectorClock.of(Map.of(THEIRS, 1L));
    recordsOf(store)
        .merge(APP, new DataRecord(key, new byte[30], version, time.millis(), 0), THEIRS);
  }

  private BatchPush begin() {
    replicator.beginSlice(time.nanos());
    BatchPush batch = nextBatch();
    batch.start((ack, failure) -> ended.add(batch));
    return batch;
  }

  /** The keys of the next batch, where there is one. */
  private List<String> deliver() {
    sent.clear();
    replicator.owe(store.feed().head());
    if (replicator.isDue(time.nanos())) {
      begin();
      tasks.runAll();
    }
    return List.copyOf(sent);
  }

  private boolean acknowledge(long rejected) {
    DeltaResponse answer =
        new DeltaResponse(
            rejected,
            0,
            0,
            rejected,
            Map.of(),
            Optional.empty(),
            Optional.empty(),
            UncountedWrites.NONE);
    return replicator.acknowledged(last, answer, store.feed().head(), time.nanos());
  }

  private BatchPush.Signer signer() {
    return new BatchPush.Signer(Replica.SECRET.syncMac(), store.feed().epoch());
  }
}
