package io.novakms.registry.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.novakms.devnet.FreePorts;
import io.novakms.model.Ticker;
import io.novakms.registry.ChainSettings;
import io.novakms.registry.ScriptedProvider;
import io.novakms.registry.rpc.JsonRpc.Batch;
import io.novakms.registry.rpc.RpcResponse.Failure;
import io.novakms.registry.rpc.RpcResponse.Result;
import io.novakms.testing.LocalServer;
import io.novakms.testing.ManualTicker;
import java.io.OutputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.Phaser;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Batches over real HTTP, answered well and badly. */
class JsonRpcTest {
  private static final String FOREIGN = "words-of-the-other-side";
  private static final Executor THREADS = task -> new Thread(task).start();
  private static final Duration SHORT = Duration.ofMillis(300);

  private final ScriptedProvider node = ScriptedProvider.answering(call -> echo(call));
  private final CompletableFuture<Void> end = new CompletableFuture<>();
  private final ChainSettings settings = ChainSettings.at(node.url());
  private JsonRpc rpc = settings.clients(THREADS, System::nanoTime).get(0);

  @AfterEach
  void close() {
    end.complete(null);
    rpc.close();
    node.close();
  }

  private void use(ChainSettings settings) {
    use(settings, THREADS, System::nanoTime);
  }

  private void use(ChainSettings settings, Executor threads, Ticker ticker) {
    rpc.close();
    rpc = settings.clients(threads, ticker).get(0);
  }

  private static ObjectNode echo(JsonNode call) {
    return ScriptedProvider.result("echo " + call.path("params").path(0).asString());
  }

  private static List<RpcCall> calls(int count) {
    return IntStream.range(0, count).mapToObj(i -> RpcCall.of("echo", "p" + i)).toList();
  }

  private static void assertEchoes(Batch batch, int count) {
    assertThat(batch.answers())
        .map(answer -> ((Result) answer).value().asString())
        .containsExactlyElementsOf(IntStream.range(0, count).mapToObj(i -> "echo p" + i).toList());
  }

  private ChainException assertFails() {
    ChainException failure = catchThrowableOfType(ChainException.class, () -> rpc.call(calls(3)));
    // The public status repeats it: it names the setting, and not the place.
    assertThat(failure)
        .hasMessageContaining("the chain (NODE_URL)")
        .hasMessageNotContaining("127.0.0.1")
        .hasMessageNotContaining(FOREIGN);
    return failure;
  }

  @Test
  void batchIsOneRequestAndAnsweredInOrder() {
    Batch batch = rpc.call(calls(200));

    assertEchoes(batch, 200);
    assertThat(batch.requests()).isEqualTo(1);
    assertThat(node.requests()).isEqualTo(1);
  }

  @Test
  void callsAreJsonRpc() {
    rpc.call(List.of(RpcCall.of("m", "a", true), RpcCall.of("n")));

    JsonNode batch = node.batches().get(0);
    assertThat(batch.toString())
        .isEqualTo(
            "[{\"jsonrpc\":\"2.0\",\"id\":1,\"method\":\"m\",\"params\":[\"a\",true]},"
                + "{\"jsonrpc\":\"2.0\",\"id\":2,\"method\":\"n\",\"params\":[]}]");
  }

  @Test
  void answersInAnyOrderFindTheirCalls() {
    node.change(
        answers -> {
          List<JsonNode> shuffled = new ArrayList<>();
          answers.forEach(shuffled::add);
          Collections.reverse(shuffled);
          return ScriptedProvider.JSON.createArrayNode().addAll(shuffled);
        });

    assertEchoes(rpc.call(calls(50)), 50);
  }

  @Test
  void idsAsTextFindTheirCallsToo() {
    node.change(
        answers -> {
          answers.forEach(a -> ((ObjectNode) a).put("id", a.path("id").asString()));
          return answers;
        });

    assertEchoes(rpc.call(calls(3)), 3);
  }

  @Test
  void errorOfOneCallIsItsAnswerAlone() {
    node.changeEach(
        (call, proper) ->
            call.path("id").asInt() == 2
                ? ScriptedProvider.error(-32000, FOREIGN, "0xabcd")
                : proper);

    List<RpcResponse> answers = rpc.call(calls(3)).answers();

    assertThat(answers.get(0)).isInstanceOf(Result.class);
    assertThat(answers.get(1)).isEqualTo(new Failure(-32000, FOREIGN, "0xabcd"));
    assertThat(answers.get(2)).isInstanceOf(Result.class);
    assertThat(((Failure) answers.get(1)).describe()).doesNotContain(FOREIGN);
  }

  @Test
  void dataOfARevertMayBeWrappedOnceMore() {
    ObjectNode error = ScriptedProvider.error(3, "execution reverted", "");
    ((ObjectNode) error.path("error")).putObject("data").put("data", "0x1234");
    node.changeEach((call, proper) -> error);

    assertThat(rpc.call(calls(1)).answers())
        .containsExactly(new Failure(3, "execution reverted", "0x1234"));
  }

  @Test
  void callThatIsNotAnsweredDoesNotSpoilTheOthers() {
    node.change(
        answers -> {
          answers.remove(0);
          answers.add(ScriptedProvider.result("stray").put("id", 77));
          answers.add(ScriptedProvider.result("stray").put("id", 0));
          answers.add("not an object");
          answers.add(ScriptedProvider.result("a second answer").put("id", 2));
          answers.add(ScriptedProvider.JSON.createObjectNode());
          return answers;
        });

    List<RpcResponse> answers = rpc.call(calls(2)).answers();

    assertThat(answers.get(0)).isEqualTo(Failure.MISSING);
    assertThat(((Result) answers.get(1)).value().asString()).isEqualTo("echo p1");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "<html>" + FOREIGN,
        "{\"result\":\"" + FOREIGN + "\"}",
        "\"" + FOREIGN + "\"",
        "null",
        "[{\"id\":1",
      })
  void answerThatIsNoneIsSaidWithoutRepeatingIt(String body) {
    node.reply(200, body);

    assertFails();
  }

  @Test
  void refusalOfTheWholeBatchNamesTheSetting() {
    node.reply(200, ScriptedProvider.error(-32600, FOREIGN, FOREIGN).toString());

    assertThat(assertFails())
        .hasMessageContaining("CHAIN_MAX_BATCH_CALLS")
        .hasMessageContaining("-32600");
  }

  @ParameterizedTest
  @ValueSource(ints = {301, 400, 401, 429, 500, 503})
  void httpStatusIsReported(int status) {
    node.misbehave(
        (exchange, batch) -> {
          exchange.getResponseHeaders().add("Location", "/elsewhere");
          LocalServer.send(exchange, status, FOREIGN);
        });

    assertThat(assertFails()).hasMessageContaining("HTTP status " + status);
    assertThat(node.requests()).isEqualTo(1);
  }

  @Test
  void hangingNodeIsGivenUpInTime() {
    use(settings.with(SHORT));
    node.misbehave((exchange, batch) -> end.join());
    long start = System.nanoTime();

    assertThat(assertFails()).hasMessageContaining("300 ms");

    assertThat(Duration.ofNanos(System.nanoTime() - start)).isBetween(SHORT, Duration.ofSeconds(5));
  }

  @Test
  void nodeThatAnswersByteByByteIsGivenUpInTime() {
    use(settings.with(SHORT));
    answerWithoutEnd(1, Duration.ofMillis(20));
    long start = System.nanoTime();

    assertFails();

    assertThat(Duration.ofNanos(System.nanoTime() - start)).isLessThan(Duration.ofSeconds(5));
  }

  private void answerWithoutEnd(int bytesAtOnce, Duration pause) {
    byte[] spaces = " ".repeat(bytesAtOnce).getBytes(StandardCharsets.US_ASCII);
    node.misbehave(
        (exchange, batch) -> {
          exchange.sendResponseHeaders(200, 0);
          try (OutputStream out = exchange.getResponseBody()) {
            while (!end.isDone()) {
              out.write(spaces);
              out.flush();
              LockSupport.parkNanos(pause.toNanos());
            }
          }
        });
  }

  @Test
  void endlessAnswerIsCutOff() {
    answerWithoutEnd(1 << 16, Duration.ZERO);

    assertThat(assertFails()).hasMessageContaining("more than 1048576 bytes");
  }

  @Test
  void nodeThatIsNotThereIsReported() {
    use(ChainSettings.at(URI.create("http://127.0.0.1:" + FreePorts.next())));

    assertThat(assertFails()).hasMessageContaining("can't be reached");
  }

  @Test
  void connectionThatBreaksIsReported() {
    node.misbehave(
        (exchange, batch) -> {
          exchange.sendResponseHeaders(200, 1_000);
          exchange.close();
        });

    assertFails();
  }

  @Test
  void userInfoIsSentAndNeverShown() {
    List<String> authorizations = new CopyOnWriteArrayList<>();
    use(
        ChainSettings.at(
            URI.create(node.url().toString().replace("//", "//ann:s%40cret@") + "/k3y")));
    node.misbehave(
        (exchange, batch) -> {
          authorizations.add(exchange.getRequestHeaders().getFirst("Authorization"));
          LocalServer.send(exchange, 500, "");
        });

    ChainException failure = assertFails();

    assertThat(authorizations).containsExactly("Basic YW5uOnNAY3JldA==");
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      assertThat(cause.toString()).doesNotContain("cret").doesNotContain("k3y");
    }
  }

  @Test
  void moreCallsThanABatchTakesGoOutInParallel() {
    settings.maxBatch = 10;
    use(settings);
    Phaser all = new Phaser(3);
    node.misbehave(
        (exchange, batch) -> {
          // None is answered before all have come.
          all.arriveAndAwaitAdvance();
          LocalServer.send(exchange, 200, node.properAnswer(batch).toString());
        });

    Batch batch = rpc.call(calls(25));

    assertEchoes(batch, 25);
    assertThat(batch.requests()).isEqualTo(3);
    assertThat(node.batches()).map(JsonNode::size).containsExactlyInAnyOrder(10, 10, 5);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2})
  void onePartThatFailsFailsTheWhole(int part) {
    settings.maxBatch = 1;
    use(settings);
    node.misbehave(
        (exchange, batch) -> {
          boolean bad = batch.path(0).path("params").path(0).asString().equals("p" + part);
          LocalServer.send(exchange, bad ? 500 : 200, node.properAnswer(batch).toString());
        });

    assertThat(assertFails()).hasMessageContaining("HTTP status 500");
  }

  @Test
  void executorThatIsFullIsReported() {
    settings.maxBatch = 1;
    Executor full =
        task -> {
          throw new RejectedExecutionException();
        };
    use(settings, full, System::nanoTime);

    assertTooBusy();
  }

  @Test
  void executorThatNeverStartsAnythingIsGivenUpInTime() {
    settings.maxBatch = 1;
    use(settings.with(SHORT), task -> {}, System::nanoTime);

    assertTooBusy();
  }

  private void assertTooBusy() {
    assertThatExceptionOfType(ChainException.class)
        .isThrownBy(() -> rpc.call(calls(2)))
        .withMessageContaining("too busy");
  }

  @ParameterizedTest
  @ValueSource(ints = {200, 413})
  void batchThatIsTooLargeGoesOutInPartsFromThenOn(int status) {
    ManualTicker ticker = new ManualTicker();
    use(settings, THREADS, ticker);
    node.misbehave(
        (exchange, batch) -> {
          boolean tooLarge = batch.size() > 10;
          LocalServer.send(
              exchange,
              tooLarge ? status : 200,
              (tooLarge ? ScriptedProvider.error(-32600, FOREIGN, "") : node.properAnswer(batch))
                  .toString());
        });

    Batch first = rpc.call(calls(30));

    assertEchoes(first, 30);
    assertThat(first.requests()).isEqualTo(node.requests());
    node.forget();
    assertEchoes(rpc.call(calls(30)), 30);
    assertThat(node.batches()).map(JsonNode::size).containsExactlyInAnyOrder(8, 8, 8, 6);
    node.behave();
    ticker.advance(ProviderBatchLimit.MEMORY);
    assertThat(rpc.call(calls(30)).requests()).isEqualTo(1);
  }

  @ParameterizedTest
  @ValueSource(ints = {400, 500})
  void errorsForEachCallInARefusalAreTheirAnswers(int status) {
    node.reply(status, "[{\"id\":1,\"error\":{\"code\":-32005,\"message\":\"" + FOREIGN + "\"}}]");

    assertThat(rpc.call(calls(2)).answers())
        .containsExactly(new Failure(-32005, FOREIGN, ""), Failure.MISSING);
  }

  @Test
  void providerThatWantsToBeLeftAloneIsAskedAgainAfterThat() {
    node.misbehave(
        (exchange, batch) -> {
          exchange.getResponseHeaders().add("Retry-After", "1");
          node.behave();
          LocalServer.send(exchange, 503, "");
        });
    long start = System.nanoTime();

    Batch batch =
        new BatchRetry(
                rpc,
                calls(2).stream().map(RetryableCall::once).toList(),
                RetryDeadline.of(System::nanoTime, Duration.ofSeconds(30)))
            .ask();

    assertEchoes(batch, 2);
    assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThan(Duration.ofSeconds(1));
  }

  @Test
  void noCallsTakeNoRequest() {
    assertThat(rpc.call(List.of()).requests()).isZero();
    assertThat(node.requests()).isZero();
  }

  @Test
  void interruptedRequestIsNotTakenForAProviderThatIsLate() {
    Thread.currentThread().interrupt();

    assertEndsByInterrupt(() -> rpc.call(calls(3)));
  }

  @Test
  void interruptEndsTheWaitForPartsAndStays() {
    settings.maxBatch = 2;
    // Its clock is read last when the first part has been answered.
    Ticker interrupting =
        () -> {
          if (node.requests() == 1) {
            Thread.currentThread().interrupt();
          }
          return System.nanoTime();
        };
    use(settings, task -> {}, interrupting);

    assertEndsByInterrupt(() -> rpc.call(calls(3)));
  }

  @Test
  void interruptEndsAPauseAndStays() {
    Thread.currentThread().interrupt();

    assertEndsByInterrupt(() -> rpc.pause(Duration.ofMinutes(1)));
  }

  private static void assertEndsByInterrupt(ThrowingCallable wait) {
    ChainException failure = catchThrowableOfType(ChainException.class, wait);

    assertThat(Thread.interrupted()).isTrue();
    assertThat(failure).hasMessageContaining("interrupted");
  }
}
