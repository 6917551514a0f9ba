package io.novakms.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import java.net.http.HttpClient;
import java.time.Clock;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** What one node's answers are worth. */
@BothForms
class NodeClientTest {
  private static final Duration PLENTY = Duration.ofSeconds(30);

  private final InstanceKeys keys = TestKeys.random();
  private final FakeNode node = new FakeNode(keys.teePubkey());
  private NodeClient client =
      new NodeClient(node.node(), keys, HttpClient.newHttpClient(), Clock.systemUTC());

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
  void nodeGetsWhatWasSentAndItsAnswerComesBack() {
    node.answer = body -> ((ObjectNode) body.deepCopy()).put("more", 7);

    assertThat(derive("a path").path("more").asInt()).isEqualTo(7);
    assertThat(node.bodies).containsExactly(Json.object().put("path", "a path"));
  }

  @Test
  void nonceOfAnAnswerSavesFetchingOne() {
    derive("p");
    derive("p");

    assertThat(node.requests).containsExactly("GET /nonce", "POST /kms/derive", "POST /kms/derive");
  }

  @Test
  void nonceThatIsNotTakenAnyMoreIsReplacedOnce() {
    derive("p");
    node.beforeAnswer =
        () -> {
          // As after a restart: only what is handed out from now on counts.
          node.forgetsNonces = node.requests.size() == 3;
        };

    assertThat(derive("q").path("path").asString()).isEqualTo("q");
    assertThat(node.requests)
        .containsExactly(
            "GET /nonce", "POST /kms/derive", "POST /kms/derive", "GET /nonce", "POST /kms/derive");
  }

  @Test
  void proofThatIsNeverTakenIsNotTriedForEver() {
    node.forgetsNonces = true;

    NodeException refusal = refusal(() -> derive("p"));

    assertThat(refusal.status()).isEqualTo(403);
    assertThat(refusal.code()).isEqualTo("unauthorized");
    // The nonce that comes with a new channel is replaced once, like any other kept one.
    assertThat(node.requests).filteredOn("POST /kms/derive"::equals).hasSize(hasChannels ? 2 : 1);
  }

  @Test
  void errorKeepsStatusCodeAndWordsOfTheNode() {
    node.errorStatus = 507;

    NodeException refusal = refusal(() -> derive("p"));

    assertThat(refusal.status()).isEqualTo(507);
    assertThat(refusal.code()).isEqualTo("a_code");
    assertThat(refusal).hasMessage("507 a_code: a message");
  }

  @Test
  void unsignedAnswerIsNotBelieved() {
    node.signs = false;

    assertNotBelieved();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 404})
  void answerOrErrorThatAnotherWalletSignedIsNotBelieved(int errorStatus) {
    node.errorStatus = errorStatus;
    node.signer = TestKeys.random();

    assertNotBelieved();
  }

  @Test
  void answerThatAnotherKeySealedIsNotBelieved() {
    node.sealer = TestKeys.random();

    assertNotBelieved();
  }

  @ParameterizedTest
  @ValueSource(strings = {"{\"path\":\"p\",\"key\":\"AA==\"}", "[]", "no JSON", ""})
  void plainAnswerIsNotBelieved(String body) {
    node.rawBody = body;

    assertNotBelieved();
  }

  @ParameterizedTest
  @ValueSource(strings = {"method", "route", "status", "request"})
  void answerToAnotherRequestIsNotBelieved(String member) {
    node.boundAs = bound -> bound.put(member, "another");

    assertNotBelieved();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 404})
  void answerForAnotherQueryNamesAFrontThatSortsQueries(int errorStatus) {
    node.errorStatus = errorStatus;
    node.boundAs = bound -> bound.put("route", "/kms/derive?sorted");

    assertThat(refusal(() -> derive("p"))).hasMessageContaining("no proxy sorts or changes them");
  }

  @ParameterizedTest
  @ValueSource(strings = {"method", "route", "status", "request"})
  void refusalOfAnotherRequestIsNotBelieved(String member) {
    node.errorStatus = 404;
    node.boundAs = bound -> bound.put(member, "another");

    assertNotBelieved();
  }

  @Test
  void answerOfAnOlderNodeCountsOnce() {
    node.binds = false;
    client = new NodeClient(node.node(), keys, HttpClient.newHttpClient(), Clock.systemUTC());
    node.rawBody = node.seal(Json.object().put("app_id", 2).put("path", "p")).toString();
    assertThat(derive("p").path("path").asString()).isEqualTo("p");

    // The same envelope arrives again, with the node's signature for the second request.
    assertNotBelieved();
  }

  @Test
  void unboundResponseOfACurrentNodeIsNotBelieved() {
    node.rawBody = node.seal(Json.object().put("app_id", 2).put("path", "p")).toString();

    assertNotBelieved();
  }

  @Test
  void bindingIsCheckedEvenIfTheNodeIsListedAsOlder() {
    node.binds = false;
    client = new NodeClient(node.node(), keys, HttpClient.newHttpClient(), Clock.systemUTC());
    node.answer = body -> Json.object().put("app_id", 2).set("bound", Json.object());

    assertNotBelieved();
  }

  @Test
  void refusalUnderAnotherStatusIsNotBelieved() {
    node.errorStatus = 404;
    node.boundAs = bound -> bound.put("status", 507);

    assertNotBelieved();
  }

  @ParameterizedTest
  @ValueSource(ints = {400, 404, 405, 409, 413, 507})
  void refusalThatIsNotSealedIsNotBelieved(int status) {
    node.errorStatus = status;
    node.sealsErrors = false;

    assertNotBelieved();
  }

  @ParameterizedTest
  @ValueSource(ints = {403, 429, 500, 502, 503, 504})
  void refusalThatMayComeBeforeTheNodeKnowsTheCallerNeedNotBeSealed(int status) {
    node.errorStatus = status;
    node.sealsErrors = false;

    assertThat(refusal(() -> derive("p")).code()).isEqualTo("a_code");
  }

  @Test
  void envelopeSaysWhatItIsFor() {
    node.channels.areOffered = false;
    derive("p");

    JsonNode bound = node.bounds.get(0);
    assertThat(bound.path("method").stringValue(null)).isEqualTo("POST");
    assertThat(bound.path("route").stringValue(null)).matches("/kms/derive\\?r=[0-9a-f]{32}");
    assertThat(bound.path("at_ms").longValue()).isPositive();
  }

  @Test
  void nodeThatDoesNotAnswerIsGivenUpInTime() {
    CountDownLatch end = new CountDownLatch(1);
    node.beforeAnswer = () -> awaitUninterrupted(end);

    NodeException refusal =
        refusal(() -> client.call("GET", "/kms/data", Optional.empty(), Duration.ofMillis(200)));
    end.countDown();

    assertThat(refusal.code()).isEqualTo(NodeException.NO_ANSWER);
    assertThat(refusal.status()).isZero();
  }

  @Test
  void nodeThatIsDownIsToldFromOneThatRefuses() {
    node.close();

    assertThat(refusal(() -> derive("p")).code()).isEqualTo(NodeException.NO_ANSWER);
  }

  @Test
  void manyThreadsShareAClient() {
    assertThat(IntStream.range(0, 40).parallel().mapToObj(i -> derive("p" + i).path("path")))
        .hasSize(40)
        .doesNotHaveDuplicates();
  }

  private JsonNode derive(String path) {
    ObjectNode body = Json.object().put("path", path);
    return client.call("POST", "/kms/derive", Optional.of(body), PLENTY);
  }

  private void assertNotBelieved() {
    assertThat(refusal(() -> derive("p")).code()).isEqualTo(NodeException.NOT_BELIEVED);
  }

  private static NodeException refusal(ThrowingCallable call) {
    NodeException refusal = catchThrowableOfType(NodeException.class, call);
    assertThat(refusal).as("why the call failed").isNotNull();
    return refusal;
  }

  private static void awaitUninterrupted(CountDownLatch latch) {
    try {
      latch.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
