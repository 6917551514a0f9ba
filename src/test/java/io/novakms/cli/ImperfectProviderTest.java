package io.novakms.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.cli.TestShell.Result;
import io.novakms.registry.RealReply;
import io.novakms.testing.LocalServer;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** The registry commands with providers that behave as public ones do. */
@Tag("ci")
class ImperfectProviderTest extends OnAnvil {
  private static final String SEND = "eth_sendRawTransaction";
  private static final String RECEIPT = "eth_getTransactionReceipt";

  /** Each limit costs a second here, so RealRepliesTest tries all of them in virtual time. */
  @Test
  void paysOnceAlthoughAReadAndTheTransactionMeetRateLimits() {
    deploy().ok();
    long before = transactions();
    List<RealReply> limits =
        RealReply.meaning("rate_limit")
            .filter(it -> it.row().get("status").asInt() == 200)
            .toList();
    Queue<String> limited = new ConcurrentLinkedQueue<>(List.of("eth_getBalance", SEND));
    provider.follow(
        batch -> {
          String method = batch.at("/0/method").asString();
          String name = method.equals(SEND) ? "Infura" : "proxyd";
          return limited.remove(method)
              ? limits.stream()
                  .filter(it -> it.toString().startsWith(name))
                  .findFirst()
                  .orElseThrow()
                  .to(batch)
              : provider.proper(batch);
        });

    assertThat(change("fund", OTHER, "0.05").ok().out()).contains(OTHER + " 0.05 ether");
    assertThat(limited).isEmpty();
    assertThat(transactions() - before).isOne();
  }

  @Test
  void exhaustedQuotaIsNamed() {
    deploy().ok();

    for (RealReply quota : RealReply.meaning("quota").toList()) {
      provider.follow(quota::to);
      Result result = shell.run("registry", "list");

      assertThat(result.status()).as("%s", quota).isEqualTo(ExitCode.UNAVAILABLE.number());
      assertThat(result.err()).contains("quota of calls is used up");
    }
  }

  @Test
  void receiptWithoutABlockIsNotTakenForAResult() {
    deploy().ok();
    AtomicBoolean isFirst = new AtomicBoolean(true);
    provider.changeEach(
        (call, answer) -> {
          if (is(RECEIPT, call) && answer.get("result").isObject() && isFirst.getAndSet(false)) {
            ((ObjectNode) answer.get("result"))
                .putNull("blockNumber")
                .putNull("blockHash")
                .putNull("status");
          }
          return answer;
        });

    assertThat(change("fund", OTHER, "0.05").ok().out()).contains(OTHER + " 0.05 ether");
    assertThat(isFirst).isFalse();
  }

  @Test
  void deploysAlthoughTheRequestAfterEachReceiptReachesANodeThatIsOneBlockBehind() {
    AtomicBoolean isBehind = new AtomicBoolean();
    provider.misbehave(
        (exchange, batch) -> {
          JsonNode asked = isBehind.get() ? atPreviousBlock(batch) : batch;
          JsonNode answers = provider.properAnswer(asked);
          if (isBehind.get() && is("eth_blockNumber", batch.get(0))) {
            ((ObjectNode) answers.get(0)).put("result", previousBlock());
          }
          isBehind.set(is(RECEIPT, batch.get(0)) && answers.get(0).path("result").isObject());
          LocalServer.send(exchange, 200, answers.toString());
        });

    deploy().ok();

    provider.behave();
    assertThat(change("enroll", "1.1.0").ok().out()).contains("app 1, version 1");
  }

  /** Such a provider reports the new block's number before its state or its pool has the block. */
  @ParameterizedTest
  @ValueSource(strings = {"eth_getTransactionCount", "eth_estimateGas", SEND})
  void deploysAlthoughOneMethodIsABlockBehindAfterEachReceipt(String method) {
    AtomicBoolean isBehind = new AtomicBoolean();
    provider.misbehave(
        (exchange, batch) -> {
          JsonNode call = batch.get(batch.size() - 1);
          boolean lags = is(method, call) && isBehind.getAndSet(false);
          boolean namesABlock = call.at("/params/1").asString("").startsWith("0x");
          JsonNode answers;
          if (lags && (namesABlock || is(SEND, call))) {
            ArrayNode others = (ArrayNode) batch.deepCopy();
            others.set(batch.size() - 1, call.asObject().deepCopy().put("method", "none"));
            answers = provider.properAnswer(others);
            ((ObjectNode) answers.get(batch.size() - 1))
                .putObject("error")
                .put("code", -32_000)
                .put("message", namesABlock ? "header not found" : "nonce too high");
          } else {
            answers = provider.properAnswer(lags ? atPreviousBlock(batch) : batch);
          }
          if (is(RECEIPT, call) && answers.get(0).path("result").isObject()) {
            isBehind.set(true);
          }
          LocalServer.send(exchange, 200, answers.toString());
        });
    long before = transactions();

    deploy().ok();

    assertThat(transactions() - before).isEqualTo(4);
  }

  @Test
  void repeatsARequestWhoseConnectionWasClosedWhileTheUserConfirmed() {
    deploy().ok();
    AtomicBoolean isClosed = new AtomicBoolean();
    provider.misbehave(
        (exchange, batch) -> {
          if (isClosed.getAndSet(false)) {
            exchange.close();
          } else {
            LocalServer.send(exchange, 200, provider.properAnswer(batch).toString());
          }
        });
    shell.prompting(() -> isClosed.set(true), "yes");

    assertThat(shell.run("registry", "enroll", "1.1.0").ok().out()).contains("version 1");
    assertThat(isClosed).isFalse();
  }

  @Test
  void paysOnceIfTheResponseToTheTransactionIsLost() {
    deploy().ok();
    AtomicBoolean isFirst = new AtomicBoolean(true);
    provider.misbehave(
        (exchange, batch) -> {
          JsonNode answers = provider.properAnswer(batch);
          if (is(SEND, batch.get(0)) && isFirst.getAndSet(false)) {
            exchange.close();
          } else {
            LocalServer.send(exchange, 200, answers.toString());
          }
        });

    assertThat(change("fund", OTHER, "0.05").ok().out()).contains(OTHER + " 0.05 ether");
  }

  @Test
  void ownRegistryIsRecognizedIfTheProviderLeavesOutRevertReasons() {
    deploy().ok();
    provider.changeEach(
        (call, answer) -> {
          if (answer.has("error")) {
            answer.putObject("error").put("code", 3).put("message", "execution reverted");
          }
          return answer;
        });

    assertThat(change("enroll", "1.1.0").ok().out()).contains("app 1, version 1");
  }

  @ParameterizedTest(name = "the second transaction arrived: {0}")
  @ValueSource(booleans = {true, false})
  void interruptedDeploymentContinuesWithoutRepeatingAStep(boolean arrives) {
    long before = transactions();
    AtomicInteger sent = new AtomicInteger();
    provider.misbehave(
        (exchange, batch) -> {
          if (is(SEND, batch.get(0)) && sent.incrementAndGet() == 2 && arrives) {
            provider.properAnswer(batch);
          }
          boolean isDown = sent.get() >= 2;
          LocalServer.send(
              exchange, isDown ? 502 : 200, isDown ? "" : provider.properAnswer(batch).toString());
        });

    Result interrupted = deploy();
    provider.behave();

    assertThat(interrupted.status()).isEqualTo(ExitCode.UNAVAILABLE.number());
    assertThat(interrupted.err()).contains("Run the same command again");
    assertThat(change("deploy", "--rpc", provider.url(), "--app-registry", OTHER).err())
        .contains("records an unfinished deployment");
    assertThat(deploy().ok().out()).contains("continuing");
    assertThat(transactions() - before).isEqualTo(4);
    assertThat(directory.toFile().list()).containsExactlyInAnyOrder("cluster.env", "owner.key");
    assertThat(change("enroll", "1.1.0").ok().out()).contains("app 1, version 1");
  }

  private JsonNode atPreviousBlock(JsonNode batch) {
    JsonNode copy = batch.deepCopy();
    for (JsonNode call : copy) {
      if (is("eth_estimateGas", call) || is("eth_getTransactionCount", call)) {
        ArrayNode params = (ArrayNode) call.get("params");
        params.remove(1);
        params.add(previousBlock());
      }
    }
    return copy;
  }

  private String previousBlock() {
    return "0x" + Long.toHexString(Long.decode(chain.call("eth_blockNumber").asString()) - 1);
  }

  private static boolean is(String method, JsonNode call) {
    return call.path("method").asString().equals(method);
  }
}
