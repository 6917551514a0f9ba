package io.novakms.sync;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.message.DeltaRequest;
import io.novakms.message.LargeValue;
import io.novakms.message.RecordData;
import io.novakms.message.RecordReader;
import io.novakms.message.RejectedException;
import io.novakms.message.StoredRecord;
import io.novakms.message.SyncJson;
import io.novakms.model.AppId;
import io.novakms.peer.Peer;
import io.novakms.peer.PeerFaults;
import io.novakms.peer.PeerKind;
import io.novakms.registry.SkippedPauses;
import io.novakms.store.Change;
import io.novakms.store.DataRecord;
import io.novakms.store.VectorClock;
import io.novakms.testing.InstantTimeouts;
import io.novakms.testing.ManualTime;
import io.novakms.testing.Members;
import io.novakms.testing.ScriptedPeers;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Two members that exchange large values, over a link whose messages the test delivers. */
class ValueReferencesTest {
  private static final AppId APP = AppId.of(2);
  private static final int BYTES = 40_000;
  private static final int MAX_PAYLOAD_BYTES = 1 << 20;
  private static final Duration TIME = Duration.ofSeconds(10);
  private static final Peer PEER =
      Members.peer(Members.wallet(2), Members.KEY, "https://p.example");

  private final ManualTime time = new ManualTime();
  private final DataRecord record = record(1);
  private final Map<String, DataRecord> ours = new HashMap<>();
  private final Map<String, DataRecord> theirs = new HashMap<>();
  private final Deque<Runnable> link = new ArrayDeque<>();
  private final List<JsonNode> handled = new ArrayList<>();
  private final AtomicLong reserved = new AtomicLong();
  private final ValueReferences sender = member(ours);
  private SyncHandler receiver = member(theirs).around(this::handle);
  private PeerKind kind = PeerKind.OURS;
  private Consumer<Duration> duringPause = time::advance;
  private CompletableFuture<JsonNode> lastCall;
  private int copies;

  @Test
  void pushWaitsForTheProposalInFlightAndThenRefersToItsValue() {
    send(proposal(record));
    send(delta(record));
    assertThat(link).hasSize(1);

    deliverAll();

    assertThat(copies).isEqualTo(1);
    assertThat(handled.get(1)).isEqualTo(delta(record));
  }

  @Test
  void memberWithAnotherValueUnderTheKeyGetsTheValueInFull() {
    exchange(delta(record));
    theirs.put("k", record(2));

    exchange(delta(record));

    assertThat(copies).isEqualTo(2);
    assertThat(handled).containsExactly(delta(record), delta(record));
  }

  @Test
  void twoRequestsThatBothMissAValueSendItOnce() {
    exchange(delta(record));
    copies = 0;

    send(proposal(record));
    exchange(delta(record));

    assertThat(copies).isEqualTo(1);
    assertThat(handled).last().isEqualTo(delta(record));
  }

  @Test
  void nativeMemberGetsUnchangedRequests() {
    kind = PeerKind.NATIVE;
    receiver = this::handle;
    exchange(proposal(record));

    exchange(proposal(record));

    assertThat(handled.get(1)).isEqualTo(proposal(record));
  }

  @Test
  void claimMovesOnlyAValueThatTheRequesterLacks() {
    theirs.put("k", record);
    ours.put("k", record);
    assertThat(exchange(claim()).get("record")).isEqualTo(StoredRecord.toJson(record));
    assertThat(copies).isZero();

    theirs.put("k", record(2));
    CompletableFuture<JsonNode> first = send(claim());
    JsonNode second = exchange(claim());

    assertThat(List.of(first.getNow(null), second))
        .map(json -> json.get("record"))
        .containsOnly(StoredRecord.toJson(record(2)));
    assertThat(copies).isEqualTo(1);
  }

  @Test
  void memberThatOnlyEverRefersToAValueIsGivenUp() {
    theirs.put("k", record);
    receiver = this::handleWithReferences;
    duringPause = pause -> time.advance(TIME);

    assertThatThrownBy(() -> exchange(claim())).hasMessageContaining("has not arrived in time");
  }

  @Test
  void memberThatAlwaysMissesAValueGetsItAtMostTwice() {
    receiver = request -> JsonNodeFactory.instance.objectNode().put("status", "missing_values");

    assertThat(exchange(delta(record)).path("status").asString()).isEqualTo("missing_values");
    assertThat(copies).isEqualTo(2);
  }

  @Test
  void requestWaitsOnlyOnceForOtherRequestsThatResendAMissingValue() {
    exchange(delta(record));
    receiver = request -> handle(request).put("status", "missing_values");
    send(delta(record));
    send(delta(record));

    exchange(proposal(record));

    assertThat(handled)
        .as("two references, and then the value")
        .filteredOn(json -> SyncJson.type(json).equals("accept"))
        .hasSize(3);
  }

  @Test
  void referencesCannotExpandAMessageBeyondItsLimit() {
    theirs.put("k", record);
    send(delta(Collections.nCopies(10, record).toArray(DataRecord[]::new)));

    assertThatThrownBy(this::deliverAll).hasMessageContaining("exceed MAX_SYNC_PAYLOAD_BYTES");
    assertThat(handled).isEmpty();
  }

  @Test
  void limitOfAMessageAlsoCountsTheValuesThatWereFilledInEarlier() {
    LocalValues local = new LocalValues(key -> Optional.of(record), time, MAX_PAYLOAD_BYTES);
    ObjectNode delta = delta(Collections.nCopies(10, record).toArray(DataRecord[]::new));
    List<LargeValue> values = LargeValue.in(delta, delta);
    values.get(0).refer();

    assertThatThrownBy(() -> local.fill(values, bytes -> {}))
        .hasMessageContaining("exceed MAX_SYNC_PAYLOAD_BYTES");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void valuesOfClaimsAreKeptWithinLimitsOfTimeAndMemory(boolean isOld) {
    exchange(proposal(record));
    time.advance(isOld ? LocalValues.KEPT : Duration.ZERO);
    for (int i = 0; i <= (isOld ? 0 : LocalValues.MAX_RECENT_CHARS / (2 * BYTES)); i++) {
      exchange(proposal(record(2 + i)));
    }
    copies = 0;

    exchange(delta(record));

    assertThat(copies).isEqualTo(1);
  }

  @Test
  void unresolvedReferenceIsNotReadAsADeletion() {
    ObjectNode delta = delta(record);
    LargeValue.in(delta, delta).forEach(LargeValue::refer);

    assertThatThrownBy(() -> new RecordReader(BYTES).read(delta.at("/data/2/0")))
        .isInstanceOf(RejectedException.class);
  }

  @Test
  void requestThatMustNotFetchFailsInsteadOfMovingAValue() {
    theirs.put("k", record);
    ObjectNode request = claim();
    ValueReferences.forbidFetching(request);

    assertThatThrownBy(() -> exchange(request)).hasCauseInstanceOf(MissingValueException.class);
    assertThat(copies).isZero();
  }

  @Test
  void proposerDoesNotFetchItsOwnValueBack() {
    exchange(proposal(record));
    theirs.put("k", record);

    assertThat(exchange(claim()).get("record")).isEqualTo(StoredRecord.toJson(record));
    assertThat(copies).isEqualTo(1);
  }

  @Test
  void requestPausesUntilTheValueThatThePeerIsSendingHasArrived() {
    theirs.put("k", record);
    receiver = this::handleWithReferences;
    duringPause =
        pause -> {
          if (handled.size() == 3) {
            ours.put("k", record);
          }
        };

    assertThat(exchange(claim()).get("record")).isEqualTo(StoredRecord.toJson(record));
    assertThat(handled).hasSize(3);
  }

  @Test
  void onlyTheValuesThatAreFilledIntoARequestReserveFurtherMemory() {
    exchange(proposal(record));
    assertThat(reserved).hasValue(0);

    exchange(delta(record, record));

    assertThat(reserved).hasValue(2 * BYTES);
  }

  @Test
  void valueThatThePeerHasReferredToIsNotSentToIt() {
    theirs.put("k", record);
    ours.put("k", record);
    exchange(claim());

    exchange(delta(record));

    assertThat(copies).isZero();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void peerThatFetchesAValueGetsAReferenceUnlessItsPushHasFailed(boolean hasFailed) {
    send(delta(record));
    if (hasFailed) {
      lastCall.completeExceptionally(PeerFaults.refused(503));
    }
    ObjectNode fetch = lookup().put("refer_to", "arriving");

    ObjectNode response = sender.around(request -> delta(record)).answer(fromThePeer(fetch));

    assertThat(LargeValue.in(response, fetch).get(0).hex().isPresent()).isEqualTo(hasFailed);
  }

  @Test
  void lookupAllowsReferencesOnlyToArrivingValues() {
    exchange(lookup());

    assertThat(handled.get(0).path("refer_to").asString()).isEqualTo("arriving");
  }

  @Test
  void claimFetchesAMissingValueWithoutAPause() {
    theirs.put("k", record);

    exchange(claim());

    assertThat(time.nanos()).isZero();
  }

  @Test
  void waitForAValueBeginsWithItsFirstReference() {
    time.advance(TIME);
    theirs.put("k", record);
    receiver = this::handleWithReferences;
    duringPause = pause -> ours.put("k", record);

    assertThat(exchange(claim()).get("record")).isEqualTo(StoredRecord.toJson(record));
  }

  @Test
  void valueOfManyClaimsCountsOnceTowardsTheMemoryLimit() {
    ObjectNode proposal = proposal(record(2));
    LocalValues local = new LocalValues(key -> Optional.empty(), time, MAX_PAYLOAD_BYTES);
    local.keep(LargeValue.in(proposal(record), proposal));

    for (int i = 0; i <= LocalValues.MAX_RECENT_CHARS / (2 * BYTES); i++) {
      local.keep(LargeValue.in(proposal, proposal));
    }

    assertThat(local.fill(referenceTo(record), bytes -> {})).isEmpty();
  }

  @Test
  void newestValueOfAClaimIsKeptEvenAboveTheMemoryLimit() {
    byte[] value = new byte[(int) LocalValues.MAX_RECENT_CHARS / 2 + 1];
    DataRecord huge = new DataRecord("k", value, VectorClock.EMPTY, 1, 0);
    LocalValues local = new LocalValues(key -> Optional.empty(), time, 50 << 20);

    local.keep(LargeValue.in(proposal(huge), claim()));

    assertThat(local.fill(referenceTo(huge), bytes -> {})).isEmpty();
  }

  @Test
  void requestThatMustNotFetchFailsAlsoAsTheFirstOneToAMember() {
    theirs.put("k", record);
    ObjectNode request = claim();
    ValueReferences.forbidFetching(request);

    var response = member(ours).sync(PEER, request, Optional.of(Replica.SECRET.syncMac()), TIME);
    deliverAll();

    assertThatThrownBy(response::join).hasCauseInstanceOf(MissingValueException.class);
  }

  @Test
  void oldValueOfAClaimIsDroppedAlthoughNoFurtherClaimComes() {
    exchange(proposal(record));
    time.advance(LocalValues.KEPT);
    exchange(delta());
    ObjectNode reference = delta(record);
    LargeValue.in(reference, reference).forEach(LargeValue::refer);

    ObjectNode response = sender.around(this::handle).answer(fromThePeer(reference));

    assertThat(response.path("status").asString()).isEqualTo("missing_values");
  }

  private ObjectNode handleWithReferences(SyncRequest request) {
    ObjectNode response = handle(request);
    LargeValue.in(response, request.inner()).forEach(LargeValue::refer);
    return response;
  }

  private ValueReferences member(Map<String, DataRecord> store) {
    return new ValueReferences(
        ScriptedPeers.answering((peer, body, mac, allowed) -> enqueue(body)).ofKinds(peer -> kind),
        new LocalValues(key -> Optional.ofNullable(store.get(key.key())), time, MAX_PAYLOAD_BYTES),
        new SkippedPauses(new InstantTimeouts(() -> {}), pause -> duringPause.accept(pause)),
        time,
        TIME);
  }

  private CompletableFuture<JsonNode> enqueue(JsonNode body) {
    CompletableFuture<JsonNode> result = new CompletableFuture<>();
    lastCall = result;
    link.add(
        () -> {
          ObjectNode response =
              receiver.answer(
                  new SyncRequest(
                      Replica.SECRET,
                      Members.wallet(1),
                      "",
                      body,
                      carried(body),
                      Optional.empty(),
                      reserved::addAndGet));

          result.complete(carried(response));
        });
    return result;
  }

  private JsonNode carried(JsonNode message) {
    copies += message.toString().length() / (2 * BYTES);
    return message.deepCopy();
  }

  private ObjectNode handle(SyncRequest request) {
    handled.add(request.inner());
    ObjectNode response = JsonNodeFactory.instance.objectNode().put("status", "ok");
    return SyncJson.type(request.inner()).equals("claim")
        ? response.set("record", StoredRecord.toJson(theirs.get("k")))
        : response;
  }

  private CompletableFuture<JsonNode> send(ObjectNode request) {
    return sender.sync(PEER, request, Optional.of(Replica.SECRET.syncMac()), TIME);
  }

  private JsonNode exchange(ObjectNode request) {
    CompletableFuture<JsonNode> response = send(request);
    deliverAll();
    return response.getNow(null);
  }

  private void deliverAll() {
    for (int messages = 0; !link.isEmpty(); messages++) {
      assertThat(messages).isLessThan(10);
      link.remove().run();
    }
  }

  private static SyncRequest fromThePeer(ObjectNode body) {
    return new SyncRequest(
        Replica.SECRET, PEER.wallet(), "", body, body, Optional.empty(), bytes -> {});
  }

  private static List<LargeValue> referenceTo(DataRecord record) {
    List<LargeValue> values = LargeValue.in(proposal(record), claim());
    values.forEach(LargeValue::refer);
    return values;
  }

  private static ObjectNode lookup() {
    return JsonNodeFactory.instance.objectNode().put("type", "lookup");
  }

  private static ObjectNode claim() {
    return JsonNodeFactory.instance
        .objectNode()
        .put("type", "claim")
        .put("app_id", "2")
        .put("key", "k");
  }

  private static ObjectNode proposal(DataRecord record) {
    return claim().put("type", "accept").set("record", StoredRecord.toJson(record));
  }

  private static ObjectNode delta(DataRecord... records) {
    RecordData data = RecordData.of(Stream.of(records).map(one -> new Change(APP, one)).toList());
    return new DeltaRequest(Optional.empty(), data, false, Optional.empty()).toJson();
  }

  private static DataRecord record(int seed) {
    byte[] value = new byte[BYTES];
    new Random(seed).nextBytes(value);
    return new DataRecord("k", value, VectorClock.EMPTY, 1, 0);
  }
}
