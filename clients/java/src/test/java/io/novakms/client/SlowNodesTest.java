package io.novakms.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.client.Requests.Request;
import java.net.http.HttpClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.Parameter;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Early attempts, reads of own writes and large transfers, on a clock that the test moves. */
@BothForms
class SlowNodesTest {
  private static final byte[] LARGEST = new byte[784_632];
  private static final Duration HOUR = Duration.ofHours(1);
  private static final String GET = "GET /kms/data?key=k";
  private static final String MAJORITY_PROBE =
      "GET /kms/data?key=nova-kms%2Fversion" + Requests.CONSISTENT;

  private final InstanceKeys keys = TestKeys.random();
  private final List<FakeNode> nodes =
      Stream.generate(() -> new FakeNode(keys.teePubkey())).limit(2).toList();
  private final List<Node> listed = nodes.stream().map(FakeNode::node).toList();
  private final CompletableFuture<Void> over = new CompletableFuture<>();
  private volatile double now;
  private final Cluster cluster =
      new Cluster(
          Nodes.listed(listed).withPostQuantum(PostQuantum.PREFER),
          keys,
          new Http(HttpClient.newHttpClient()),
          FewRounds::new,
          () -> now);
  private final NovaKms kms = new ClusterKms(cluster, Duration.ofMinutes(2));

  @Parameter private boolean hasChannels;

  @BeforeEach
  void chooseForm() {
    nodes.forEach(node -> node.channels.areOffered = hasChannels);
  }

  @BeforeEach
  void answer() {
    JsonNode value =
        json("{'key':'k','value':'dg==','updated_at_ms':1,'version':'1','replicas':2}");
    nodes.forEach(node -> node.answer = request -> value);
  }

  @AfterEach
  void close() {
    over.complete(null);
    nodes.forEach(FakeNode::close);
  }

  @Test
  void readOvertakesASilentNodeAndStillSeesAnOwnWrite() {
    kms.put("k", new byte[1]);
    FakeNode first = nodes.get(0);
    // It falls silent in the read's second exchange, when the client has surely begun to wait.
    first.forgetsNonces = true;
    first.beforeAnswer =
        () -> {
          if (Collections.frequency(first.requests, GET) > 1) {
            now = 1;
            over.join();
          }
        };

    assertThat(kms.get("k")).isPresent();
    assertThat(kms.get("k")).isPresent();

    assertThat(first.requests).filteredOn(GET::equals).hasSize(2);
    assertThat(nodes.get(1).requests).contains(GET + Requests.CONSISTENT).doesNotContain(GET);
  }

  @Test
  void earlyAttemptOfAGetIsConsistentAndMovesTheClient() {
    fallsSilent(nodes.get(0));

    kms.get("k");
    kms.get("k");

    assertThat(nodes.get(1).requests).containsExactly("GET /nonce", GET + Requests.CONSISTENT, GET);
  }

  @Test
  void earlyAttemptOfAListFirstAsksForAMajority() {
    fallsSilent(nodes.get(0));

    cluster.ask(new Request("GET", Requests.DATA, Optional.empty()), Deadline.in(HOUR));

    assertThat(nodes.get(1).requests)
        .containsExactly("GET /nonce", MAJORITY_PROBE, "GET /kms/data");
  }

  @Test
  void slowDerivationDoesNotMoveReadsToANodeThatIsCutOff() {
    fallsSilent(nodes.get(0));
    cluster.ask(Operation.derive("p").newRequest(OptionalInt.empty()), Deadline.in(HOUR));
    nodes.get(1).errorStatus = 503;
    nodes.get(0).beforeAnswer = () -> {};
    over.complete(null);

    kms.get("k");

    assertThat(nodes.get(1).requests).doesNotContain(GET);
  }

  @Test
  void readStopsWaitingForAMajorityOnceItsNodeHasFailed() {
    fallsSilent(nodes.get(0));
    FakeNode second = nodes.get(1);
    CompletableFuture<Void> readsPlainly = new CompletableFuture<>();
    second.beforeAnswer =
        () -> {
          if (second.requests.contains(GET)) {
            readsPlainly.complete(null);
          }
          nodes.get(0).errorStatus = 503;
          over.complete(null);
          readsPlainly.orTimeout(3, TimeUnit.MINUTES).join();
        };

    assertThat(kms.get("k")).isPresent();
    assertThat(second.requests).containsSubsequence(GET + Requests.CONSISTENT, GET);
  }

  @Test
  void standInIsAskedForAMajorityAlthoughItAnswersPlainReads() {
    nodes.get(0).errorStatus = 503;
    FakeNode second = nodes.get(1);
    CompletableFuture<Void> isAsked = new CompletableFuture<>();
    second.beforeAnswer =
        () -> {
          if (second.requests.contains(MAJORITY_PROBE)) {
            isAsked.complete(null);
          }
        };
    kms.get("k");
    kms.get("k");

    now = 1;
    kms.get("k");

    assertThat(isAsked).succeedsWithin(Duration.ofMinutes(1));
  }

  @Test
  void readOvertakesSoonerAtANodeWhoseReadsWereQuick() {
    FakeNode first = nodes.get(0);
    // A fresh result gives the node no latency, which would be measured by the real clock.
    first.answer =
        _ -> json("{'key':'k','value':'dg==','updated_at_ms':1,'version':'1','fresh':true}");
    kms.get("k");
    first.forgetsNonces = true;
    first.beforeAnswer =
        () -> {
          if (Collections.frequency(first.requests, GET) > 2) {
            now = 0.4;
            over.join();
          }
        };

    assertThat(kms.get("k")).isPresent();
    assertThat(nodes.get(1).requests).contains(GET + Requests.CONSISTENT);
  }

  @Test
  void batchHasTheLaneOfTheOperationThatWaitsMost() {
    String derive = "{'op':'derive'}";
    Stream<String> others =
        Stream.of(
            "{'op':'sign'}",
            "{'op':'get','local':true}",
            "{'op':'get'}",
            "{'op':'public_key','usage':true}",
            "{'op':'sign','policy':{'budgets':{}}}");

    assertThat(others.map(other -> Lane.of(batch(derive + "," + other))))
        .containsExactly(Lane.KEY, Lane.OWN_COPY, Lane.READ, Lane.READ, Lane.CHANGE);
  }

  @Test
  void batchWithAPlainGetIsAPlainRead() {
    assertThat(batch("{'op':'put'},{'op':'get'}").isPlainRead()).isTrue();
    assertThat(batch("{'op':'put'},{'op':'get','consistent':true}").isPlainRead()).isFalse();
  }

  /** Holds a call's second exchange, when the client has surely begun to wait. */
  private void fallsSilent(FakeNode node) {
    node.beforeAnswer =
        () -> {
          now = 1;
          over.join();
        };
  }

  @Test
  void readNeedsNoMajorityAfterTheWriterHasFailed() {
    kms.put("k", new byte[1]);
    nodes.get(0).errorStatus = 503;

    kms.get("k");
    kms.get("k");

    assertThat(nodes.get(1).requests).containsExactly("GET /nonce", GET, GET);
  }

  @Test
  void largestWriteMayTakeThirtyFiveSecondsAtOneNode() {
    FakeNode first = nodes.get(0);
    // The write needs a second exchange, which begins when that time has passed.
    first.beforeAnswer =
        () -> {
          first.forgetsNonces = now == 0 && first.requests.contains("PUT /kms/data");
          now += first.forgetsNonces ? 35 : 0;
        };

    kms.put("k", LARGEST);

    assertThat(first.requests).startsWith("GET /nonce", "POST /kms/derive", "PUT /kms/data");
    assertThat(nodes.get(1).requests).isEmpty();
  }

  @Test
  void onlyTheDefaultDeadlineGrowsForALargeRequest() {
    List<Duration> growth = new ArrayList<>();
    Requests recording =
        (request, deadline) -> {
          Requests.Outcome outcome = cluster.ask(request, deadline);
          growth.add(deadline.left().minus(HOUR));
          return outcome;
        };
    NovaKms unlimited = new ClusterKms(recording, HOUR);

    unlimited.inGeneration(0).put("k", LARGEST);
    unlimited.within(HOUR).put("k", LARGEST);

    assertThat(growth).map(Duration::isNegative).containsExactly(false, true);
  }

  @Test
  void largeResponseStopsOtherAttemptsAndEarnsLimitedTime() {
    Race race =
        new Race(
            listed,
            Lane.READ,
            Deadline.in(HOUR),
            Optional.empty(),
            () -> now,
            Runnable::run,
            at -> null);
    Race.Attempt first = race.at(0);
    Race.Attempt second = race.at(1);

    first.received(2_000_000);
    assertThat(second.nextWait()).isZero();
    now = 40;
    assertThat(first.nextWait()).isPositive();
    first.received(Integer.MAX_VALUE);
    now = TimeUnit.MINUTES.toSeconds(31);
    assertThat(first.nextWait()).isZero();
  }

  @Test
  void listsBatchesAndWeakWritesStayWithTheWriter() {
    OwnWrites writes = new OwnWrites(() -> now);
    Request weak = Operation.put("a+ü b", new byte[1]).newRequest(OptionalInt.empty());
    Request gets = batch("{'op':'get','key':'k'},{'op':'get','key':'full'}");
    writes.record(
        batch("{'op':'put','key':'k'},{'op':'put','key':'full'}"),
        Optional.of(json("{'results':[{'status':200,'replicas':2},{'status':507}]}")),
        listed.get(0),
        3);
    writes.record(weak, Optional.of(json("{'replicas':1}")), listed.get(1), 3);

    assertThat(writes.holder(Operation.get("k").newRequest(OptionalInt.empty()))).isEmpty();
    assertThat(writes.holder(Operation.get("a+ü b").newRequest(OptionalInt.empty())))
        .contains(listed.get(1));
    assertThat(writes.holder(new Request("GET", Requests.DATA, Optional.empty())))
        .contains(listed.get(1));
    assertThat(writes.holder(gets)).contains(listed.get(0));
    assertThat(writes.adapt(gets, node -> false).orElseThrow().operations())
        .map(entry -> entry.has("consistent"))
        .containsExactly(true, false);
    assertThat(writes.delay(new Request("GET", Requests.DATA, Optional.empty()))).hasSeconds(1);
    now = 121;
    assertThat(writes.holder(gets)).isEmpty();
  }

  @Test
  void onlyTheLatestTenThousandWrittenKeysAreRemembered() {
    OwnWrites writes = new OwnWrites(() -> now);
    Optional<JsonNode> weak = Optional.of(json("{'replicas':1}"));
    for (int i = 0; i <= 10_000; i++) {
      writes.record(
          Operation.put("k" + i, new byte[1]).newRequest(OptionalInt.empty()),
          weak,
          listed.get(0),
          3);
    }

    assertThat(writes.holder(Operation.get("k0").newRequest(OptionalInt.empty()))).isEmpty();
    assertThat(writes.holder(Operation.get("k1").newRequest(OptionalInt.empty())))
        .contains(listed.get(0));
  }

  private static Request batch(String entries) {
    return new Request(
        "POST", Requests.BATCH, Optional.of((ObjectNode) json("{'operations':[" + entries + "]}")));
  }

  private static JsonNode json(String text) {
    return Json.object(text.replace('\'', '"'));
  }
}
