package io.novakms.sync.snapshot;

import static io.novakms.sync.Replica.APP;
import static io.novakms.sync.Replica.SECRET;
import static io.novakms.testing.Refusals.assertRefusedAs;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.crypto.StrictJson;
import io.novakms.model.AppId;
import io.novakms.model.KmsException;
import io.novakms.model.KmsException.Kind;
import io.novakms.peer.ProtocolNumber;
import io.novakms.quorum.CatchUp;
import io.novakms.quorum.ChainPosition;
import io.novakms.quorum.KnownIncarnations;
import io.novakms.quorum.MembershipLog;
import io.novakms.quorum.Roster;
import io.novakms.secret.SecretStatus.Origin;
import io.novakms.store.TestStores;
import io.novakms.sync.FakeNetwork;
import io.novakms.sync.Replica;
import io.novakms.sync.SyncRequest;
import io.novakms.sync.TestCluster;
import io.novakms.testing.Members;
import io.novakms.testing.MemoryTrust;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Snapshots, whole and in pages. */
class SnapshotHandlersTest {
  private static final long MAX_PAYLOAD = 65_536;
  private static final JsonNode START = JsonNodeFactory.instance.nullNode();

  private final TestCluster cluster = new TestCluster(1, Replica.settings(10, MAX_PAYLOAD));
  private final Replica replica = cluster.get(0);

  @Test
  void wholeSnapshotHasEveryRecordOfEveryApp() {
    replica.put("a", "1");
    replica.put(AppId.of(8), "a", "2");
    replica.put("gone", "3");
    TestStores.delete(replica.store, APP, "gone");

    ObjectNode answer = ask("{'type': 'snapshot_request'}");

    assertThat(answer.path("status").stringValue(null)).isEqualTo("ok");
    assertThat(keys(answer)).containsExactlyInAnyOrder("7/a", "8/a", "7/gone");
    assertThat(answer.path("data").path("7").get(1).path("tombstone").booleanValue(false)).isTrue();
  }

  @Test
  void wholeSnapshotHasNothingThatHasExpired() {
    replica.put(APP, "a", "1", Duration.ofSeconds(1));
    replica.put("b", "2");
    cluster.time.advance(Duration.ofSeconds(2));

    assertThat(keys(ask("{'type': 'snapshot_request'}"))).containsExactly("7/b");
    assertThat(keys(ask("{'type': 'snapshot_page'}"))).contains("7/a", "7/b");
  }

  @ParameterizedTest
  @ValueSource(strings = {"snapshot_request", "snapshot_page"})
  void nodeThatWaitsForASnapshotItselfGivesNone(String type) {
    replica.restartWithoutSnapshot(Origin.SYNCED);

    assertRefusedAs(Kind.UNAVAILABLE, () -> ask("{'type': '" + type + "'}"))
        .hasMessageContaining("awaiting_snapshot");
  }

  @Test
  void callerThatTheNewestMembershipLacksGetsNoPage() {
    Roster withoutCaller = new Roster(Set.of(Members.wallet(77)), ChainPosition.START);
    replica.catchUp.memberships().merge(MembershipLog.EMPTY.with(withoutCaller));

    assertRefusedAs(Kind.UNAVAILABLE, () -> ask("{'type': 'snapshot_page'}"))
        .hasMessageContaining("as a member yet");
  }

  @Test
  void wholeSnapshotOfALargeStoreHasEveryRecord() {
    Replica roomy = new TestCluster(1).get(0);
    roomy.fill(2500);

    assertThat(keys(ask(roomy, json("{'type': 'snapshot_request'}")))).hasSize(2500);
  }

  @Test
  void snapshotOfAnEmptyStoreIsEmpty() {
    assertThat(ask("{'type': 'snapshot_request'}").path("data").isObject()).isTrue();
    assertThat(keys(ask("{'type': 'snapshot_request'}"))).isEmpty();
    assertThat(ask("{'type': 'snapshot_page'}").path("next_cursor").isNull()).isTrue();
  }

  @Test
  void snapshotThatDoesNotFitIsRefusedAndNotCutShort() {
    int records = 0;
    ObjectNode last = null;
    try {
      while (records < 10_000) {
        last = ask("{'type': 'snapshot_request'}");
        assertThat(keys(last)).hasSize(records);
        replica.put("key-" + records, "x".repeat(500));
        records++;
      }
    } catch (KmsException e) {
      assertThat(e.kind()).isEqualTo(Kind.TOO_LARGE);
      assertThat(e).hasMessageContaining("MAX_SYNC_PAYLOAD_BYTES");
    }

    assertThat(records).isBetween(10, 100);
    assertThat(FakeNetwork.envelopeBytes(last.toString())).isLessThanOrEqualTo(MAX_PAYLOAD);
  }

  @Test
  void wholeSnapshotTakesRoomForAllThatIsSent() {
    replica.fill(20);
    AtomicLong taken = new AtomicLong();
    replica.responseMemory = taken::addAndGet;

    ObjectNode answer = ask("{'type': 'snapshot_request'}");

    long sent = FakeNetwork.envelopeBytes(answer.toString());
    assertThat(taken.get()).isBetween(sent, 3 * sent);
  }

  @Test
  void wholeSnapshotThatFindsNoRoomIsRefused() {
    replica.fill(20);
    replica.responseMemory =
        bytes -> {
          throw new KmsException(Kind.UNAVAILABLE, "no room");
        };

    assertRefusedAs(Kind.UNAVAILABLE, () -> ask("{'type': 'snapshot_request'}"));
    assertThat(keys(ask("{'type': 'snapshot_page'}"))).hasSize(10);
  }

  @Test
  void pagesTogetherHaveEveryRecordOnceWhereNothingChanges() {
    replica.fill(95);

    List<ObjectNode> pages = pages(number -> {});

    assertThat(pages).hasSize(10).allMatch(page -> keys(page).size() <= 10);
    assertThat(pages).flatMap(page -> keys(page)).hasSize(95).doesNotHaveDuplicates();
  }

  @Test
  void pagesMissNothingWhileRecordsChange() {
    replica.fill(100);

    List<ObjectNode> pages =
        pages(
            number -> {
              if (number <= 5) {
                replica.put("key-" + (99 - number), "changed before it was read");
                replica.put("key-" + number, "changed after it was read");
                replica.put("new-" + number, "x");
              }
            });

    assertThat(pages).flatMap(page -> keys(page)).containsAll(replica.contents().keySet());
  }

  @Test
  void pagesStayBelowTheLimitOfAPayload() {
    for (int i = 0; i < 100; i++) {
      replica.put("key-" + i, "x".repeat(100 * i));
    }

    assertThat(pages(number -> {}))
        .allMatch(page -> FakeNetwork.envelopeBytes(page.toString()) <= MAX_PAYLOAD);
  }

  @Test
  void pageIsNoLargerThanThisNodesBatches() {
    replica.fill(30);

    assertThat(keys(page(START, 1000))).hasSize(10);
    assertThat(keys(ask("{'type': 'snapshot_page'}"))).hasSize(10);
    assertThat(keys(page(START, 3))).hasSize(3);
  }

  @Test
  void cursorOfAnEarlierIncarnationStandsForTheStart() {
    replica.fill(30);
    ObjectNode first = page(START, 10);
    replica.restart();
    replica.fill(15);

    ObjectNode next = page(first.path("next_cursor"), 10);

    assertThat(keys(next))
        .containsExactlyInAnyOrderElementsOf(
            IntStream.range(0, 10).mapToObj(i -> "7/key-" + i).toList());
    assertThat(next.path("epoch").stringValue(null))
        .isNotEqualTo(first.path("epoch").stringValue(null));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{'cursor': ''}",
        "{'cursor': 'x'}",
        "{'cursor': 7}",
        "{'cursor': {}}",
        "{'cursor': ':'}",
        "{'cursor': 'x:1'}",
        "{'cursor': '00000000-0000-0000-0000-000000000000:x'}",
        "{'cursor': '00000000-0000-0000-0000-000000000000:99999999999999999999'}",
        "{'limit': 0}",
        "{'limit': -1}",
        "{'limit': 'all'}",
        "{'limit': 1.5}",
        "{'limit': 9999999999}"
      })
  void strangeCursorOrLimitIsABadRequest(String fields) {
    assertBadRequest(json(fields));
  }

  @Test
  void positionThatWasNeverGivenIsABadRequest() {
    replica.fill(30);
    String epoch = replica.store.feed().epoch().toString();

    assertBadRequest(json("{'cursor': '" + epoch + ":31'}"));
    assertBadRequest(json("{'cursor': '" + epoch + ":-1'}"));
  }

  @Test
  void nodesStillListTheReleasedNames() {
    assertThat(ProtocolNumber.NAMES)
        .containsExactly(
            "snapshot_page",
            "delta_epoch",
            "lives",
            "bound_answer",
            "repair",
            "lookup",
            "claims",
            "attested_secret",
            "memberships",
            "once",
            "chain_grace",
            "generations",
            "budgets",
            "recent_callers",
            "secret_origin",
            "signed_removal",
            "history",
            "claim_batch",
            "packed",
            "value_references");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void pageNamesItsIncarnationOnlyIfThatOutlastedTheReading(boolean keepsEnding) {
    Supplier<UUID> epoch = keepsEnding ? UUID::randomUUID : replica.store.feed()::epoch;
    KnownIncarnations incarnations =
        new KnownIncarnations(
            () -> replica.wallet,
            epoch,
            any -> true,
            replica.clock,
            Optional.empty(),
            Optional.empty());
    SnapshotPageHandler handler =
        new SnapshotPageHandler(
            replica.store.feed(),
            Replica.SETTINGS,
            any -> true,
            new CatchUp(incarnations, new MemoryTrust()));
    ObjectNode body = json("{'type': 'snapshot_page', 'life': 1, 'lives': {}}");

    ObjectNode page =
        handler.answer(
            new SyncRequest(
                SECRET, Members.wallet(9), "", body, body, Optional.empty(), bytes -> {}));

    assertThat(page.has("life")).isEqualTo(!keepsEnding);
  }

  private void assertBadRequest(ObjectNode fields) {
    ObjectNode body = json("{'type': 'snapshot_page'}");
    body.setAll(fields);
    assertRefusedAs(Kind.BAD_REQUEST, () -> ask(replica, body));
  }

  /** All pages of ten records; {@code afterEach} gets the number of each, from 1 on. */
  private List<ObjectNode> pages(IntConsumer afterEach) {
    List<ObjectNode> pages = new ArrayList<>();
    JsonNode cursor = START;
    do {
      ObjectNode page = page(cursor, 10);
      pages.add(page);
      afterEach.accept(pages.size());
      cursor = page.path("next_cursor");
    } while (!cursor.isNull());
    return pages;
  }

  private ObjectNode page(JsonNode cursor, int limit) {
    ObjectNode body = json("{'type': 'snapshot_page', 'limit': " + limit + "}");
    body.set("cursor", cursor);
    return ask(replica, body);
  }

  private ObjectNode ask(String body) {
    return ask(replica, json(body));
  }

  private static ObjectNode ask(Replica giver, ObjectNode body) {
    return giver.answer(Members.wallet(9), body, SECRET.syncMac());
  }

  private static Set<String> keys(ObjectNode answer) {
    Set<String> keys = new HashSet<>();
    for (Map.Entry<String, JsonNode> app : answer.path("data").properties()) {
      app.getValue().forEach(r -> keys.add(app.getKey() + "/" + r.path("key").stringValue(null)));
    }
    return keys;
  }

  private static ObjectNode json(String text) {
    return StrictJson.object(text.replace('\'', '"'));
  }
}
