package io.novakms.http;

import static io.novakms.http.ErrorShape.assertOk;
import static io.novakms.store.TestStores.recordsOf;
import static io.novakms.testing.TestApp.DATA;
import static io.novakms.testing.TestApp.SIGN;
import static io.novakms.testing.TestApp.object;
import static io.novakms.testing.TestApp.value;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.audit.AuditLog;
import io.novakms.health.AuditCheck;
import io.novakms.testing.AuditLines;
import io.novakms.testing.TestApp;
import io.novakms.testing.TestApp.Exchange;
import io.novakms.testing.TestNode;
import io.novakms.testing.TestSettings;
import io.novakms.wiring.server.BoundedLogOutput;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.logging.ErrorManager;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.awaitility.Awaitility;
import org.eclipse.microprofile.health.HealthCheckResponse;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** What apps and operators see while the audit log cannot be written. */
class AuditRequiredTest extends ServedApp {
  private static final JsonNode MESSAGE = object().put("key", "k").put("message", "m");

  private final AuditLines audit = new AuditLines();
  private final FailingHandler sink = new FailingHandler();

  @AfterEach
  void restoreLogging() {
    Logger.getLogger(AuditLog.LOGGER).removeHandler(sink);
    audit.close();
  }

  @Test
  void byDefaultRequestsAreServedAndTheLossIsShown() {
    start(false);
    sink.fails = true;

    assertOk(app.send("POST", SIGN, MESSAGE));

    assertThat(get("/status").at("/log/audit").toString())
        .startsWith("{\"failing\":true,\"lost_lines\":1,\"refuses_apps\":false");
    assertThat(severities()).containsExactly("warning");
    assertThat(readiness()).isEqualTo(HealthCheckResponse.Status.UP);
    assertThat(metrics().value("nova_kms_log_lines_lost_total", "log", "audit")).isEqualTo(1);
    assertThat(metrics().value("nova_kms_log_failing", "log", "audit")).isEqualTo(1);
  }

  @Test
  void noSignatureLeavesWithoutItsEventAndNothingMoreIsExecutedUntilTheLogWorks() {
    start(true);
    assertOk(app.send("POST", SIGN, MESSAGE));
    assertThat(audit.lines()).hasSize(1);
    sink.fails = true;

    assertUnavailable(app.send("POST", SIGN, MESSAGE), "withheld");
    assertUnavailable(put(value("k", "v")), "not executed");
    assertThat(recordsOf(node.store).keys(APP)).isEmpty();

    sink.fails = false;
    // The event of this refusal is the first line that can be written again.
    assertUnavailable(app.get(DATA), "not executed");
    assertOk(app.send("POST", SIGN, MESSAGE));
  }

  @Test
  void nodeThatRefusesAppsIsNotReadyAndRecoversWithoutARequest() {
    start(true);
    sink.fails = true;
    app.send("POST", SIGN, MESSAGE);

    assertThat(readiness()).isEqualTo(HealthCheckResponse.Status.DOWN);
    assertThat(http.send("GET", "/health").status()).isEqualTo(503);
    assertThat(get("/status").at("/log/audit/refuses_apps").asBoolean()).isTrue();
    assertThat(severities()).containsExactly("critical");

    sink.fails = false;
    node.audit.maintain();

    Awaitility.await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> readiness() == HealthCheckResponse.Status.UP);
    assertThat(severities()).isEmpty();
    assertOk(app.send("POST", SIGN, MESSAGE));
  }

  @Test
  void resultsOfABatchAreWithheldToo() {
    start(true);
    sink.fails = true;
    String batch = "{\"operations\": [{\"op\": \"derive\", \"path\": \"p\"}]}";

    assertUnavailable(app.send("POST", "/kms/batch", batch), "withheld");
  }

  @Test
  void auditLogThatIsTurnedOffCountsAsFailing() {
    start(true);
    audit.level(Level.OFF);

    assertUnavailable(app.send("POST", SIGN, MESSAGE), "not executed");
  }

  private HealthCheckResponse.Status readiness() {
    return new AuditCheck(node.observer).call().getStatus();
  }

  private List<String> severities() {
    return get("/status")
        .at("/node/findings")
        .valueStream()
        .filter(finding -> finding.path("code").asString().equals("audit_not_written"))
        .map(finding -> finding.path("severity").asString())
        .toList();
  }

  private void start(boolean isRequired) {
    Logger.getLogger(AuditLog.LOGGER).addHandler(sink);
    serve(
        TestNode.auditingThrough(
            new BoundedLogOutput("test", Duration.ofMinutes(1)),
            TestSettings.with(Map.of("KMS_AUDIT_REQUIRED", Boolean.toString(isRequired))),
            time));
    node.heart.open();
    app = new TestApp(node, http, APP);
  }

  private static void assertUnavailable(Exchange exchange, String word) {
    ErrorShape.assertRefused(exchange, 503, "service_unavailable", "audit", word);
    assertThat(exchange.answer().body()).contains("\"sealed\"");
  }

  private static final class FailingHandler extends Handler {
    private volatile boolean fails;

    @Override
    public void publish(LogRecord line) {
      if (fails) {
        reportError("the disk is full", null, ErrorManager.WRITE_FAILURE);
      }
    }

    @Override
    public void flush() {}

    @Override
    public void close() {}
  }
}
