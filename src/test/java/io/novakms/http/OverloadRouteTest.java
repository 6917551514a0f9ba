package io.novakms.http;

import static io.novakms.http.ErrorShape.assertOk;
import static io.novakms.http.ErrorShape.assertRefused;
import static io.novakms.testing.TestApp.DATA;
import static io.novakms.testing.TestApp.object;
import static io.novakms.testing.TestApp.value;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.novakms.crypto.StrictJson;
import io.novakms.http.exchange.MemoryBudget;
import io.novakms.model.AddressBlock;
import io.novakms.testing.TestApp.Exchange;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.node.ObjectNode;

/** The responses to an app that has more in progress than a node accepts. */
class OverloadRouteTest extends ServedApp {
  @ParameterizedTest
  @ValueSource(strings = {"put", "delete"})
  void batchWithoutRoomIsRefusedUnexecutedAndSucceedsLater(String operation) {
    write("key", "old");
    ObjectNode fields = operation.equals("put") ? value("key", "new") : object().put("key", "key");

    assertOverloaded(duringFullBatches(() -> batch(operation, fields)));

    assertThat(read("key")).isEqualTo("old");
    assertOk(batch(operation, fields));
  }

  @Test
  @Tag("ci")
  void repeatedRefusalsAskForALongerPause() {
    Stream<String> pauses =
        Stream.generate(() -> duringFullBatches(() -> batch("put", value("key", "value"))))
            .map(refused -> refused.answer().header("Retry-After"));

    assertThat(pauses.limit(6)).startsWith("1").endsWith("2");
  }

  @Test
  void readsAndSingleWritesDoNotWaitForBatches() {
    assertOk(duringFullBatches(() -> put(value("key", "value"))));
    assertOk(duringFullBatches(() -> batch("get", object().put("key", "key"))));
  }

  @Test
  void refusalOfTheThirtyThirdRequestOnAServerThreadIsDelayed() {
    List<MemoryBudget.Reservation> others =
        Stream.generate(OverloadRouteTest::requestInProgress).limit(32).toList();
    long start = System.nanoTime();

    assertOverloaded(derive());

    assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThan(Duration.ofMillis(450));
    assertOk(app.get(DATA));
    others.forEach(MemoryBudget.Reservation::close);
    assertOk(derive());
    await().atMost(Duration.ofSeconds(60)).until(() -> server.budget().taken() == 0);
  }

  private Exchange derive() {
    return app.send("POST", "/kms/derive", object().put("path", "a"));
  }

  private static MemoryBudget.Reservation requestInProgress() {
    MemoryBudget.Reservation request = server.budget().begin(false);
    request.ofClient(AddressBlock.parse("192.0.2.2"));
    request.ofApp(APP);
    return request;
  }

  private Exchange duringFullBatches(Supplier<Exchange> request) {
    return node.writes.batches().run(APP, 500, request).orElseThrow();
  }

  private Exchange batch(String operation, ObjectNode fields) {
    ObjectNode body = object();
    body.putArray("operations").add(fields.put("op", operation));
    return app.send("POST", "/kms/batch", body);
  }

  private static void assertOverloaded(Exchange refused) {
    assertRefused(refused, 429, "rate_limited", "in progress");
    assertThat(refused.answer().header("Retry-After")).isEqualTo("1");
    assertThat(StrictJson.object(refused.answer().body()).has("sealed")).isTrue();
  }
}
