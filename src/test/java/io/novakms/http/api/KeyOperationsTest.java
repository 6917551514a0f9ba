package io.novakms.http.api;

import static io.novakms.http.ErrorShape.assertOk;
import static io.novakms.testing.GuardedNode.assertStatus;
import static io.novakms.testing.TestApp.object;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.http.guard.RequestGuard.Handler;
import io.novakms.testing.AuditLines;
import io.novakms.testing.GuardedNode;
import io.novakms.testing.Payments;
import io.novakms.testing.RawHttp.Answer;
import io.novakms.testing.TestCaller;
import io.novakms.testing.WalletCount;
import io.novakms.wiring.NodeGraph;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.node.ObjectNode;

/** Requests for keys and signatures: their memory, their audit events, and the grace period. */
class KeyOperationsTest {
  private static final Payments PAYMENTS = new Payments("agent", 10, 3_600);

  @AutoClose private final AuditLines audit = new AuditLines();
  private final GuardedNode guarded = new GuardedNode(Map.of("KMS_CHAIN_GRACE_SECONDS", "3600"));
  private final TestCaller app = guarded.newInstance();
  private final NodeGraph graph = guarded.node.graph;
  private final KeyOperations keys =
      new KeyOperations(
          graph.chainFacts(),
          graph.attested(),
          graph.ledgers(),
          graph.bean(KeyGuard.class),
          graph.metrics(),
          guarded.time);

  @ParameterizedTest
  @ValueSource(strings = {"derive", "public_key", "sign"})
  void responseIsNotBuiltWithoutMemoryForIt(String operation) {
    assertOk(guarded.asApp(app, body(operation), handler(operation)));

    Answer refused =
        guarded.asApp(
            app,
            body(operation),
            request -> {
              guarded.leaveMemory(0);
              return handler(operation).answer(request);
            });

    assertStatus(refused, 503, "no memory");
  }

  @ParameterizedTest
  @ValueSource(strings = {"public_key", "sign"})
  void keyOrSignatureOfMlDsaNeedsMemory(String operation) {
    ObjectNode body = object().put("key", "k").put("algorithm", "ml-dsa-87").put("message", "m");

    Answer refused =
        guarded.asApp(
            app,
            body,
            request -> {
              guarded.leaveMemory(0);
              return handler(operation).answer(request);
            });

    assertStatus(refused, 503, "no memory");
  }

  @Test
  void costlySignatureCountsAsSeveralRequestsOfItsApp() {
    ObjectNode body = object().put("key", "k").put("algorithm", "ml-dsa-87").put("message", "m");

    assertOk(guarded.asApp(app, body, keys::sign));

    assertThat(graph.metrics().appLoads().totals().get(GuardedNode.APP).answered())
        .isEqualTo(OperationCost.requests(OperationCost.ofSignature(body)))
        .isGreaterThan(1);
  }

  @Test
  void policyCountsByItsLengthOnlyIfItIsParsed() {
    ObjectNode body = object().put("key", "k");
    ObjectNode rule = body.putObject("policy").put("policy", 1).putArray("allow").addObject();
    rule.putObject("message").put("prefix", "p".repeat(8_000));
    graph.limits().charge(app.wallet(), 0, 100);

    assertOk(guarded.asApp(app, body, keys::publicKey));
    assertOk(guarded.asApp(app, body, keys::publicKey));

    assertThat(WalletCount.of(graph.limits(), app.wallet())).isEqualTo(102);
  }

  @Test
  void usageOfBudgetsCountsAsTheWorkOfARequest() {
    graph.limits().charge(app.wallet(), 0, 100);

    assertOk(guarded.asApp(app, PAYMENTS.usage(), keys::publicKey));

    assertThat(WalletCount.of(graph.limits(), app.wallet())).isEqualTo(101);
  }

  @Test
  void eventOfASignatureHasItsKindAndDigest() {
    Answer response = guarded.asApp(app, body("sign"), keys::sign);

    assertThat(audit.last().path("event").asString()).isEqualTo("sign.transaction");
    assertThat(audit.last().path("digest")).isEqualTo(app.open(response.body()).get("digest"));
  }

  @Test
  void signatureIsRefusedWithAMalformedAttestation() {
    ObjectNode body = body("sign").put("attestation", "text");

    assertStatus(guarded.asApp(app, body, keys::sign), 400, "attestation");
  }

  @Test
  void onlyRequestsThatUseABudgetAreRefusedInGrace() {
    assertOk(guarded.asApp(app));
    guarded.time.advance(guarded.node.config.tick().lease());
    guarded.node.heart.confirmOutage(Duration.ofMinutes(1));
    ObjectNode withoutBudgets = PAYMENTS.usage();
    withoutBudgets.putObject("policy").put("policy", 1).putObject("callers").put("min_version", 2);

    assertOk(guarded.asApp(app, PAYMENTS.recover(0, 1), keys::sign));
    assertOk(guarded.asApp(app, body("public_key"), keys::publicKey));
    assertOk(guarded.asApp(app, withoutBudgets, keys::publicKey));
    assertStatus(guarded.asApp(app, PAYMENTS.pay(0, 1), keys::sign), 503, "charges a budget");
    assertStatus(guarded.asApp(app, PAYMENTS.usage(), keys::publicKey), 503, "budget's usage");
  }

  @ParameterizedTest
  @CsvSource({"derive, path", "public_key, key", "sign, key"})
  void eventOfAMalformedRequestNamesItsKey(String operation, String field) {
    ObjectNode body = body(operation).put("generation", -1);

    assertStatus(guarded.asApp(app, body, handler(operation)), 400, "generation");

    assertThat(audit.last().path(field).asString()).isEqualTo("agent");
  }

  private static ObjectNode body(String operation) {
    return switch (operation) {
      case "derive" -> object().put("path", "agent");
      case "sign" -> PAYMENTS.recover(0, 1);
      default -> PAYMENTS.usage().put("usage", false);
    };
  }

  private Handler handler(String operation) {
    return switch (operation) {
      case "derive" -> keys::derive;
      case "sign" -> keys::sign;
      default -> keys::publicKey;
    };
  }
}
