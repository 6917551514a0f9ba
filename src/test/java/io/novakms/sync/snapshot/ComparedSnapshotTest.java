package io.novakms.sync.snapshot;

import static io.novakms.sync.Replica.APP;
import static io.novakms.sync.Replica.SECRET;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.message.Hashes;
import io.novakms.model.KmsException;
import io.novakms.peer.PeerException.Fault;
import io.novakms.peer.PeerFaults;
import io.novakms.quorum.IncarnationView;
import io.novakms.quorum.Incarnations;
import io.novakms.secret.SecretStatus.Origin;
import io.novakms.store.ChangeFeed;
import io.novakms.store.TestStores;
import io.novakms.sync.Replica;
import io.novakms.sync.repair.Repair;
import java.time.Duration;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.node.ObjectNode;

/** A starting node that holds records takes only the missing ones, with a snapshot's guarantees. */
class ComparedSnapshotTest {
  private final StartingNode start = new StartingNode(2);
  private final Replica node = start.node;
  private final Replica source = start.cluster.get(1);

  ComparedSnapshotTest() {
    source.fill(95);
    StartingNode.copy(source, node);
    start.cluster.time.advance(Duration.ofSeconds(1));
  }

  @Test
  void onlyTheMissingRecordsMoveAndTheNodeCatchesUp() {
    for (int i = 0; i < 9; i++) {
      source.put("key-" + i, "changed");
    }
    TestStores.delete(source.store, APP, "key-9");

    assertThat(start.attempt()).isEmpty();

    assertThat(node.contents()).isEqualTo(source.contents());
    assertThat(start.received).isEqualTo(10);
    assertThat(start.pull.giver()).contains(source.wallet);
    assertThat(node.catchUp.status().isCaughtUp()).isTrue();
  }

  @Property(tries = 15)
  void snapshotAfterwardsChangesNothing(@ForAll long seed) throws InterruptedException {
    Random random = new Random(seed);
    StartingNode other = new StartingNode(2);
    Replica peer = other.cluster.get(1);

    other.node.put("ballast", "x".repeat(300_000));
    for (int i = 0; i < 120; i++) {
      Replica writer = other.cluster.get(random.nextInt(2));
      String key = "k" + random.nextInt(50);
      other.cluster.time.advance(Duration.ofMillis(random.nextInt(3)));
      switch (random.nextInt(8)) {
        case 0 -> StartingNode.copy(peer, other.node);
        case 1, 2 -> TestStores.delete(writer.store, APP, key);
        default -> writer.put(APP, key, "v" + i, Duration.ofMillis(20L * random.nextInt(2)));
      }
    }

    assertThat(other.attempt()).isEmpty();

    assertThat(other.pages()).isZero();
    var compared = other.node.contents();
    var member = other.cluster.peersOf(other.node).peer(peer.wallet).orElseThrow();
    other.node.graph.replication().snapshots.pull(SECRET, member, Replica.INTERVAL);
    assertThat(other.node.contents()).isEqualTo(compared);
  }

  @Test
  void sourceGetsNoRecord() {
    node.put("only here", "v");

    assertThat(start.attempt()).isEmpty();

    assertThat(source.get("only here")).isNull();
  }

  @Test
  void equalStoreOfAPeerThatWaitsForItsOwnSnapshotOpensNothing() {
    source.restartWithoutSnapshot(Origin.SYNCED);
    source.pull.prepare(SECRET);
    StartingNode.copy(node, source);

    assertThat(start.attempt()).isPresent();
    assertThat(node.catchUp.status().isCaughtUp()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(strings = {"epoch", "life", "vouches", "in_debt", "loss", "id"})
  void comparisonIsRepeatedIfTheLastPageShowsAnotherState(String field) {
    start.onResponse =
        (request, response) -> {
          // The stores are equal, so the third response is the last page.
          if (start.requests.size() == 3) {
            source.put("late", "v");
          }
          response.put("vouches", false);
          if (start.requests.size() >= 3) {
            change(response, field);
          }
        };

    assertThat(start.attempt()).isEmpty();

    assertThat(node.get("late")).isEqualTo("v");
    assertThat(start.received).isOne();
  }

  private static void change(ObjectNode response, String field) {
    switch (field) {
      case "epoch" -> response.put(field, "another");
      case "life" -> response.put(field, 1);
      case "loss", "id" -> response.putObject("process").put(field, 7);
      default -> response.put(field, true);
    }
  }

  @Test
  void responseOfAnotherProcessBetweenThePagesDoesNotCount() {
    source.put("new", "v");
    start.onResponse =
        (request, response) -> {
          if (start.requests.size() == 4) {
            response.putObject("data");
            response.putObject("process").put("id", "a clone");
          }
        };

    assertThat(start.attempt()).isEmpty();

    assertThat(node.get("new")).isEqualTo("v");
  }

  @Test
  void ordinaryComparisonWithTwoProcessesDoesNotCountEither() {
    source.put("new", "v");
    start.onResponse =
        (request, response) -> response.putObject("process").put("id", start.requests.size());
    Repair repair =
        new Repair(
            start.context,
            node.graph.replication().repaired,
            node.store.feed(),
            any -> Optional.empty(),
            () -> 0);

    repair.copyFrom(SECRET, start.cluster.peersOf(node).peer(source.wallet).orElseThrow());

    assertThat(start.requests).hasSize(2);
    assertThat(node.catchUp.status().isCaughtUp()).isFalse();
  }

  @Test
  void debtorsRecordsOpenTheGateButEndNoDebt() {
    start.onResponse = (request, response) -> response.putObject("process").put("loss", 1);

    assertThat(start.attempt()).isEmpty();

    assertThat(start.pull.giver()).isEmpty();
  }

  @Test
  void rejectedRecordLeadsToTheSnapshotAndConfirmsNoAbsence() {
    source.clock.offset(Duration.ofMinutes(5));
    source.put("of the future", "v");

    assertThat(start.attempt()).isEmpty();

    assertThat(start.pages()).isEqualTo(10);
    assertThat(node.catchUp.status().isCaughtUp()).isFalse();
  }

  @Test
  void equalRecordsThatAreNotOnTheDiskOpenNothing() {
    node.disk =
        () -> {
          throw new KmsException(KmsException.Kind.UNAVAILABLE, "the disk failed");
        };

    assertThat(start.attempt().orElseThrow()).contains("the disk failed");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void tombstonePastItsRetentionArrivesIfItIsOwedOrTheDataIsStale(boolean isStale) {
    TestStores.delete(source.store, APP, "key-1");
    start.cluster.time.advance(Replica.LIMITS.tombstoneRetention().multipliedBy(2));
    source.store.feed().acknowledged(isStale ? Long.MAX_VALUE : ChangeFeed.START);
    if (isStale) {
      start.pull.keepsStaleData();
    }

    assertThat(start.attempt()).isEmpty();

    assertThat(node.get("key-1")).isNull();
  }

  @Test
  void comparisonWithoutProgressLeadsToTheSnapshot() {
    source.put("new", "v");
    start.onResponse = (request, response) -> response.put("whole", 0);

    assertThat(start.attempt()).isEmpty();

    assertThat(start.pages()).isEqualTo(10);
  }

  @Test
  void sourceThatNeverStaysTheSameGivesItsSnapshot() {
    start.onResponse =
        (request, response) -> response.putObject("process").put("id", start.requests.size());

    assertThat(start.attempt()).isEmpty();

    assertThat(start.pages()).isEqualTo(10);
  }

  @Test
  void smallStoreThatDiffersEverywhereTakesTheSnapshot() {
    source.fill(95);

    assertThat(start.attempt()).isEmpty();

    assertThat(start.requests).noneMatch(request -> request.has("ranges"));
    assertThat(node.contents()).isEqualTo(source.contents());
  }

  @Test
  void nativeSourceIsNotAskedToCompare() {
    source.isLegacy = true;

    assertThat(start.attempt()).isEmpty();

    assertThat(start.requests)
        .map(request -> request.path("type").asString())
        .containsExactly("snapshot_request");
  }

  @Test
  void sourceThatKeepsRefusingToCompareGivesItsSnapshot() {
    start.onResponse =
        (request, response) -> {
          if (!request.has("cursor")) {
            throw PeerFaults.refused(503);
          }
        };

    assertThat(Stream.generate(start::attempt).limit(5).toList()).endsWith(Optional.empty());

    assertThat(start.pages()).isEqualTo(10);
  }

  @ParameterizedTest
  @ValueSource(strings = {"epoch", "life"})
  void sourceThatDoesNotIdentifyItsStoreGivesItsSnapshot(String field) {
    start.onResponse = (request, response) -> response.remove(field);

    assertThat(start.attempt()).isEmpty();

    assertThat(start.pages()).isEqualTo(10);
  }

  @Test
  void missingLedgerMovesAndAHeldOneDoesNot() {
    source.putLedger(1);
    StartingNode.copy(source, node);
    source.putLedger(2);

    assertThat(start.attempt()).isEmpty();

    assertThat(node.contents()).isEqualTo(source.contents());
    assertThat(start.received).isOne();
  }

  @Test
  void recordOfAnUnfinishedBucketThatLosesTheMergeDoesNotComeAgain() {
    node.put("key-1", "newer");
    start.onResponse =
        (request, response) -> {
          if (request.has("buckets") && start.received == 0) {
            response.put("whole", 0);
          }
        };

    assertThat(start.attempt()).isEmpty();

    assertThat(start.received).isOne();
    assertThat(node.get("key-1")).isEqualTo("newer");
  }

  @Test
  void sourceOfThisReleaseIsAskedForManyRangesAtOnce() {
    node.put("ballast", "x".repeat(300_000));
    source.fill(30);

    assertThat(start.attempt()).isEmpty();

    assertThat(start.requests).filteredOn(request -> request.has("ranges")).hasSize(1);
  }

  @Test
  void sourceThatKeepsInventingRecordsOfABucketGivesItsSnapshot() {
    source.put("new", "v");
    Random random = new Random(1);
    start.onResponse =
        (request, response) -> {
          if (request.has("buckets")) {
            int bucket = request.at("/buckets/0").intValue();
            response.put("whole", 0);
            for (long hash : random.longs(1_000).toArray()) {
              ObjectNode offered = response.withArrayProperty("offered").addObject();
              offered.put("bucket", bucket).put("hash", Hashes.of(hash).toString());
            }
            assertThat(start.requests).hasSizeLessThan(10);
          }
        };

    assertThat(start.attempt()).isEmpty();

    assertThat(start.pages()).isEqualTo(10);
  }

  @Test
  void lostResponseDoesNotMakeAComparisonBeginAgain() {
    source.put("new", "v");
    start.onResponse =
        (request, response) -> {
          if (start.requests.size() == 3) {
            throw PeerFaults.of(Fault.UNREACHABLE);
          }
        };
    start.attempt();

    assertThat(start.attempt()).isEmpty();

    assertThat(start.requests.get(3)).isEqualTo(start.requests.get(2));
  }

  @Test
  void moreMissingRecordsThanABucketMayHaveAreStillCompared() {
    node.put("ballast", "x".repeat(600_000));
    node.put("more ballast", "x".repeat(600_000));
    source.fill(4_200);

    assertThat(start.attempt()).isEmpty();

    assertThat(start.pages()).isZero();
  }

  @Test
  void nodeWhoseIncarnationTheSourceKnowsToBeOverBeginsALaterOne() {
    long later = node.catchUp.incarnation() + 1_000;
    source.catchUp.learn(new IncarnationView(node.wallet, later, Incarnations.NONE));

    assertThat(start.attempt()).isEmpty();

    assertThat(node.catchUp.incarnation()).isGreaterThan(later);
    assertThat(node.catchUp.status().isCaughtUp()).isTrue();
  }

  @Test
  void progressNamesTheMissingRecordsAndTheComparedShare() {
    node.put("ballast", "x".repeat(600_000));
    source.fill(30);
    start.onResponse = (request, response) -> start.cluster.time.advance(Duration.ofSeconds(3));

    assertThat(start.attempt().orElseThrow())
        .matches("copying the missing records from member .*: 10 received, about [1-9]\\d% done");
  }
}
