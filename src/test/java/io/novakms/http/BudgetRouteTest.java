package io.novakms.http;

import static io.novakms.http.ErrorShape.assertRefused;
import static io.novakms.testing.Payments.charged;
import static io.novakms.testing.TestApp.DATA;
import static io.novakms.testing.TestApp.PUBLIC_KEY;
import static io.novakms.testing.TestApp.SIGN;
import static io.novakms.testing.TestApp.object;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.budget.Ledgers;
import io.novakms.crypto.StrictJson;
import io.novakms.model.AppId;
import io.novakms.policy.PolicyVectors;
import io.novakms.testing.AuditLines;
import io.novakms.testing.Payments;
import io.novakms.testing.TestApp;
import io.novakms.testing.TestApp.Exchange;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Keys with budgets, through the routes of apps on one node. */
class BudgetRouteTest extends ServedApp {
  private static final Payments AGENT = new Payments("agent", 100, 3_600);

  @AutoClose private final AuditLines log = new AuditLines();

  @BeforeEach
  void mineBlock() {
    node.world.chainFacts.setBlockTime(node.clock.instant().getEpochSecond());
  }

  @Test
  void signatureReportsItsChargeInTheResponseAndTheAuditLog() {
    JsonNode signed = app.call("POST", SIGN, AGENT.pay(1, 60));

    assertThat(signed.get("charged")).isEqualTo(object().put("ether", "60"));
    assertThat(signed.has("raw_transaction")).isTrue();
    assertThat(log.last().path("detail").asString()).isEqualTo("charged ether=60");
    assertThat(app.call("POST", PUBLIC_KEY, AGENT.usage()).at("/budgets/ether"))
        .isEqualTo(object().put("max", "100").put("used", "60").put("remaining", "40"));
    assertThat(get("/status").at("/node/protocol").toString()).contains("\"budgets\"");
  }

  @Test
  void sameNonceOnAnotherChainIsChargedAgain() {
    ObjectNode payment = AGENT.pay(1, 60);
    ArrayNode rules = (ArrayNode) payment.at("/policy/allow");
    ObjectNode onBase = rules.get(0).asObject().deepCopy();
    onBase.withObjectProperty("transaction").put("chain_id", 8453);
    rules.add(onBase);
    app.call("POST", SIGN, payment);

    payment.withObjectProperty("transaction").put("chainId", 8453).put("value", 40);

    assertThat(Payments.charged(app.call("POST", SIGN, payment))).isEqualTo(40);
  }

  @Test
  void chargesAreThoseOfTheSpecification() {
    restartAsIn(PolicyVectors.AGENTS);
    mineBlock();
    int checked = 0;
    for (JsonNode vector : PolicyVectors.AGENTS.get("policies")) {
      for (JsonNode known : vector.path("requests")) {
        if (!known.path("charges").isEmpty()) {
          ObjectNode request = known.get("request").asObject().deepCopy().put("key", "agent");
          request.set("policy", vector.get("policy"));
          restartAsIn(PolicyVectors.AGENTS);
          mineBlock();
          assertThat(app.call("POST", SIGN, request).get("charged"))
              .as(known.toString())
              .isEqualTo(known.get("charges"));
          checked++;
        }
      }
    }
    assertThat(checked).isPositive();
  }

  @Test
  void exhaustedBudgetRefusesUntilTheTimeThatItNames() {
    app.call("POST", SIGN, AGENT.pay(1, 60));

    Exchange refused = app.send("POST", SIGN, AGENT.pay(2, 41));

    JsonNode error = StrictJson.object(refused.answer().body());
    assertThat(refused.answer().status()).isEqualTo(403);
    assertThat(error.path("code").asString()).isEqualTo("budget_exceeded");
    assertThat(error.path("budget").stringValue(null)).isEqualTo("ether");
    assertThat(error.path("remaining").stringValue(null)).isEqualTo("40");
    assertThat(error.path("retry_after_seconds").longValue()).isBetween(3_600L, 3_769L);
    assertThat(log.last().path("detail").asString()).isEqualTo("budget_exceeded");
    assertThat(metrics().value("nova_kms_budget_exceeded_total")).isEqualTo(1);
    later(Duration.ofSeconds(error.path("retry_after_seconds").longValue()));
    assertThat(app.send("POST", SIGN, AGENT.pay(2, 41)).answer().status()).isEqualTo(403);
    mineBlock();
    assertThat(charged(app.call("POST", SIGN, AGENT.pay(2, 41)))).isEqualTo(41);
  }

  @Test
  void amountThatCanNeverFitGetsNoTimeToWait() {
    JsonNode error = StrictJson.object(app.send("POST", SIGN, AGENT.pay(1, 101)).answer().body());

    assertThat(error.path("remaining").stringValue(null)).isEqualTo("100");
    assertThat(error.has("retry_after_seconds")).isFalse();
  }

  @Test
  void replacementIsChargedOnlyItsHigherFee() {
    Payments gas = new Payments("agent", 100_000, 3_600);
    ObjectNode replacement = gas.pay(1, 60);
    replacement.withObjectProperty("transaction").put("maxFeePerGas", 2);
    app.call("POST", SIGN, gas.pay(1, 60));

    assertThat(app.call("POST", SIGN, gas.pay(1, 60)).get("charged")).isEqualTo(object());
    assertThat(charged(app.call("POST", SIGN, replacement))).isEqualTo(42_000);
  }

  @Test
  void exhaustedBudgetLeavesTheWayOutOpen() {
    app.call("POST", SIGN, AGENT.pay(1, 100));

    assertThat(app.call("POST", SIGN, AGENT.recover(2, 5_000)).has("charged")).isFalse();
    assertThat(app.call("POST", SIGN, AGENT.pay(3, 0)).get("charged")).isEqualTo(object());
  }

  @Test
  void requestThatFailsForAnotherReasonIsNotCharged() {
    ObjectNode request = AGENT.pay(1, 60);
    request.withObjectProperty("transaction").put("from", "0x" + "33".repeat(20));

    assertRefused(app.send("POST", SIGN, request), 400, "bad_request", "transaction.from");
    assertThat(Payments.used(app.call("POST", PUBLIC_KEY, AGENT.usage()))).isZero();
  }

  @Test
  void batchIsChargedInItsOrder() {
    Payments other = new Payments("other", 100, 3_600);
    ObjectNode malformed = object().put("key", "agent");

    JsonNode results =
        signAll(
            List.of(
                AGENT.pay(1, 60),
                malformed,
                other.pay(1, 70),
                AGENT.pay(2, 50),
                AGENT.recover(2, 900),
                AGENT.pay(3, 40),
                AGENT.pay(1, 60)));

    assertThat(results.findValuesAsString("status"))
        .containsExactly("200", "400", "200", "403", "200", "200", "200");
    assertThat(results.findValues("charged"))
        .map(json -> json.path("ether").asInt())
        .containsExactly(60, 70, 40, 0);
    assertThat(results.get(3).path("remaining").stringValue(null)).isEqualTo("40");
    assertThat(results.get(3).has("signature")).isFalse();
  }

  @Test
  void eachAppHasItsOwnLedgersAndCannotSeeThem() {
    app.call("POST", SIGN, AGENT.pay(1, 100));

    TestApp other = new TestApp(node, http, AppId.of(50));

    assertThat(charged(other.call("POST", SIGN, AGENT.pay(2, 100)))).isEqualTo(100);
    assertThat(app.read(DATA).get("keys")).isEmpty();
    assertThat(get("/status").at("/data_store/total_keys").intValue()).isZero();
  }

  @Test
  void fullStoreBlocksNoPayment() {
    restart(
        Map.of(
            "MAX_APP_STORAGE_BYTES",
            "1000",
            "KMS_MAX_STORE_BYTES",
            "1000",
            "MAX_KV_VALUE_SIZE_BYTES",
            "650"));
    mineBlock();
    write("k", "v".repeat(650));
    assertThat(put(TestApp.value("more", "v")).answer().status()).isEqualTo(507);

    JsonNode results = signAll(IntStream.range(0, 100).mapToObj(i -> AGENT.pay(i, 1)).toList());

    assertThat(results.findValuesAsString("status")).hasSize(100).containsOnly("200");
    write("k", "w".repeat(650));
  }

  @Tag("ci")
  @Test
  void appWithTheMaximumOfLedgersCanStillUseThem() {
    restart(Map.of("RATE_LIMIT_PER_MINUTE", "100000"));
    mineBlock();
    for (int first = 0; first < Ledgers.MAX_PER_APP; first += 100) {
      List<ObjectNode> payments =
          IntStream.range(first, first + 100)
              .mapToObj(i -> new Payments("k" + i, 100, 60).pay(1, 1))
              .toList();
      assertThat(signAll(payments).findValuesAsString("status")).containsOnly("200");
    }

    assertRefused(app.send("POST", SIGN, AGENT.pay(1, 1)), 507, "storage_full", "1000 keys");
    app.call("POST", SIGN, new Payments("k7", 100, 60).pay(2, 1));
    new TestApp(node, http, AppId.of(4)).call("POST", SIGN, AGENT.pay(1, 1));
  }

  @Test
  void blockFromTheFutureChargesNothing() {
    node.world.chainFacts.setBlockTime(node.clock.instant().getEpochSecond() + 31);

    assertRefused(app.send("POST", SIGN, AGENT.pay(1, 60)), 503, "undecided", "newest block");
    mineBlock();
    assertThat(Payments.used(app.call("POST", PUBLIC_KEY, AGENT.usage()))).isZero();
  }

  @Test
  void keyWithoutBudgetsHasAnEmptyUsage() {
    JsonNode key = app.call("POST", PUBLIC_KEY, object().put("key", "k").put("usage", true));

    assertThat(key.get("budgets")).isEqualTo(object());
  }

  private JsonNode signAll(List<ObjectNode> requests) {
    ObjectNode batch = object();
    ArrayNode operations = batch.putArray("operations");
    requests.forEach(request -> operations.add(request.put("op", "sign")));
    return app.call("POST", "/kms/batch", batch).get("results");
  }
}
