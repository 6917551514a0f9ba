package io.novakms.http;

import static io.novakms.testing.TestApp.DATA;
import static io.novakms.testing.TestApp.DERIVE;
import static io.novakms.testing.TestApp.object;
import static io.novakms.testing.TestApp.value;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.auth.ChannelRoute;
import io.novakms.caller.CallException;
import io.novakms.caller.NodeCaller;
import io.novakms.model.AppId;
import io.novakms.model.KmsException;
import io.novakms.peer.PeerHttp.Answer;
import io.novakms.peer.PeerHttp.Head;
import io.novakms.peer.PeerHttp.Request;
import io.novakms.testing.AuditLines;
import io.novakms.testing.TestApp;
import io.novakms.tool.ChannelUse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** What a node does with requests in channels, including those that a front has altered. */
class ChannelRouteTest extends ServedChannel {
  @AutoClose private final AuditLines log = new AuditLines();

  @Test
  void channelReturnsTheKeysAndValuesOfEnvelopes() {
    write("greeting", "hello");

    assertThat(send(caller, "POST", DERIVE, object().put("path", "p")).get("key"))
        .isEqualTo(app.call("POST", DERIVE, object().put("path", "p")).get("key"));
    assertThat(TestApp.text(fetch(caller, DATA + "/greeting"))).isEqualTo("hello");
    send(caller, "PUT", DATA, value("greeting", "again"));
    assertThat(read("greeting")).isEqualTo("again");
    assertThat(fetch(caller, DATA + "?prefix=g").get("keys")).hasToString("[\"greeting\"]");
    assertThat(takeRoutes())
        .containsExactly(
            "GET /nonce",
            "POST /kms/channel",
            "POST /kms/derive",
            "POST /kms/data",
            "PUT /kms/data",
            "POST /kms/data");
  }

  @Test
  void frontSeesNoNameAndNoVersionEvenInErrors() {
    String version = send(caller, "PUT", DATA, value("payroll", "1")).get("version").asString();
    CallException conflict =
        failure(() -> send(caller, "PUT", DATA, value("payroll", "2").put("if_absent", true)));
    CallException missing = failure(() -> fetch(caller, DATA + "?key=payroll-2"));

    assertThat(conflict.sealed().get("version").asString()).isEqualTo(version);
    assertThat(missing.sealed().get("code").asString()).isEqualTo("not_found");
    assertThat(
            Stream.concat(
                requests.stream().map(ServedChannel::target),
                responses.stream().map(one -> new String(one.body(), UTF_8))))
        .noneMatch(text -> text.contains("payroll") || text.contains(version));
  }

  @Test
  void exchangeInAnOpenChannelHasFewerBytesThanInEnvelopes() {
    write("k", "v");
    NodeCaller former = caller(keys, ChannelUse.OFF);
    List<Consumer<NodeCaller>> calls =
        List.of(
            from -> fetch(from, DATA + "/k"),
            from -> send(from, "POST", DERIVE, object().put("path", "p")),
            from -> send(from, "PUT", DATA, value("k2", "v")));

    for (Consumer<NodeCaller> call : calls) {
      assertThat(bytesOfSecondCall(caller, call)).isLessThan(bytesOfSecondCall(former, call));
    }
  }

  private int bytesOfSecondCall(NodeCaller from, Consumer<NodeCaller> call) {
    call.accept(from);
    takeRoutes();
    call.accept(from);
    assertThat(requests).hasSize(1);
    Request request = requests.get(0);
    Answer response = responses.get(0);
    return (target(request) + request.headers() + response.head().headers()).length()
        + request.body().map(body -> body.length + "Content-Length: 100\r\n".length()).orElse(0)
        + response.body().length;
  }

  @ParameterizedTest
  @ValueSource(strings = {"/kms/channel", "/kms/data"})
  void proofIsWorthlessOnTheFormerRoutes(String stolenFrom) {
    write("secret", "value");
    front =
        request ->
            request.url().getPath().equals(stolenFrom)
                ? unsealed(503, "withheld")
                : deliver(request);
    failure(() -> fetch(caller, DATA + "/other"));
    Request stolen = lastRequest();
    String query = stolen.url().getQuery();

    for (String target : List.of(DATA + "/secret", DATA + "?" + query, DATA + "/secret?" + query)) {
      Answer response = deliver(withTarget(stolen, "GET", target));
      assertThat(response.status()).isEqualTo(403);
      assertThat(new String(response.body(), UTF_8)).doesNotContain("sealed");
    }
    assertThat(deliver(stolen).status()).isIn(200, 404);
  }

  @Test
  void channelWorksBehindAFrontThatSortsQueries() {
    front =
        request -> {
          String sorted = target(request).replaceFirst("(digest=.*)&(channel=.*)", "$2&$1");
          return deliver(withTarget(request, request.method(), sorted));
        };

    send(caller, "PUT", DATA, value("k", "v"));

    assertThat(TestApp.text(fetch(caller, DATA + "/k"))).isEqualTo("v");
  }

  @Test
  void readInAnEnvelopeNamesTheFrontThatSortsItsQuery() {
    NodeCaller inEnvelopes = caller(keys, ChannelUse.OFF);
    send(inEnvelopes, "PUT", DATA, value("k", "v"));
    front =
        request -> {
          String sorted = target(request).replaceFirst("(key=\\w+)&(consistent=true)", "$2&$1");
          return deliver(withTarget(request, request.method(), sorted));
        };

    for (String key : List.of("k", "absent")) {
      assertThatThrownBy(() -> fetch(inEnvelopes, DATA + "?key=" + key + "&consistent=true"))
          .hasMessageContaining("no proxy sorts or changes");
    }
  }

  @Test
  void nodeNamesAFrontThatAddsToTheQueriesOfChannels() {
    front =
        request -> {
          String changed = target(request).replace("?digest=", "?added=1&digest=");
          return deliver(withTarget(request, request.method(), changed));
        };

    assertThatThrownBy(() -> send(caller, "PUT", DATA, value("k", "v")))
        .hasMessageContaining("Check that no proxy changes it");
  }

  @Test
  void formerProofNeitherOpensNorUsesAChannel() {
    fetch(caller, DATA);

    for (Request request : requests.subList(1, 3)) {
      String body = new String(request.body().orElseThrow(), UTF_8);
      for (String target : List.of(target(request), request.url().getPath())) {
        assertThat(app.send("POST", target, app.proof(), body).answer().status())
            .isEqualTo(target.equals(DATA) ? 405 : 403);
      }
    }
  }

  @Test
  void replayedRequestIsRefusedWithoutASeal() {
    send(caller, "PUT", DATA, value("k", "old"));
    write("k", "new");

    Answer replay = deliver(lastRequest());

    assertThat(replay.status()).isEqualTo(403);
    assertThat(new String(replay.body(), UTF_8)).doesNotContain("sealed");
    assertThat(read("k")).isEqualTo("new");
  }

  @Test
  void alteredBodyGetsASealedRefusalThatIsNotFinal() {
    fetch(caller, DATA);
    front =
        request ->
            deliver(
                new Request(
                    request.method(),
                    request.url(),
                    request.headers(),
                    request.body().map(body -> (" " + new String(body, UTF_8)).getBytes(UTF_8))));

    CallException refused = failure(() -> send(caller, "PUT", DATA, value("k", "v")));

    assertThat(refused.sealed().path("code").asString()).isEqualTo("unauthorized");
    assertThat(refused).hasMessageContaining("'digest'");
    assertThat(app.read(DATA).get("keys")).isEmpty();
  }

  @Test
  void responseFitsNoOtherRequestAndNoOtherStatus() {
    fetch(caller, DATA);
    Answer earlier = responses.get(2);
    front = request -> isRead(request) ? earlier : deliver(request);
    assertThat(failure(() -> fetch(caller, DATA)).code()).isEqualTo(CallException.NOT_BELIEVED);

    front =
        request -> {
          Answer real = deliver(request);
          return isRead(request)
              ? new Answer(new Head(409, real.head().headers()), real.body())
              : real;
        };
    assertThat(failure(() -> fetch(caller, DATA + "/absent")).code())
        .isEqualTo(CallException.NOT_BELIEVED);
  }

  @Test
  void revocationEndsAnOpenChannel() {
    fetch(caller, DATA);

    node.registry.put(
        keys.wallet(),
        () -> {
          throw new KmsException(KmsException.Kind.FORBIDDEN, "the version is revoked");
        });
    later(Duration.ofSeconds(100));

    assertThat(failure(() -> fetch(caller, DATA))).hasMessageContaining("revoked");
  }

  @Test
  void largestValueFitsAndNoPlaintextThatAnEnvelopeCannotHold() {
    byte[] largest = new byte[node.config.http().largestValueBytes()];
    send(caller, "PUT", DATA, value("k", largest));
    assertThat(fetch(caller, DATA + "/k").get("value")).isEqualTo(value("k", largest).get("value"));

    CallException refused = failure(() -> send(caller, "PUT", DATA, value("k", new byte[800_000])));

    assertThat(refused.status()).isEqualTo(413);
    assertThat(refused.mayHaveActed()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(strings = {"/kms/derive", "/status", "", "/kms/data;x/k", "/kms/data?key=%zz"})
  void readOfAnotherRouteIsRefused(String route) {
    assertThat(failure(() -> send(caller, "POST", DATA, object().put("route", route))).status())
        .isEqualTo(400);
  }

  @Test
  void auditEventsAndMetricsAreThoseOfEnvelopes() {
    write("k", "v");

    fetch(caller, DATA + "/k");
    fetch(caller, DATA);

    assertThat(log.events())
        .extracting(event -> event.get("event").asString() + " " + event.path("key").asString())
        .containsExactly("data.write k", "data.read k", "data.list ");
    String requestCount = "nova_kms_http_request_duration_seconds_count";
    assertThat(metrics().sum(requestCount, "method", "GET", "route", DATA + "/{key}")).isOne();
    assertThat(metrics().sum(requestCount, "method", "GET", "route", DATA)).isOne();
    assertThat(node.metrics.appLoads().totals().get(APP).answered()).isEqualTo(3);
  }

  @Test
  void openingsSpareTheAppsLimitWhoseRefusalIsSealed() {
    restart(Map.of("KMS_APP_RATE_LIMIT_PER_MINUTE", "3"));
    register(APP, keys);

    IntStream.range(0, 3).forEach(process -> fetch(caller(keys, ChannelUse.REQUIRE), DATA));
    CallException refused = failure(() -> fetch(caller(keys, ChannelUse.REQUIRE), DATA));

    assertThat(refused.sealed().path("code").asString()).isEqualTo("rate_limited");
  }

  @Test
  void openingsCountAgainstTheCallersLimit() {
    restart(Map.of("RATE_LIMIT_PER_MINUTE", "2"));
    register(APP, keys);
    fetch(caller(keys, ChannelUse.REQUIRE), DATA);

    assertThat(failure(() -> fetch(caller(keys, ChannelUse.REQUIRE), DATA)).status())
        .isEqualTo(429);
    assertThat(lastRequest().url().getPath()).isEqualTo("/kms/channel");
  }

  @Test
  void callerIsRecognizedBeforeItsBodyArrives() {
    fetch(caller, DATA);
    front = request -> unsealed(503, "withheld");
    failure(() -> send(caller, "PUT", DATA, value("k", "v")));
    Request withheld = lastRequest();
    Optional<ChannelRoute> route = ChannelRoute.parse("PUT", DATA, withheld.url().getQuery());

    assertThat(node.authentication.recognize(withheld.headers()::get, route))
        .contains(keys.wallet());
  }

  @Test
  void nodeRemembersForADayWhichAppsCalledWithoutAChannel() {
    fetch(caller, DATA);
    fetch(caller(register(AppId.of(7)), ChannelUse.OFF), DATA);

    later(Duration.ofHours(24));
    assertThat(node.metrics.envelopeCallers().recent()).containsExactly(AppId.of(7));
    later(Duration.ofHours(2));
    assertThat(node.metrics.envelopeCallers().recent()).isEmpty();
  }

  @Test
  void manyThreadsShareOneChannel() {
    fetch(caller, DATA);

    List<JsonNode> results =
        IntStream.range(0, 40)
            .parallel()
            .mapToObj(i -> send(caller, "POST", DERIVE, object().put("path", "p" + i)).get("key"))
            .toList();

    assertThat(results).doesNotHaveDuplicates();
    assertThat(takeRoutes()).containsOnlyOnce("POST /kms/channel");
  }
}
