package io.novakms.http.guard;

import static io.novakms.http.ErrorShape.assertOk;
import static io.novakms.testing.GuardedNode.assertStatus;
import static io.novakms.testing.TestApp.object;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.auth.CallerKind;
import io.novakms.diagnostics.LogOutput;
import io.novakms.node.Gate;
import io.novakms.testing.AuditLines;
import io.novakms.testing.GuardedNode;
import io.novakms.testing.RawHttp.Answer;
import io.novakms.testing.TestCaller;
import jakarta.ws.rs.NotSupportedException;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.node.ObjectNode;

/** The limits and audit rules that apply to a correctly signed request of an app's admin. */
class PersonSafeguardsTest {
  @AutoClose private final AuditLines audit = new AuditLines();
  private final UnreliableOutput output = new UnreliableOutput();
  private GuardedNode guarded;
  private TestCaller admin;

  @Test
  void addressHasARateLimit() {
    start(Map.of("RATE_LIMIT_PER_MINUTE", "1"));

    assertOk(send());
    assertStatus(send(), 429, "from this address");
  }

  @Test
  void walletHasARateLimit() {
    start(Map.of());

    assertOk(send(request -> request.countAs(6_000)));
    assertStatus(send(), 429, "from this wallet");
  }

  @Test
  void knownAdminAtASharedAddressDoesNotShareTheLimitOfUnknownWallets() {
    start(Map.of("RATE_LIMIT_PER_MINUTE", "1", "KMS_TRUSTED_PROXIES", GuardedNode.ADDRESS));
    assertOk(send());
    TestCaller newcomer = guarded.newCaller(CallerKind.PERSON);

    assertStatus(
        guarded.asAdmin(newcomer, object(), request -> object()), 429, "does not know yet");
    assertOk(send());
  }

  @Test
  void requestCountsAgainstTheAppsMemory() {
    start(Map.of());
    assertOk(send());

    guarded.fillShareOfApp();

    assertStatus(send(), 429, "in progress");
  }

  /** The envelope has about 200,000 bytes. Parsing takes five times that, and the copy once. */
  @ParameterizedTest
  @CsvSource({"1300000, 200", "1150000, 503"})
  void bodyNeedsMemoryForParsingAndForItsSignedCopy(long freeBytes, int status) {
    start(Map.of());
    guarded.leaveMemory(freeBytes);
    ObjectNode body = object().put("text", "x".repeat(100_000));

    assertThat(guarded.asAdmin(admin, body, request -> object()).status()).isEqualTo(status);
  }

  @ParameterizedTest
  @ValueSource(strings = {"text/plain", "not a type"})
  void bodyOfAnotherMediaTypeIsRefused(String type) {
    start(Map.of());
    guarded.headers.put("content-type", "application/json; charset=utf-8");
    assertOk(send());

    guarded.headers.put("content-type", type);

    assertThatThrownBy(this::send).isInstanceOf(NotSupportedException.class);
  }

  @Test
  void resultIsWithheldIfARequiredAuditLogFailsDuringTheRequest() {
    start(Map.of("KMS_AUDIT_REQUIRED", "true"));

    assertOk(send());
    assertStatus(send(request -> output.confirms = false), 503, "withheld");

    assertThat(audit.last().path("detail").asString()).isEqualTo("answer_not_sent");
  }

  @Test
  void eventNamesTheAppAndReportsAFault() {
    start(Map.of());

    send(
        request -> {
          throw new IllegalStateException("a fault of the handler");
        });

    assertThat(List.of("app_id", "outcome"))
        .map(name -> audit.last().path(name).asString())
        .containsExactly("49", "failed");
  }

  @Test
  void drainWaitsForTheRequestAndNoLonger() {
    start(Map.of());
    Gate gate = guarded.node.heart.gate();

    assertOk(send(request -> assertThat(gate.quiet()).isNotDone()));

    assertThat(gate.quiet()).isDone();
  }

  private void start(Map<String, String> settings) {
    guarded = new GuardedNode(settings, output);
    admin = guarded.newCaller(CallerKind.PERSON);
  }

  private Answer send() {
    return send(request -> {});
  }

  private Answer send(Consumer<AppRequest> work) {
    return guarded.asAdmin(
        admin,
        object(),
        request -> {
          work.accept(request);
          return object();
        });
  }

  /** Writes every line, and can report that it does not know whether the line was written. */
  private static final class UnreliableOutput implements LogOutput {
    private boolean confirms = true;

    @Override
    public void write(Runnable line) {
      line.run();
    }

    @Override
    public BooleanSupplier enqueue(Logger logger, List<LogRecord> lines) {
      boolean isWritten = DIRECT.enqueue(logger, lines).getAsBoolean() && confirms;
      return () -> isWritten;
    }

    @Override
    public LogOutput.Status status() {
      return DIRECT.status();
    }
  }
}
