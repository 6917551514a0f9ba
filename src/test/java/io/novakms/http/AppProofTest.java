package io.novakms.http;

import static io.novakms.http.ErrorShape.assertOk;
import static io.novakms.http.ErrorShape.assertRefused;
import static io.novakms.testing.TestApp.DATA;
import static io.novakms.testing.TestApp.DERIVE;
import static io.novakms.testing.TestApp.PUBLIC_KEY;
import static io.novakms.testing.TestApp.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.auth.CallerKind;
import io.novakms.crypto.StrictJson;
import io.novakms.model.AppId;
import io.novakms.model.Hex;
import io.novakms.model.TeePublicKey;
import io.novakms.model.Wallet;
import io.novakms.testing.RawHttp.Answer;
import io.novakms.testing.TestApp;
import io.novakms.testing.TestApp.Exchange;
import io.novakms.testing.TestCaller;
import io.novakms.testing.TestNode;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.node.ObjectNode;

/** Whose proof lets a request of an app in: its own, fresh, and once. */
class AppProofTest extends ServedApp {
  static Stream<Arguments> proofsThatProveNothing() {
    return Stream.of(
        proof("without a signature", p -> without(p, "x-app-signature")),
        proof("without a nonce", p -> without(p, "x-app-nonce")),
        proof("without a time", p -> without(p, "x-app-timestamp")),
        proof("with an altered signature", p -> with(p, "x-app-signature", flipped(p))),
        proof("with another time", p -> with(p, "x-app-timestamp", "1767225601")),
        proof("with another wallet", p -> with(p, "x-app-wallet", "0x" + "22".repeat(20))),
        proof("with a wallet that is none", p -> with(p, "x-app-wallet", "me")),
        proof(
            "with a nonce that was never handed out",
            p -> with(p, "x-app-nonce", "AAAAAAAAAAAAAAAAAAAAAA==")),
        proof("under the headers of peers", AppProofTest::asPeer),
        proof("by its word alone", AppProofTest::walletAlone));
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("proofsThatProveNothing")
  void whoProvesNothingIsNotLetIn(String how, UnaryOperator<Map<String, String>> breaking) {
    Exchange refused =
        app.send("PUT", DATA, breaking.apply(app.proof()), sealed(value("k", "1").toString()));

    assertRefused(refused, 403, "unauthorized");
    assertThat(refused.answer().headers())
        .doesNotContainKeys("x-kms-next-nonce", "x-kms-response-signature");
    assertThat(node.readings).hasValue(0);
    assertThat(node.store.totals().namespaces()).isZero();
  }

  @Test
  void walletNeedNotBeSaid() {
    assertOk(app.send("GET", DATA, without(app.proof(), "x-app-wallet"), ""));
  }

  @ParameterizedTest
  @ValueSource(longs = {-121, 121, -100_000, 100_000})
  void staleAndFutureTimesAreRefused(long seconds) {
    assertRefused(appWithClockAhead(seconds).get(DATA), 403, "unauthorized", "clock");
  }

  @ParameterizedTest
  @ValueSource(longs = {-120, 120})
  void timesWithinTheTimeoutAreTaken(long seconds) {
    assertOk(appWithClockAhead(seconds).get(DATA));
  }

  @Test
  void nonceCountsOnceEvenUnderAnotherSignature() {
    String nonce = app.freshNonce();
    assertOk(app.send("GET", DATA, app.caller().proof(nonce), ""));
    time.advance(Duration.ofSeconds(1));

    assertRefused(app.send("GET", DATA, app.caller().proof(nonce), ""), 403, "unauthorized");
  }

  @Test
  void nonceExpires() {
    String nonce = app.freshNonce();
    later(node.config.auth().popTimeout().plusNanos(1));

    assertRefused(app.send("GET", DATA, app.caller().proof(nonce), ""), 403, "unauthorized");
  }

  @Test
  void signatureForAnotherNodeProvesNothingHere() {
    TestNode elsewhere = newNode(Map.of());
    TestApp there = appThatCalls(elsewhere.tee.wallet(), node.tee.publicKey(), time);

    assertRefused(there.get(DATA), 403, "unauthorized");
    assertThat(node.readings).hasValue(0);
  }

  @Test
  void envelopeForAnotherNodeOpensNothingHere() {
    TestNode elsewhere = newNode(Map.of());
    TestApp there = appThatCalls(node.tee.wallet(), elsewhere.tee.publicKey(), time);
    assertRefused(there.send("POST", DERIVE, "{\"path\": \"p\"}"), 400, "bad_request");
  }

  @ParameterizedTest
  @MethodSource("io.novakms.http.AppRoute#all")
  void wholeRequestIsAnsweredOnce(AppRoute route) {
    storeThere();
    Map<String, String> proof = app.proof();
    String body = route.body().isEmpty() ? "" : sealed(route.body());

    assertOk(app.send(route.method(), route.target(), proof, body));
    assertRefused(app.send(route.method(), route.target(), proof, body), 403, "unauthorized");
  }

  @ParameterizedTest
  @MethodSource("io.novakms.http.AppRoute#withABody")
  void envelopeIsOpenedOnceWhateverProofComesWithIt(AppRoute route) {
    storeThere();
    String body = sealed(route.body());
    assertOk(app.send(route.method(), route.target(), app.proof(), body));
    storeThere();
    long position = node.store.feed().head();
    Exchange refused = app.send(route.method(), route.target(), app.proof(), body);

    assertSignedRefusal(refused, 403, "unauthorized");
    assertThat(node.store.feed().head()).isEqualTo(position);
  }

  @Test
  void headersSwappedBetweenTwoAppsRequestsHelpNeither() {
    TestApp other = new TestApp(node, http, AppId.of(50));
    String mine = sealed(value("k", "mine").toString());
    String theirs = other.caller().seal(value("k", "theirs")).toString();

    Exchange first = app.send("PUT", DATA, app.proof(), theirs);
    Exchange second = other.send("PUT", DATA, other.proof(), mine);

    assertRefused(first, 403, "forbidden");
    assertRefused(second, 403, "forbidden");
    assertThat(first.answer().body()).contains("sender_tee_pubkey");
    assertThat(node.store.totals().namespaces()).isZero();
  }

  @Test
  void bodiesSwappedBetweenRoutesDoNothingElse() {
    write("k", "1");
    long position = node.store.feed().head();

    // A relay may send what was meant for one route to any other.
    for (AppRoute from : AppRoute.withABody().toList()) {
      for (AppRoute to :
          AppRoute.withABody().filter(r -> !r.method().equals(from.method())).toList()) {
        Exchange answered = app.send(to.method(), to.target(), from.body().replace("there", "k"));
        // A public key is no secret, and to ask for one changes nothing.
        if (!to.target().equals(PUBLIC_KEY)) {
          assertRefused(answered, 400, "bad_request");
        }
      }
    }
    assertThat(node.store.feed().head()).isEqualTo(position);
  }

  static Stream<Arguments> answersThatLookLikeRequests() {
    return Stream.of(
        // Would bring back a value that was overwritten since.
        Arguments.of("GET", DATA + "?key=k", "", "PUT"),
        Arguments.of("PUT", DATA, value("k", "2").toString(), "DELETE"),
        // Would make the derived key the name of a value, which the audit log shows.
        Arguments.of("POST", DERIVE, "{\"path\": \"p\"}", "DELETE"));
  }

  @ParameterizedTest(name = "{0} as {3}")
  @MethodSource("answersThatLookLikeRequests")
  void answerSentBackAsARequestDoesNothing(String method, String target, String body, String as) {
    write("k", "1");
    Exchange exchange = body.isEmpty() ? app.get(target) : app.send(method, target, body);
    ObjectNode answer = StrictJson.object(exchange.answer().body());
    write("k", "3");
    long position = node.store.feed().head();

    // Both directions of an envelope have the same key: only the sender's name would be another.
    answer.put("sender_tee_pubkey", app.caller().publicKey().hex());
    assertRefused(app.send(as, DATA, app.proof(), answer.toString()), 403, "unauthorized");
    assertThat(node.store.feed().head()).isEqualTo(position);
  }

  @Test
  void developmentIdentityIsTakenOnlyWhereItIsAllowed() {
    String former = "x-tee-wallet: " + app.wallet();
    assertRefused(http.send("GET", DATA, former), 403, "unauthorized");

    restart(Map.of("KMS_DEV_IDENTITY", "true"));
    String claimed = "x-tee-wallet: " + app.wallet();
    List<String> headers = List.of(claimed, "Content-Type: application/json");
    Answer answer = http.send("GET", DATA, claimed);
    Answer plain = http.send("POST", DERIVE, headers, "{\"path\": \"p\"}".getBytes());

    assertThat(app.caller().open(answer.body()).path("app_id").intValue()).isEqualTo(49);
    assertRefused(plain, 400, "bad_request");
    assertRefused(http.send("GET", DATA, former), 403, "forbidden");
  }

  private TestApp appWithClockAhead(long seconds) {
    return appThatCalls(
        node.tee.wallet(), node.tee.publicKey(), Clock.offset(time, Duration.ofSeconds(seconds)));
  }

  /** A registered instance that takes the node for one with this wallet and key. */
  private TestApp appThatCalls(Wallet wallet, TeePublicKey key, Clock clock) {
    TestCaller caller = new TestCaller(CallerKind.APP, wallet, key, clock);
    node.registry.put(caller.wallet(), () -> caller.instanceOf(APP));
    return new TestApp(caller, http);
  }

  private static Arguments proof(String how, UnaryOperator<Map<String, String>> breaking) {
    return Arguments.of("a proof " + how, breaking);
  }

  private static Map<String, String> walletAlone(Map<String, String> proof) {
    String wallet = proof.get("x-app-wallet");
    return Map.of("x-tee-wallet", wallet, "x-app-wallet", wallet);
  }

  private static Map<String, String> asPeer(Map<String, String> proof) {
    return Map.of(
        "x-kms-signature", proof.get("x-app-signature"),
        "x-kms-nonce", proof.get("x-app-nonce"),
        "x-kms-timestamp", proof.get("x-app-timestamp"));
  }

  private static Map<String, String> with(Map<String, String> proof, String name, String value) {
    Map<String, String> changed = new TreeMap<>(proof);
    changed.put(name, value);
    return changed;
  }

  private static Map<String, String> without(Map<String, String> proof, String name) {
    Map<String, String> changed = new TreeMap<>(proof);
    changed.remove(name);
    return changed;
  }

  private static String flipped(Map<String, String> proof) {
    byte[] signature = Hex.decode(proof.get("x-app-signature"));
    signature[5] ^= 1;
    return Hex.encodePrefixed(signature);
  }
}
