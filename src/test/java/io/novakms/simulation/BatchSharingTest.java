package io.novakms.simulation;

import static io.novakms.testing.TestApp.object;
import static io.novakms.testing.TestApp.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.metrics.ScrapeFormat;
import io.novakms.testing.Exposition;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** What the operations of a batch share, in a cluster of three whole nodes with journals. */
@Tag("ci")
class BatchSharingTest {
  private static final int OPERATIONS = 100;

  private final QuietNodes nodes =
      new QuietNodes(
              3,
              3,
              Map.of(
                  "KMS_DATA_DIR",
                  "/data",
                  "SYNC_INTERVAL_SECONDS",
                  "3600",
                  "CHAIN_TIMEOUT_SECONDS",
                  "5",
                  "MAX_APP_STORAGE_BYTES",
                  "1048576"))
          .serving();
  private final AppClient app = nodes.app();
  private final Machine asked = nodes.machines().get(0);
  private final Machine other = nodes.machines().get(1);

  BatchSharingTest() {
    // The nodes first learn which extensions the others support.
    nodes.pass(Duration.ofMinutes(1));
    // A first call waits for the registry, which would shift a batch's time of arrival.
    nodes.within(app.process(), () -> app.get(asked, "/kms/data"));
  }

  @AfterEach
  void stop() {
    nodes.close();
  }

  @Test
  void writesShareOneJournalSyncAndOnePush() {
    double syncs = metrics(asked).value("nova_kms_journal_syncs");
    double pushes = requestsAtOther("delta");

    List<JsonNode> results = batch(i -> value("k" + i, "v").put("op", "put"));

    assertThat(results)
        .hasSize(OPERATIONS)
        .allMatch(result -> result.path("replicas").asInt() >= 2);
    assertThat(metrics(asked).value("nova_kms_journal_syncs")).isEqualTo(syncs + 1);
    assertThat(requestsAtOther("delta")).isEqualTo(pushes + 1);
  }

  @Test
  void missesOfReadsAndDeletionsShareOneLookup() {
    double lookups = requestsAtOther("lookup");

    List<JsonNode> results =
        batch(i -> object().put("key", "k" + i).put("op", i % 2 == 0 ? "get" : "delete"));

    assertThat(results).map(result -> result.path("status").asInt()).containsOnly(404);
    assertThat(requestsAtOther("lookup")).isEqualTo(lookups + 1);
  }

  @Test
  void conditionalWritesAllSucceedWhileTheMembersAnswer() {
    List<JsonNode> results =
        batch(i -> value("k" + i, "v").put("op", "put").put("if_absent", true));

    assertThat(results).map(result -> result.path("status").asInt()).containsOnly(200);
  }

  @ParameterizedTest
  @CsvSource({"-3000, false", "3000, false", "0, true"})
  void lateEarlyAndRetriedWritesShareTwoRoundsThreeSyncsAndOnePush(long offMs, boolean isRetry) {
    double syncs = metrics(asked).value("nova_kms_journal_syncs");
    double pushes = requestsAtOther("delta");

    List<JsonNode> results = batch(puts("v", nowMs() + offMs, isRetry));

    assertThat(results)
        .hasSize(OPERATIONS)
        .allMatch(result -> result.path("replicas").asInt() >= 2);
    assertThat(claimMessages()).isEqualTo(2);
    assertThat(metrics(asked).value("nova_kms_journal_syncs")).isEqualTo(syncs + 3);
    assertThat(requestsAtOther("delta")).isEqualTo(pushes + 1);
  }

  @Test
  void lateFirstAttemptsDoNotUndoWhatFollowedTheirRetries() {
    long sentAtMs = nowMs();
    List<JsonNode> retried = batch(puts("old", sentAtMs, true));
    List<JsonNode> newer = batch(i -> value("k" + i, "new").put("op", "put"));
    nodes.pass(Duration.ofSeconds(3));

    List<JsonNode> delayed = batch(puts("old", sentAtMs, false));

    assertThat(versions(delayed)).isEqualTo(versions(retried));
    assertThat(versions(batch(i -> object().put("key", "k" + i).put("op", "get"))))
        .isEqualTo(versions(newer));
  }

  @Test
  void plainWritesThatMeetPromisesShareTheirClaims() {
    // A retried deletion of an absent key leaves a promise for the future, and no record.
    IntFunction<ObjectNode> retries = puts("", nowMs() + 3_000, true);
    batch(i -> retries.apply(i).put("op", "delete").without("value"));
    double before = claimMessages();

    List<JsonNode> results = batch(i -> value("k" + i, "v").put("op", "put"));

    assertThat(results).map(result -> result.path("status").asInt()).containsOnly(200);
    assertThat(claimMessages()).isEqualTo(before + 2);
  }

  @Test
  void eachClaimHasItsOwnOutcomeAlsoIfTheResponsesNeedSeveralMessages() {
    for (int remainder = 0; remainder < 2; remainder++) {
      int written = remainder;
      batch(
          i ->
              value("k" + i, i % 3 == written ? "v".repeat(12_000) : "")
                  .put("op", i % 3 == written ? "put" : "get"));
    }

    List<JsonNode> results =
        batch(i -> value("k" + i, "v").put("op", "put").put("if_absent", true));

    assertThat(results)
        .map(result -> result.path("status").asInt())
        .isEqualTo(IntStream.range(0, OPERATIONS).mapToObj(i -> i % 3 == 2 ? 200 : 409).toList());
    assertThat(claimMessages()).isBetween(3.0, 5.0);
  }

  @Test
  void claimsOfOneBatchStayWithinTheQuotaTogether() {
    String text = "v".repeat(6_700);
    batch(i -> value("first" + i, text).put("op", "put"));

    List<JsonNode> results =
        batch(i -> value("k" + i, text).put("op", "put").put("if_absent", true));

    assertThat(results.subList(0, 45)).allMatch(result -> result.path("status").asInt() == 200);
    assertThat(results.subList(55, OPERATIONS))
        .allMatch(result -> result.path("status").asInt() == 507);
  }

  /** The client gives up after ten seconds. A time-out for each operation would take minutes. */
  @Test
  void withoutAMajorityTheBatchEndsAfterAFewTimeOuts() {
    nodes.machines().subList(1, 3).forEach(machine -> machine.process().kill());

    List<JsonNode> results =
        batch(
            i ->
                value("k" + i, "v")
                    .put("op", i % 3 == 0 ? "get" : "put")
                    .put("if_absent", i % 3 == 1));

    assertThat(results.subList(0, 3))
        .map(result -> result.path("code").asString())
        .containsExactly("undecided", "service_unavailable", "not_replicated");
    assertThat(results).map(result -> result.path("status").asInt()).containsOnly(503);
  }

  private static IntFunction<ObjectNode> puts(String text, long sentAtMs, boolean isRetry) {
    return i -> {
      ObjectNode put = value("k" + i, text).put("op", "put");
      put.putObject("once")
          .put("id", "call " + i)
          .put("sent_at_ms", sentAtMs)
          .put("retry", isRetry);
      return put;
    };
  }

  private static List<String> versions(List<JsonNode> results) {
    return results.stream().map(result -> result.required("version").stringValue()).toList();
  }

  private long nowMs() {
    return asked.clock().millis();
  }

  private double claimMessages() {
    return requestsAtOther("claim") + requestsAtOther("accept") + requestsAtOther("claim_batch");
  }

  private List<JsonNode> batch(IntFunction<ObjectNode> operation) {
    ObjectNode body = object();
    ArrayNode operations = body.putArray("operations");
    for (int i = 0; i < OPERATIONS; i++) {
      operations.add(operation.apply(i));
    }
    AppClient.Reply reply =
        nodes.within(app.process(), () -> app.call(asked, "POST", "/kms/batch", body));
    assertThat(reply.status()).as(reply.message()).isEqualTo(200);
    return reply.body().path("results").valueStream().toList();
  }

  private double requestsAtOther(String type) {
    return metrics(other).sum("nova_kms_sync_requests_total", "type", type);
  }

  private static Exposition metrics(Machine machine) {
    byte[] text = machine.node().metrics().scrape(ScrapeFormat.TEXT);
    return Exposition.text(new String(text, StandardCharsets.UTF_8));
  }
}
