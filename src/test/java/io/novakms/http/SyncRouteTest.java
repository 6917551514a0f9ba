package io.novakms.http;

import static io.novakms.http.ErrorShape.assertOk;
import static io.novakms.http.ErrorShape.assertRefused;
import static io.novakms.http.ErrorShape.assertSafeHeaders;
import static io.novakms.testing.TestApp.object;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.auth.CallerKind;
import io.novakms.crypto.StrictJson;
import io.novakms.node.GateState;
import io.novakms.sync.SyncRequest;
import io.novakms.testing.RawHttp.Answer;
import io.novakms.testing.TestApp;
import io.novakms.testing.TestCaller;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Who is let in at {@code POST /sync}, and what is answered to the others. */
class SyncRouteTest extends ServedNode {
  private static final int LIMIT = 70_000;

  private final TestCaller peer = joinPeer();

  SyncRouteTest() {
    super(
        Map.of(
            "MAX_SYNC_PAYLOAD_BYTES", Integer.toString(LIMIT), "MAX_KV_VALUE_SIZE_BYTES", "1000"));
    node.heart.open();
  }

  @Test
  void peerGetsASealedAndSignedAnswer() {
    ObjectNode envelope = peer.seal(echo("hello"));
    Map<String, String> proof = peer.proof(nonce());
    Answer answer = sync(proof, envelope);

    assertOk(answer);
    assertSafeHeaders(answer);
    JsonNode body = StrictJson.object(answer.body());
    assertThat(body.propertyNames())
        .containsExactlyInAnyOrder("sender_tee_pubkey", "nonce", "encrypted_data");
    JsonNode inner = peer.open(answer.body());
    assertThat(inner.path("status").stringValue(null)).isEqualTo("ok");
    assertThat(inner.path("text").stringValue(null)).isEqualTo("hello");
    assertThat(peer.signerOfAnswer(proof, answer)).isEqualTo(node.tee.wallet());
    assertThat(node.answered).hasSize(1);
    SyncRequest handled = node.answered.get(0);
    assertThat(handled.caller()).isEqualTo(peer.wallet());
    assertThat(handled.secret()).isSameAs(node.secret);
    assertThat(handled.envelope()).isEqualTo(envelope);
  }

  @Test
  void callerIsAnsweredUnderTheNameThatItUses() {
    ObjectNode envelope = peer.seal(echo("hello"));
    envelope.set("ciphertext", envelope.remove("encrypted_data"));
    Answer answer = sync(peer.proof(nonce()), envelope);

    assertOk(answer);
    assertThat(StrictJson.object(answer.body()).has("ciphertext")).isTrue();
    assertThat(StrictJson.object(answer.body()).has("encrypted_data")).isFalse();
    assertThat(peer.open(answer.body()).path("text").stringValue(null)).isEqualTo("hello");
  }

  @Test
  void walletHeaderMayBeMissing() {
    Map<String, String> proof = peer.proof(nonce());
    proof.remove("x-kms-wallet");

    assertOk(sync(proof, peer.seal(echo(""))));
  }

  @Test
  void nextNonceSavesTheWayToGetOne() {
    Answer first = sync(peer, echo("1"));
    String next = first.header("X-KMS-Next-Nonce");
    Answer second = sync(peer.proof(next), peer.seal(echo("2")));

    assertOk(second);
    assertThat(second.header("X-KMS-Next-Nonce")).isNotEqualTo(next);
    assertThat(node.answered).hasSize(2);
  }

  @Test
  void sameRequestIsAnsweredOnce() {
    Map<String, String> proof = peer.proof(nonce());
    ObjectNode envelope = peer.seal(echo("once"));

    assertOk(sync(proof, envelope));
    assertRefused(sync(proof, envelope), 403, "unauthorized");
    assertRefused(sync(peer.proof(nonce()), envelope), 403, "unauthorized");
    assertThat(node.answered).hasSize(1);
  }

  @Test
  void closedGateAnswersNoPeerAndNamesItsReason() {
    node.heart.close();

    assertRefused(sync(Map.of(), object()), 503, "service_unavailable", "not_registered");
    assertRefused(sync(peer, echo("")), 503, "service_unavailable");
    assertThat(node.answered).isEmpty();
  }

  @Test
  void nodeThatWaitsForDataAnswersPeersAsLongAsItsSecretIsVerified() {
    node.heart.awaitData();

    assertOk(sync(peer, echo("")));
    time.advance(node.config.tick().lease());
    assertRefused(sync(peer, echo("")), 503, "service_unavailable");
  }

  @Test
  void drainedNodeAnswersPeersAsLongAsItIsVerified() {
    node.heart.gate().drain();
    assertOk(sync(peer, echo("")));

    node.heart.close();
    assertRefused(sync(peer, echo("")), 503, "service_unavailable", "not_registered");
  }

  @Test
  void gateWhoseLeaseRanOutIsClosed() {
    time.advance(node.config.tick().lease());

    assertRefused(sync(peer, echo("")), 503, "service_unavailable");
  }

  @Test
  void noPeerIsRecognisedByAnOldMembership() {
    time.advance(node.config.tick().lease().plus(Duration.ofSeconds(1)));
    node.heart.open();

    assertRefused(sync(peer, echo("")), 503, "service_unavailable");
    assertThat(node.answered).isEmpty();
  }

  @Test
  void walletThatTheRegistryDoesNotKnowIsUnauthorizedAndGetsNothingElse() {
    TestCaller stranger = new TestCaller(CallerKind.PEER, node);
    Answer answer = sync(stranger, echo(""));

    assertRefused(answer, 403, "unauthorized");
    assertThat(answer.headers()).doesNotContainKeys("x-kms-next-nonce", "x-kms-peer-signature");
    assertThat(node.answered).isEmpty();
  }

  @Test
  void memberThatLeftIsUnauthorized() {
    node.members();

    assertRefused(sync(peer, echo("")), 403, "unauthorized");
    assertThat(node.answered).isEmpty();
  }

  @Test
  void appsProofOpensNoDoorForPeers() {
    TestCaller app = new TestCaller(CallerKind.APP, node);
    node.members(peer.member(), app.member());
    Map<String, String> proof = app.proof(nonce());
    Map<String, String> renamed =
        Map.of(
            "x-kms-signature", proof.get("x-app-signature"),
            "x-kms-nonce", proof.get("x-app-nonce"),
            "x-kms-timestamp", proof.get("x-app-timestamp"));

    assertThat(sync(proof, app.seal(echo(""))).status()).isEqualTo(403);
    assertThat(sync(renamed, app.seal(echo(""))).status()).isEqualTo(403);
    assertThat(node.answered).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"", "hello", "[]", "{\"type\": \"echo\", \"text\": \"hello\"}", "\ufeff{}"})
  void bodyThatIsNoEnvelopeIsRefused(String body) {
    List<String> headers = TestApp.headers(peer.proof(nonce()));

    Answer answer = http.send("POST", "/sync", headers, body.getBytes(StandardCharsets.UTF_8));

    assertRefusedWithNextNonce(answer, 400, "bad_request");
  }

  @ParameterizedTest
  @EnumSource
  void brokenEnvelopeIsRefused(BrokenEnvelope broken) {
    ObjectNode envelope = broken.of(peer.seal(echo("hello")));

    assertRefusedWithNextNonce(sync(peer.proof(nonce()), envelope), 400, "bad_request");
  }

  @Test
  void envelopeOfAnotherCallerIsForbidden() {
    TestCaller other = new TestCaller(CallerKind.PEER, node);
    node.members(peer.member(), other.member());

    assertRefusedWithNextNonce(
        sync(peer.proof(nonce()), other.seal(echo("hello"))), 403, "forbidden");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "00",
        "zz",
        "0000000000000000000000000000000000000000000000000000000000000000"
      })
  void wrongSyncSignatureIsForbidden(String mac) {
    ObjectNode envelope = peer.seal(echo("hello"));
    List<String> headers = TestApp.headers(peer.proof(nonce()));
    headers.add("x-sync-signature: " + mac);

    assertRefusedWithNextNonce(
        http.send("POST", "/sync", headers, bytes(envelope)), 403, "forbidden");
  }

  @Test
  void syncSignatureGivenTwiceIsRefused() {
    ObjectNode envelope = peer.seal(echo("hello"));
    String mac = "x-sync-signature: " + node.secret.keys().syncMac().sign(envelope);
    List<String> headers = TestApp.headers(peer.proof(nonce()));
    headers.add(mac);
    headers.add(mac);

    assertRefusedWithNextNonce(
        http.send("POST", "/sync", headers, bytes(envelope)), 403, "unauthorized");
  }

  @ParameterizedTest
  @ValueSource(strings = {"fault", "known-fault"})
  void faultOfTheNodeTellsNothingButWhereToLook(String type) {
    Answer answer = sync(peer, object().put("type", type));

    assertRefused(answer, 500, "internal_error");
    assertThat(answer.body()).doesNotContain("nobody").contains("X-Request-Id");
  }

  @ParameterizedTest
  @ValueSource(strings = {"with its length", "in chunks", "only announced"})
  void bodyOverTheLimitIsRefused(String sent) {
    List<String> headers = TestApp.headers(peer.proof(nonce()));

    Answer answer =
        switch (sent) {
          case "with its length" -> http.send("POST", "/sync", headers, filled(LIMIT + 1));
          case "in chunks" -> http.sendChunked("POST", "/sync", headers, filled(LIMIT + 1));
          default -> http.sendAnnounced("POST", "/sync", headers, filled(10), Long.MAX_VALUE);
        };

    assertRefusedWithNextNonce(answer, 413, "too_large");
  }

  @Test
  void bodyAtTheLimitIsRead() {
    ObjectNode envelope = peer.seal(echo("hello"));
    byte[] body = bytes(envelope);
    byte[] padded = Arrays.copyOf(body, LIMIT);
    Arrays.fill(padded, body.length, LIMIT, (byte) ' ');
    List<String> headers = syncHeaders(peer.proof(nonce()), envelope);

    assertOk(http.sendChunked("POST", "/sync", headers, padded));
  }

  @Test
  void peerWithManyRequestsUnderWayHasToWaitForThem() throws Exception {
    int share = 16;
    CountDownLatch under = new CountDownLatch(share);
    CountDownLatch end = new CountDownLatch(1);
    node.world.held =
        () -> {
          under.countDown();
          await(end);
        };
    ObjectNode hold = object().put("type", "hold");
    ExecutorService pool = Executors.newFixedThreadPool(share);
    try {
      List<Future<Answer>> waiting = new ArrayList<>();
      for (int i = 0; i < share; i++) {
        Map<String, String> proof = peer.proof(nonce());
        ObjectNode envelope = peer.seal(hold);
        waiting.add(pool.submit(() -> sync(proof, envelope)));
      }
      await(under);

      Answer refused = sync(peer, hold);
      assertRefused(refused, 503, "service_unavailable");
      assertThat(refused.header("X-KMS-Peer-Signature")).isNotBlank();

      end.countDown();
      for (Future<Answer> answer : waiting) {
        assertOk(answer.get(60, TimeUnit.SECONDS));
      }
      assertOk(sync(peer, hold));
    } finally {
      end.countDown();
      pool.shutdownNow();
    }
  }

  private static void await(CountDownLatch latch) {
    try {
      assertThat(latch.await(30, TimeUnit.SECONDS)).isTrue();
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  @Test
  void bodyThatIsCutOffIsNotHandledAndHoldsNothing() {
    byte[] body = bytes(peer.seal(echo("hello")));
    http.sendCutOff("POST", "/sync", TestApp.headers(peer.proof(nonce())), body, body.length + 10);

    Awaitility.await().until(() -> server.budget().taken() == 0);
    assertThat(node.answered).isEmpty();
  }

  private void assertRefusedWithNextNonce(Answer answer, int status, String code) {
    assertRefused(answer, status, code);
    assertThat(node.answered).isEmpty();
    assertThat(node.heart.gate().state()).isInstanceOf(GateState.Serving.class);
    assertThat(node.store.totals().namespaces()).isZero();
    assertThat(answer.header("X-KMS-Peer-Signature")).isNotBlank();
    assertOk(sync(peer.proof(answer.header("X-KMS-Next-Nonce")), peer.seal(echo("next"))));
  }

  private static byte[] filled(int length) {
    return ("{\"a\":\"" + "x".repeat(length - 8) + "\"}").getBytes(StandardCharsets.UTF_8);
  }
}
