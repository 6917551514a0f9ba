package io.novakms.http.guard;

import static io.novakms.http.ErrorShape.assertOk;
import static io.novakms.testing.GuardedNode.assertStatus;
import static io.novakms.testing.TestApp.object;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.audit.SignatureFacts;
import io.novakms.auth.CallerKind;
import io.novakms.crypto.StrictJson;
import io.novakms.http.exchange.MemoryBudget;
import io.novakms.model.KmsException;
import io.novakms.model.KmsException.Kind;
import io.novakms.node.Gate;
import io.novakms.testing.AuditLines;
import io.novakms.testing.GuardedNode;
import io.novakms.testing.RawHttp.Answer;
import io.novakms.testing.TestCaller;
import jakarta.ws.rs.NotSupportedException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;
import java.util.logging.Level;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.node.ObjectNode;

/** The limits and audit rules that apply to a valid request of an app or a peer. */
class RequestSafeguardsTest {
  private static final SignatureFacts SIGNATURE =
      new SignatureFacts(Optional.of("ab"), Optional.empty(), Optional.empty(), Optional.empty());

  @AutoClose private final AuditLines audit = new AuditLines();
  private final GuardedNode guarded = new GuardedNode(Map.of("KMS_AUDIT_REQUIRED", "true"));
  private final TestCaller app = guarded.newInstance();

  static Stream<Named<ObjLongConsumer<AppRequest>>> reservations() {
    return Stream.of(
        Named.of("texts", AppRequest::reserveTexts),
        Named.of("copies", AppRequest::reserveCopies),
        Named.of("answer", AppRequest::reserveAnswer));
  }

  @ParameterizedTest
  @MethodSource("reservations")
  void handlerCannotReserveMoreMemoryThanIsFree(ObjLongConsumer<AppRequest> reserve) {
    guarded.leaveMemory(100_000);

    assertOk(send(request -> reserve.accept(request, 1_000)));
    assertStatus(send(request -> reserve.accept(request, 50_000)), 503, "no memory");
  }

  @Test
  void onlyAResponseToAPeerIsRefusedForMemoryAfterItsHandlerHasRun() {
    TestCaller peer = guarded.newPeer();
    String text = "x".repeat(50_000);
    assertOk(guarded.asPeer(peer, request -> object().put("text", text)));

    guarded.leaveMemory(50_000);

    assertStatus(guarded.asPeer(peer, request -> object().put("text", text)), 503, "no memory");
    assertOk(guarded.asApp(app, object(), request -> object().put("text", text)));
  }

  @Test
  void appHasAtMost32RequestsInProgress() {
    IntStream.range(0, 31).forEach(i -> guarded.memory.begin(false).ofApp(GuardedNode.APP));

    assertOk(send(request -> assertStatus(guarded.asApp(app), 429, "in progress")));
  }

  @Test
  void peerHasAtMost16RequestsInProgress() {
    TestCaller peer = guarded.newPeer();
    IntStream.range(0, 15).forEach(i -> holdRequestOf(peer));
    assertOk(guarded.asPeer(peer, request -> object()));

    holdRequestOf(peer);

    assertStatus(guarded.asPeer(peer, request -> object()), 503, "in progress");
  }

  @ParameterizedTest
  @CsvSource({"'', 200", "r=1, 403"})
  void envelopeMustBeBoundToTheQueryOfItsRequest(String query, int status) {
    ObjectNode body = object();
    body.putObject("bound").put("query", query);

    assertThat(guarded.asApp(app, body, request -> object()).status()).isEqualTo(status);
  }

  @Test
  void responsesAndRefusalsAreBoundForAnAppButNotForALegacyPeer() {
    TestCaller peer = guarded.newPeer();
    Answer refusal =
        send(
            request -> {
              throw new KmsException(Kind.NOT_FOUND, "no such value");
            });
    String sealed = StrictJson.object(refusal.body()).path("sealed").toString();

    assertThat(app.open(sealed).at("/bound/status").asInt()).isEqualTo(404);
    assertThat(app.open(guarded.asApp(app).body()).at("/bound/status").asInt()).isEqualTo(200);
    assertThat(peer.open(guarded.asPeer(peer, request -> object()).body())).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"1024, 200", "1025, 403"})
  void headerHasAtMost1024Characters(int length, int status) {
    guarded.headers.put("x-extra", "x".repeat(length));

    assertThat(send(request -> request.header("x-extra")).status()).isEqualTo(status);
  }

  @Test
  void contentTypeMattersOnlyForARouteWithABody() {
    guarded.headers.put("content-type", "text/plain");

    assertThatThrownBy(() -> guarded.asApp(app)).isInstanceOf(NotSupportedException.class);
    assertOk(guarded.asAppWithoutBody(app));
  }

  @Test
  void drainWaitsForTheRequestAndNoLonger() {
    Gate gate = guarded.node.heart.gate();

    assertOk(send(request -> assertThat(gate.quiet()).isNotDone()));

    assertThat(gate.quiet()).isDone();
  }

  @Test
  void failingAuditLogStopsAppsAndAuditedRequestsOfPeersButNotReplication() {
    TestCaller peer = guarded.newPeer();
    audit.level(Level.OFF);

    assertStatus(guarded.asApp(app), 503, "not executed");
    assertStatus(guarded.asPeer(peer, request -> object()), 503, "withheld");
    assertOk(
        guarded.asPeer(
            peer,
            request -> {
              request.audit().onlyFailures();
              return object();
            }));
  }

  @Test
  void lostResponseOfABatchChangesOnlyTheEventsOfItsSuccessfulOperations() {
    guarded.node.tee.failsToEncrypt = true;

    send(
        batch -> {
          batch.operation(object(), "done", bytes -> {}).audit().handled();
          batch.operation(object(), "refused", bytes -> {}).audit().cameToNothing("conflict");
        });

    assertThat(audit.events())
        .map(event -> event.path("detail").asString())
        .containsExactly("answer_not_sent", "conflict", "answer_not_sent");
  }

  @Test
  void eventDescribesASignatureOnlyIfItWasReleased() {
    send(request -> request.audit().signed(() -> SIGNATURE));
    send(
        request -> {
          request.audit().signed(() -> SIGNATURE);
          throw new KmsException(Kind.FORBIDDEN, "the budget is used up");
        });

    assertThat(audit.events()).map(event -> event.has("digest")).containsExactly(true, false);
  }

  @Test
  void eachRequestIsOneEventWithAllThatIsKnownAboutItsCaller() {
    TestCaller unregistered = guarded.newCaller(CallerKind.APP);

    guarded.asApp(app);
    guarded.asApp(unregistered);

    assertThat(audit.events())
        .map(
            event ->
                Stream.of("outcome", "app_id", "wallet", "address")
                    .map(name -> event.path(name).asString())
                    .toList())
        .containsExactly(
            List.of("ok", "49", app.wallet().address(), GuardedNode.ADDRESS),
            List.of("refused", "", unregistered.wallet().address(), GuardedNode.ADDRESS));
  }

  @Test
  void auditLogThatIsNotRequiredStopsNoRequest() {
    GuardedNode other = new GuardedNode(Map.of());
    audit.level(Level.OFF);

    assertOk(other.asApp(other.newInstance()));
  }

  @Test
  void faultsAreAuditedAsFailures() {
    send(
        request -> {
          throw new KmsException(Kind.INTERNAL, "a fault of the handler");
        });
    assertThatThrownBy(
            () ->
                send(
                    request -> {
                      throw new StackOverflowError();
                    }))
        .isInstanceOf(StackOverflowError.class);

    assertThat(audit.events())
        .map(event -> event.path("outcome").asString())
        .containsExactly("failed", "failed");
  }

  private void holdRequestOf(TestCaller peer) {
    MemoryBudget.Reservation request = guarded.memory.begin(true);
    request.ofClient(guarded.client().site());
    request.ofMember(peer.wallet());
  }

  private Answer send(Consumer<AppRequest> work) {
    return guarded.asApp(
        app,
        object(),
        request -> {
          work.accept(request);
          return object();
        });
  }
}
