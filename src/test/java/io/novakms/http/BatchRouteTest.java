package io.novakms.http;

import static io.novakms.http.ErrorShape.assertOk;
import static io.novakms.http.ErrorShape.assertRefused;
import static io.novakms.store.TestStores.recordsOf;
import static io.novakms.testing.TestApp.DATA;
import static io.novakms.testing.TestApp.object;
import static io.novakms.testing.TestApp.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.crypto.StrictJson;
import io.novakms.model.AppId;
import io.novakms.quorum.Members;
import io.novakms.testing.AuditLines;
import io.novakms.testing.TestApp;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** {@code POST /kms/batch} at one node. */
class BatchRouteTest extends ServedApp {
  private static final String BATCH = "/kms/batch";

  private final AuditLines audit = new AuditLines();

  BatchRouteTest() {
    super(Map.of("KMS_REQUEST_MEMORY_BYTES", Integer.toString(16 << 20)));
  }

  @AfterEach
  void stopCollecting() {
    audit.close();
  }

  @Test
  void eachResultIsTheResponseOfTheSingleRequest() {
    write("read", "value");
    write("deleted", "value");
    ObjectNode derive = object().put("path", "p").put("length", 16);
    ObjectNode key = object().put("key", "wallet");
    ObjectNode sign = key.deepCopy().put("message", "hello");

    List<JsonNode> results =
        batch(
            List.of(
                op("derive", derive),
                op("public_key", key),
                op("sign", sign),
                op("get", "read"),
                op("get", "read").put("consistent", true),
                op("put", value("written", "new")),
                op("delete", "deleted")));

    assertThat(results.subList(0, 5))
        .containsExactly(
            ok(app.call("POST", TestApp.DERIVE, derive)),
            ok(app.call("POST", TestApp.PUBLIC_KEY, key)),
            ok(app.call("POST", TestApp.SIGN, sign)),
            ok(app.read(DATA + "/read")),
            ok(app.read(DATA + "/read?consistent=true")));
    assertThat(results.get(5).path("version"))
        .isEqualTo(app.read(DATA + "/written").path("version"));
    assertThat(read("written")).isEqualTo("new");
    assertThat(results.get(6).path("deleted").booleanValue(false)).isTrue();
    assertRefused(app.get(DATA + "/deleted"), 404, "not_found");
  }

  @Test
  void operationsFailIndependentlyAndAreAuditedAndCountedEachAsWhatItWas() {
    String version = write("taken", "first").path("version").asString();
    int before = audit.lines().size();

    List<JsonNode> results =
        batch(
            List.of(
                op("get", "missing"),
                op("put", value("taken", "second").put("if_absent", true)),
                op("put", object().put("key", "no value")),
                op("delete", "never written"),
                op("sign", object().put("key", "k").put("message", "m")),
                op("put", value("fine", "v"))));

    assertThat(statuses(results)).containsExactly(404, 409, 400, 404, 200, 200);
    assertThat(results.get(1).path("version").asString()).isEqualTo(version);
    List<ObjectNode> events = audit.events().subList(before, audit.lines().size());
    assertThat(events)
        .map(
            event ->
                String.join(
                    " ",
                    event.path("event").asString(),
                    event.path("key").asString(),
                    event.path("detail").asString(event.path("outcome").asString())))
        .containsExactly(
            "data.read missing not_found",
            "data.write taken conflict",
            "data.write no value bad_request",
            "data.delete never written not_found",
            "sign.message k ok",
            "data.write fine ok");
    assertThat(events).map(event -> event.path("app_id").asInt()).containsOnly(49);
    assertThat(events.stream().map(event -> event.path("request")).distinct()).hasSize(1);
    assertThat(read("taken")).isEqualTo("first");
    String total = "nova_kms_batch_operations_total";
    assertThat(metrics().value(total, "op", "put", "result", "refused")).isEqualTo(2);
    assertThat(metrics().value(total, "op", "put", "result", "ok")).isEqualTo(1);
    assertThat(get("/console/state").path("batches").toString())
        .isEqualTo("{\"requests\":1,\"operations\":6,\"list_pages\":0}");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "3",
        "{\"op\":\"list\"}",
        "{\"key\":\"other\"}",
        "{\"op\":\"get\",\"key\":\"k\"}",
        "{\"op\":\"delete\",\"key\":\"k\"}",
        "{\"op\":\"put\",\"key\":\"k\",\"value\":\"\"}"
      })
  void malformedEntryOrRepeatedKeyRefusesTheWholeBatch(String second) {
    ObjectNode body = body(List.of(op("put", value("k", "v")), StrictJson.value(second)));

    assertRefused(app.send("POST", BATCH, body), 400, "bad_request", "operations[1]");
    assertThat(recordsOf(node.store).keys(APP)).isEmpty();
    assertThat(audit.events())
        .map(event -> event.path("event").asString() + " " + event.path("outcome").asString())
        .containsExactly("batch refused");
  }

  @Test
  void batchHasOneToAHundredOperations() {
    assertSignedRefusal(app.send("POST", BATCH, object()), 400, "bad_request", "1 to 100");
    assertSignedRefusal(app.send("POST", BATCH, body(puts(0))), 400, "bad_request", "1 to 100");
    assertSignedRefusal(app.send("POST", BATCH, body(puts(101))), 400, "bad_request", "1 to 100");

    assertThat(statuses(batch(puts(100)))).hasSize(100).containsOnly(200);
  }

  @Test
  void signingKeyAndStoredKeyMayHaveTheSameName() {
    List<JsonNode> results = batch(List.of(op("put", value("k", "v")), op("public_key", "k")));

    assertThat(statuses(results)).containsOnly(200);
  }

  @Test
  void operationCannotNameAnotherApp() {
    write("k", "secret");
    TestApp other = new TestApp(node, http, AppId.of(50));

    JsonNode response = other.call("POST", BATCH, body(List.of(op("get", "k").put("app_id", 49))));

    assertThat(response.at("/results/0/status").intValue()).isEqualTo(404);
  }

  @Test
  void readsBeyondTheSizeLimitAreRefusedButWritesAreAlwaysReported() {
    // Each value alone is over the limit of 256 KiB.
    write("a", "a".repeat(300_000));
    write("b", "b".repeat(300_000));

    List<JsonNode> results =
        batch(List.of(op("get", "a"), op("get", "b"), op("put", value("c", "v"))));

    assertThat(statuses(results)).containsExactly(200, 413, 200);
    assertThat(audit.events().get(3).path("detail").asString()).isEqualTo("too_large");
    assertThat(TestApp.text(batch(List.of(op("get", "b"))).get(0))).isEqualTo("b".repeat(300_000));
  }

  @Test
  void batchCountsAsOneRequestForEveryTenOperationsOrPartOfThem() {
    restart(Map.of("RATE_LIMIT_PER_MINUTE", "13"));

    batch(puts(100));
    batch(many(11, i -> op("get", "k" + i)));
    assertRefused(
        app.send("POST", BATCH, body(many(11, i -> op("delete", "k" + i)))), 429, "rate_limited");

    assertThat(recordsOf(node.store).keys(APP)).hasSize(100);
    assertRefused(app.get(DATA), 429, "rate_limited");
  }

  @Test
  void hundredDerivationsCountAsThreeRequests() {
    restart(Map.of("RATE_LIMIT_PER_MINUTE", "4"));

    batch(many(100, i -> op("derive", object().put("path", "row/" + i))));

    assertOk(app.get(DATA));
    assertRefused(app.get(DATA), 429, "rate_limited");
  }

  @Test
  void costlySignaturesCountByTheirCpuTimeAloneAndInBatches() {
    restart(Map.of("RATE_LIMIT_PER_MINUTE", "32"));

    batch(many(10, i -> mlDsaSignature()));
    assertOk(app.send("POST", "/kms/sign", mlDsaSignature()));

    assertOk(app.get(DATA));
    assertRefused(app.get(DATA), 429, "rate_limited");
  }

  @Test
  void batchThatCountsMoreThanTheLimitPassesOnceTheBucketIsFull() {
    restart(Map.of("RATE_LIMIT_PER_MINUTE", "20"));
    List<JsonNode> signatures = many(10, i -> mlDsaSignature());
    assertOk(app.get(DATA));
    assertRefused(app.send("POST", BATCH, body(signatures)), 429, "rate_limited");

    time.advance(Duration.ofSeconds(7));

    assertThat(batch(signatures))
        .hasSize(10)
        .allMatch(result -> result.path("status").asInt() == 200);
    assertRefused(app.get(DATA), 429, "rate_limited");
  }

  private static ObjectNode mlDsaSignature() {
    return op("sign", "k").put("algorithm", "ml-dsa-87").put("message", "m");
  }

  @Test
  void withoutAMajorityNothingIsAbsentAndNoWriteIsAcknowledged() {
    restart(Map.of("KMS_WRITE_TIMEOUT_MS", "100", "KMS_WRITE_CONCERN", "majority"));
    node.catchUp.know(new Members(Set.of(joinPeer().wallet()), Set.of()));
    node.push.push(node.secret, node.peers.current());

    List<JsonNode> results =
        batch(
            List.of(
                op("get", "a"),
                op("delete", "b"),
                op("put", value("c", "v")),
                op("derive", object().put("path", "p"))));

    assertThat(results)
        .map(result -> result.path("code").asString())
        .containsExactly("undecided", "undecided", "not_replicated", "");
    assertThat(metrics().value("nova_kms_app_requests_failed_total", "status", "503")).isEqualTo(1);
  }

  private static List<JsonNode> puts(int count) {
    return many(count, i -> op("put", value("k" + i, "v")));
  }

  private static List<JsonNode> many(int count, IntFunction<JsonNode> operation) {
    return IntStream.range(0, count).mapToObj(operation).toList();
  }

  private static ObjectNode op(String name, String key) {
    return op(name, object().put("key", key));
  }

  private static ObjectNode op(String name, ObjectNode fields) {
    return fields.deepCopy().put("op", name);
  }

  private static JsonNode ok(JsonNode single) {
    return ((ObjectNode) single).put("status", 200);
  }

  private static ObjectNode body(List<JsonNode> operations) {
    ObjectNode body = object();
    body.putArray("operations").addAll(operations);
    return body;
  }

  private List<JsonNode> batch(List<JsonNode> operations) {
    return app.call("POST", BATCH, body(operations)).path("results").valueStream().toList();
  }

  private static List<Integer> statuses(List<JsonNode> results) {
    return results.stream().map(result -> result.path("status").intValue()).toList();
  }
}
