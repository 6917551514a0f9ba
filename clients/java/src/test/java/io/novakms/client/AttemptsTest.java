package io.novakms.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.novakms.client.NovaKmsException.Conflict;
import io.novakms.client.NovaKmsException.Refused;
import io.novakms.client.NovaKmsException.StorageFull;
import io.novakms.client.NovaKmsException.Unavailable;
import java.net.http.HttpClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.Parameter;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** What the client sends when it repeats a call, queues one, or meets an older node. */
@BothForms
class AttemptsTest {
  private static final byte[] ONE = {1};

  private final InstanceKeys keys = TestKeys.random();
  private final FakeNode node = new FakeNode(keys.teePubkey());
  private final NovaKms kms =
      new ClusterKms(
          new Cluster(
              Nodes.listed(node.node()).withPostQuantum(PostQuantum.PREFER),
              keys,
              new Http(HttpClient.newHttpClient()),
              FewRounds::new,
              () -> 0),
          Duration.ofMinutes(2));

  @Parameter private boolean hasChannels;

  @BeforeEach
  void chooseForm() {
    node.channels.areOffered = hasChannels;
  }

  @AfterEach
  void close() {
    node.close();
  }

  @Test
  void attemptsOfOneWriteShareIdAndTimeAndLaterOnesAreMarked() {
    node.answer = AttemptsTest::written;
    loseFirstResponse();

    kms.put("k", ONE);
    kms.put("k", ONE);

    ObjectNode first = (ObjectNode) node.bodies.get(0).get("once").deepCopy();
    assertThat(first.propertyNames()).containsExactly("id", "sent_at_ms");
    assertThat(node.bodies.get(1).get("once")).isEqualTo(first.put("retry", true));
    assertThat(node.bodies.get(2).at("/once/id")).isNotEqualTo(first.get("id"));
    assertThat(node.bodies).noneMatch(body -> body.has("id"));
  }

  @Test
  void attemptAfterASealed429IsAFirstAttempt() {
    node.answer = AttemptsTest::written;
    kms.put("k", ONE);
    node.beforeAnswer = () -> refuse(node.bodies.size() == 1 ? 429 : 0, "rate_limited");

    kms.put("k", ONE);

    assertThat(node.bodies).hasSize(3);
    assertThat(node.bodies.get(2).get("once").propertyNames()).containsExactly("id", "sent_at_ms");
  }

  @Test
  void sealed429OfARetryLeavesItARetry() {
    node.answer = AttemptsTest::written;
    kms.put("k", ONE);
    List<Integer> statuses = List.of(503, 429, 0);
    node.beforeAnswer = () -> refuse(statuses.get(node.bodies.size() - 1), "busy");

    kms.put("k", ONE);

    ObjectNode first = (ObjectNode) node.bodies.get(1).get("once").deepCopy();
    assertThat(node.bodies.get(3).get("once")).isEqualTo(first.put("retry", true));
  }

  @Test
  void pagesOfOneListShareADeadline() {
    List<Deadline> deadlines = new ArrayList<>();
    Requests twoPages =
        (request, deadline) -> {
          deadlines.add(deadline);
          ObjectNode page = Json.object().put("prefix", "");
          page.put("next", deadlines.size() == 1 ? "a" : null).putArray("keys");
          return new Requests.Outcome(Optional.of(page), false);
        };

    new ClusterKms(twoPages, NovaKms.DEADLINE).keys();

    assertThat(deadlines).hasSize(2).containsOnly(deadlines.get(0));
  }

  @Test
  void callDoesNotNeedTheCommonPool() {
    node.answer = AttemptsTest::written;
    Semaphore done = new Semaphore(0);
    int threads = ForkJoinPool.getCommonPoolParallelism();
    for (int i = 0; i < threads; i++) {
      ForkJoinPool.commonPool().execute(done::acquireUninterruptibly);
    }
    try {
      assertThat(kms.put("k", ONE).updatedAtMs()).isPositive();
    } finally {
      done.release(threads);
    }
  }

  @Test
  void conditionalWriteAlsoSendsItsIdAndNamedWriteOnlyItsName() {
    node.answer = AttemptsTest::written;

    kms.put("k", ONE, Write.ifAbsent());
    kms.put("k", ONE, Write.always().named("mine"));

    assertThat(node.bodies.get(0).get("id")).isEqualTo(node.bodies.get(0).at("/once/id"));
    assertThat(node.bodies.get(1).path("id").asString()).isEqualTo("mine");
    assertThat(node.bodies.get(1).has("once")).isFalse();
  }

  @Test
  void attemptAfterAnUnsignedRefusalOfTheNonceIsMarked() {
    node.answer = AttemptsTest::written;
    kms.put("k", ONE);
    node.beforeAnswer = () -> node.forgetsNonces = node.requests.size() == 3;

    kms.put("k", ONE);

    assertThat(node.bodies.get(1).at("/once/retry").asBoolean()).isTrue();
  }

  @Test
  void expiredLockIsAFinalConflict() {
    refuse(409, "expired");

    Conflict conflict =
        catchThrowableOfType(Conflict.class, () -> kms.put("k", ONE, Write.ifAbsent()));

    assertThat(conflict.isExpired()).isTrue();
    assertThat(node.bodies).hasSize(1);
  }

  @Test
  void refusalAfterALostResponseLeavesTheOutcomeUnknown() {
    refuse(507, "storage_full");
    loseFirstResponse();

    assertThatThrownBy(() -> kms.put("k", ONE))
        .isInstanceOf(Unavailable.class)
        .hasMessageContaining("unknown");
  }

  @Test
  void notFoundIsExactAfterALostResponseIfTheNodeHonoursOnce() {
    refuse(404, "not_found");
    node.status = "{\"node\":{\"protocol\":[\"once\"]}}";
    loseFirstResponse();

    assertThat(kms.delete("k")).isFalse();
  }

  @Test
  void failedEntryOfABatchHasTheRequestIdIfThatIsValid() {
    ArrayNode results = Json.object().arrayNode();
    results.addObject().put("status", 404).put("code", "not_found");
    results.addObject().put("status", 507).put("code", "storage_full");
    node.answer = body -> Json.object().set("results", results);
    Operation<Written> put = Operation.put("b", ONE);

    for (String id : List.of("a.B-1_", "not valid")) {
      node.requestId = Optional.of(id);
      Results done = kms.batch(List.of(Operation.get("a"), put));

      assertThatThrownBy(() -> done.get(put))
          .hasMessageNotContaining("not valid")
          .isInstanceOfSatisfying(
              NovaKmsException.class,
              e -> assertThat(e.requestId()).isEqualTo(node.requestId.filter("a.B-1_"::equals)));
    }
  }

  @Test
  void undecidedEntryOfABatchIsRepeatedAloneAsTheSameWrite() {
    node.answer =
        body -> {
          if (!body.has("operations")) {
            return written(body);
          }
          ArrayNode results = Json.object().arrayNode();
          results.add(written(body.at("/operations/0")).put("status", 200));
          results.addObject().put("status", 503).put("code", "undecided");
          return Json.object().set("results", results);
        };

    Results results = kms.batch(List.of(Operation.put("a", ONE), Operation.put("b", ONE)));

    assertThat(results.failed()).isEmpty();
    assertThat(node.bodies).hasSize(2);
    ObjectNode inBatch = (ObjectNode) node.bodies.get(0).at("/operations/1/once").deepCopy();
    assertThat(node.bodies.get(1).get("once")).isEqualTo(inBatch.put("retry", true));
  }

  @Test
  void olderNodeGetsSingleRequestsAndIsAskedForABatchOnlyOnce() {
    node.lacksBatches = true;
    refuse(507, "storage_full");
    assertThatThrownBy(() -> kms.putMany(Map.of("a", ONE, "b", ONE)))
        .as("the unsealed 404 does not prove that the batch was not carried out")
        .isInstanceOf(Unavailable.class)
        .hasMessageContaining("storage_full");
    assertThatThrownBy(() -> kms.putMany(Map.of("a", ONE, "b", ONE)))
        .isInstanceOf(StorageFull.class);
    node.errorStatus = 0;
    node.answer = AttemptsTest::written;

    assertThat(kms.putMany(Map.of("a", ONE, "b", ONE))).containsOnlyKeys("a", "b");
    assertThat(node.requests).containsOnlyOnce("POST /kms/batch");
  }

  @Test
  void filtersAndSortsTheUnpagedListFromAnOlderNode() {
    node.answer = none -> Json.object("{\"keys\": [\"a/2\", \"b\", \"a/1\"]}");

    assertThat(kms.keys("a/")).isEqualTo(new Keys(List.of("a/1", "a/2"), false));
  }

  @Test
  void pagesThatDoNotAdvanceEndTheIteration() {
    node.answer = none -> Json.object("{\"keys\": [\"a\"], \"prefix\": \"\", \"next\": \"a\"}");

    assertThatThrownBy(kms::keys).isInstanceOf(Unavailable.class);
  }

  @Test
  void keyFromANodeThatIgnoresThePolicyOrProofIsDiscarded() {
    Policy policy = SigningContract.SMALL_PAYMENTS;
    ObjectNode key = Json.object().put("status", 200).put("key", "k").put("public_key", "04");
    node.answer =
        body ->
            body.has("operations")
                ? Json.object().set("results", Json.object().arrayNode().add(key).add(key))
                : key;
    var restricted = Operation.publicKey("k", Algorithm.SECP256K1, policy);

    assertThatThrownBy(() -> kms.address("k", policy))
        .isInstanceOf(Refused.class)
        .hasMessageContaining("native node");
    assertThatThrownBy(() -> kms.keyProof("k", Algorithm.P256)).isInstanceOf(Refused.class);
    assertThat(kms.batch(List.of(restricted, Operation.publicKey("k", Algorithm.P256))).failed())
        .containsExactly(restricted);
  }

  @Test
  void callsBeyondTheLimitWaitInTheClientWithinTheirDeadline() throws InterruptedException {
    Semaphore arrived = new Semaphore(0);
    CompletableFuture<Void> open = new CompletableFuture<>();
    node.answer = AttemptsTest::written;
    node.beforeAnswer =
        () -> {
          arrived.release();
          open.join();
        };
    List<CompletableFuture<Written>> calls =
        Stream.generate(
                () ->
                    CompletableFuture.supplyAsync(
                        () -> kms.put("k", ONE), task -> new Thread(task).start()))
            .limit(2 * Slots.COUNT)
            .toList();
    try {
      assertThat(arrived.tryAcquire(Slots.COUNT, 1, TimeUnit.MINUTES)).isTrue();
      assertThatThrownBy(() -> kms.within(Duration.ofMillis(50)).put("k", ONE))
          .isInstanceOf(Unavailable.class)
          .hasMessageContaining("not sent");
    } finally {
      open.complete(null);
    }

    assertThat(calls).allSatisfy(call -> assertThat(call.join().updatedAtMs()).isEqualTo(1));
  }

  @Test
  void waitingReadsHoldUpNoOtherKindOfCall() throws InterruptedException {
    Semaphore arrived = new Semaphore(0);
    CompletableFuture<Void> open = new CompletableFuture<>();
    AtomicBoolean holds = new AtomicBoolean(true);
    node.answer =
        _ ->
            Json.object()
                .put("key", "AQ==")
                .put("path", "p")
                .put("value", "AQ==")
                .put("updated_at_ms", 1);
    node.beforeAnswer =
        () -> {
          if (holds.get()) {
            arrived.release();
            open.join();
          }
        };
    try {
      for (int i = 0; i < Slots.COUNT; i++) {
        Background.call(() -> kms.get("AQ=="));
      }
      assertThat(arrived.tryAcquire(Slots.COUNT, 1, TimeUnit.MINUTES)).isTrue();
      holds.set(false);
      NovaKms other = kms.within(Duration.ofSeconds(30));

      assertThat(other.derive("p", "", 1)).isEqualTo(ONE);
      assertThat(other.consistent(false).get("AQ==")).isPresent();
      assertThat(other.put("AQ==", ONE).updatedAtMs()).isEqualTo(1);
    } finally {
      open.complete(null);
    }
  }

  private void loseFirstResponse() {
    node.beforeAnswer = () -> node.signer = node.bodies.isEmpty() ? keys : node.keys;
  }

  private void refuse(int status, String code) {
    node.errorStatus = status;
    node.errorCode = code;
  }

  private static ObjectNode written(JsonNode body) {
    return Json.object().put("key", body.path("key").asString()).put("updated_at_ms", 1);
  }
}
