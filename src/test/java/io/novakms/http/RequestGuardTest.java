package io.novakms.http;

import static io.novakms.http.ErrorShape.assertOk;
import static io.novakms.http.ErrorShape.assertRefused;
import static io.novakms.http.ErrorShape.assertSafeHeaders;
import static io.novakms.testing.TestApp.DATA;
import static io.novakms.testing.TestApp.DERIVE;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.crypto.StrictJson;
import io.novakms.testing.RawHttp;
import io.novakms.testing.RawHttp.Answer;
import io.novakms.testing.TestApp;
import io.novakms.testing.TestApp.Exchange;
import io.novakms.testing.TestCaller;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.node.ObjectNode;

/** How every route of apps answers, and what it asks of a request before it looks at it. */
class RequestGuardTest extends ServedApp {
  private static final int PER_MINUTE = 8;

  @ParameterizedTest
  @MethodSource("io.novakms.http.AppRoute#all")
  void answerIsSealedSignedAndBringsANonce(AppRoute route) {
    storeThere();
    Exchange exchange = route.send(app);

    assertOk(exchange);
    assertSafeHeaders(exchange.answer());
    assertThat(StrictJson.object(exchange.answer().body()).propertyNames())
        .containsExactlyInAnyOrder("sender_tee_pubkey", "nonce", "encrypted_data");
    assertThat(app.open(exchange).path("app_id").intValue()).isEqualTo(49);
    assertSigned(exchange);
    assertThat(exchange.answer().headers()).doesNotContainKey("x-kms-peer-signature");
    assertThat(exchange.answer().header("X-KMS-Next-Nonce"))
        .isNotEqualTo(exchange.proof().get("x-app-nonce"));
  }

  @ParameterizedTest
  @MethodSource("io.novakms.http.AppRoute#all")
  void closedGateComesBeforeEverything(AppRoute route) {
    storeThere();
    node.heart.close();
    Answer stranger = http.send(route.method(), route.target());
    Exchange proven = route.send(app);

    assertRefused(stranger, 503, "service_unavailable", "not_registered");
    assertRefused(proven, 503, "service_unavailable", "not_registered");
    List<String> noJson = List.of("Content-Type: text/plain", "Accept: text/html");
    Answer plain = http.send(route.method(), route.target(), noJson, "hello".getBytes());
    assertRefused(plain, 503, "service_unavailable");
    assertThat(node.readings).hasValue(0);
    // Not even a nonce was used up.
    node.heart.open();
    assertOk(app.send("POST", DERIVE, proven.proof(), sealed("{\"path\": \"p\"}")));
  }

  @Test
  void gateWhoseLeaseRanOutIsClosed() {
    time.advance(node.config.tick().lease());
    assertRefused(app.get(DATA), 503, "service_unavailable", "lease_expired");
  }

  @Test
  void nextNoncesSaveFetchingThem() {
    app.get(DATA);
    int fetched = node.nonces.size();
    for (int i = 0; i < 5; i++) {
      assertOk(app.get(DATA));
    }
    assertThat(node.nonces.size()).isEqualTo(fetched).isEqualTo(1);
  }

  @Test
  void callerIsAnsweredUnderTheNameThatItUses() {
    ObjectNode envelope = app.caller().sealText("{\"path\": \"p\"}");
    envelope.set("ciphertext", envelope.remove("encrypted_data"));
    Exchange exchange = app.send("POST", DERIVE, app.proof(), envelope.toString());

    assertThat(StrictJson.object(exchange.answer().body()).has("ciphertext")).isTrue();
    assertThat(app.open(exchange).path("path").stringValue(null)).isEqualTo("p");
  }

  @Test
  void typeOfABodyNeedNotBeSaidAndWhatIsAcceptedDoesNotMatter() {
    List<String> headers = new ArrayList<>(TestCaller.lines(app.proof()));
    headers.add("Accept: text/html");
    Answer answer = http.send("POST", DERIVE, headers, sealed("{\"path\": \"p\"}").getBytes());

    assertOk(answer);
    assertThat(answer.header("Content-Type")).isEqualTo("application/json");
  }

  @ParameterizedTest
  @ValueSource(strings = {"text/plain", "application/x-www-form-urlencoded", "application/xml"})
  void bodiesOfAnotherTypeAreRefusedWhereTheGateIsOpen(String type) {
    for (AppRoute route : AppRoute.withABody().toList()) {
      List<String> headers = List.of("Content-Type: " + type);
      Answer open = http.send(route.method(), route.target(), headers, "a=b".getBytes());
      assertRefused(open, 415, "unsupported_media_type");
      node.heart.close();
      Answer closed = http.send(route.method(), route.target(), headers, "a=b".getBytes());
      assertRefused(closed, 503, "service_unavailable");
      node.heart.open();
    }
    assertThat(node.store.totals().namespaces()).isZero();
  }

  @Test
  void tooManyRequestsAreRefusedBeforeTheirProofsAreChecked() {
    restart(
        Map.of(
            "RATE_LIMIT_PER_MINUTE",
            Integer.toString(PER_MINUTE),
            "KMS_TRUSTED_PROXIES",
            "127.0.0.1"));
    RawHttp client = http.with("X-Forwarded-For: 192.0.2.1");
    TestApp caller = new TestApp(node, client, APP);
    Map<String, String> kept = caller.proof();
    for (int i = 0; i < PER_MINUTE; i++) {
      assertRefused(client.send("GET", DATA), 403, "unauthorized");
    }
    Answer refused = caller.send("GET", DATA, kept, "").answer();

    assertRefused(refused, 429, "rate_limited");
    int seconds = Integer.parseInt(refused.header("Retry-After"));
    assertThat(seconds).isBetween(1, 60);
    assertThat(node.readings).hasValue(0);
    assertRefused(client.send("POST", DERIVE), 429, "rate_limited");
    assertRefused(client.send("PUT", DATA), 429, "rate_limited");
    assertRefused(client.send("DELETE", DATA), 429, "rate_limited");
    assertThat(http.send("GET", DATA, "X-Forwarded-For: 192.0.2.7").status()).isEqualTo(403);
    node.heart.close();
    assertRefused(client.send("GET", DATA), 503, "service_unavailable");
    node.heart.open();

    later(Duration.ofSeconds(seconds));
    // The nonce was not used up by the request that was one too many.
    assertOk(caller.send("GET", DATA, kept, ""));
  }

  @Test
  void limitIsNotOthersToUseUp() {
    restart(Map.of("RATE_LIMIT_PER_MINUTE", Integer.toString(PER_MINUTE)));
    // This proxy is not trusted, so all of these are one client.
    for (int i = 0; i < PER_MINUTE; i++) {
      http.send("GET", DATA, "X-Forwarded-For: 192.0.2." + i);
    }

    assertRefused(http.send("GET", DATA, "X-Forwarded-For: 192.0.2.99"), 429, "rate_limited");
  }

  @ParameterizedTest
  @MethodSource("io.novakms.http.AppRoute#withABody")
  void plaintextBodiesAreRefused(AppRoute route) {
    storeThere();
    long position = node.store.feed().head();
    Exchange refused = app.send(route.method(), route.target(), app.proof(), route.body());

    assertSignedRefusal(refused, 400, "bad_request", "envelope");
    assertThat(node.store.feed().head()).isEqualTo(position);
  }

  @ParameterizedTest
  @EnumSource
  void brokenEnvelopesAreRefused(BrokenEnvelope broken) {
    storeThere();
    long position = node.store.feed().head();
    for (AppRoute route : AppRoute.withABody().toList()) {
      ObjectNode envelope = broken.of(app.caller().sealText(route.body()));
      Exchange refused = app.send(route.method(), route.target(), app.proof(), envelope.toString());
      assertSignedRefusal(refused, 400, "bad_request");
    }
    assertThat(node.store.feed().head()).isEqualTo(position);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "hello", "[]", "null", "{} {}", "{\"nonce\": 1, \"nonce\": 1}"})
  void bodiesThatAreNoObjectAreRefused(String body) {
    for (AppRoute route : AppRoute.withABody().toList()) {
      Exchange refused = app.send(route.method(), route.target(), app.proof(), body);
      assertSignedRefusal(refused, 400, "bad_request");
    }
  }
}
