package io.novakms.http;

import static io.novakms.testing.TestApp.object;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.auth.Binding;
import io.novakms.testing.RawHttp.Answer;
import java.util.Map;
import java.util.TreeMap;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.node.ObjectNode;

/** That an answer which is not as {@code /openapi.json} says does not pass for one. */
class LiveAnswersTest {
  private static final String NONCE = "{\"nonce\": \"AAAAAAAAAAAAAAAAAAAAAA==\"}";

  private final LiveAnswers answers = LiveAnswers.OF_THIS_BUILD;
  private final Map<String, String> headers =
      new TreeMap<>(
          Map.of(
              "content-type", "application/json",
              "cache-control", "no-store",
              "x-content-type-options", "nosniff",
              "x-request-id", "0123456789abcdef"));

  @Test
  void answersAsDescribedPass() {
    answered(200, NONCE);
    headers.put("retry-after", "3");
    answered(429, error("rate_limited"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{}",
        "{\"nonce\": null}",
        "{\"nonce\": 1}",
        "{\"nonce\": \"AAAA\"}",
        "{\"nonce\": \"AAAAAAAAAAAAAAAAAAAAAA==\", \"more\": 1}",
        "[]"
      })
  void otherBodiesAreFaults(String body) {
    assertFault(() -> answered(200, body));
  }

  @ParameterizedTest
  @CsvSource({"201, created", "507, storage_full", "404, not_found", "400, reserved_path"})
  void otherStatusesAndCodesAreFaults(int status, String code) {
    assertFault(() -> answered(status, error(code)));
  }

  @ParameterizedTest
  @CsvSource({
    "content-type, text/html",
    "cache-control, public",
    "x-request-id, -1",
    "x-powered-by, us"
  })
  void otherHeadersAreFaults(String name, String value) {
    headers.put(name, value);

    assertFault(() -> answered(200, NONCE));
  }

  @ParameterizedTest
  @ValueSource(strings = {"content-type", "cache-control", "x-request-id"})
  void missingHeadersAreFaults(String name) {
    headers.remove(name);

    assertFault(() -> answered(200, NONCE));
  }

  @Test
  void whatIsToldOnlyWithAnErrorIsAFaultElsewhere() {
    assertFault(() -> answered(429, error("rate_limited")));
    headers.put("retry-after", "3");
    assertFault(() -> answered(200, NONCE));
  }

  @Test
  void unsignedAnswersToAppsAreFaults() {
    assertFault(() -> answers.answered("GET", "/kms/data", new Answer(200, headers, envelope())));
  }

  @Test
  void plainAnswersToAppsAreFaults() {
    headers.put("x-kms-response-signature", "0x" + "11".repeat(65));
    headers.put("x-kms-next-nonce", "AAAAAAAAAAAAAAAAAAAAAA==");
    answers.answered("GET", "/kms/data", new Answer(200, headers, envelope()));

    String plain = "{\"app_id\": 2, \"keys\": [], \"count\": 0}";
    assertFault(() -> answers.answered("GET", "/kms/data", new Answer(200, headers, plain)));
  }

  @Test
  void whatIsInAnEnvelopeIsHeldAgainstItsSchema() {
    ObjectNode list = object().put("app_id", 2).put("count", 0).put("complete", true);
    list.set("bound", bound("GET", "/kms/data"));
    assertFault(() -> answers.opened("GET", "/kms/data", null, list));
    list.putArray("keys");
    answers.opened("GET", "/kms/data", null, list);
    list.put("value", "");
    assertFault(() -> answers.opened("GET", "/kms/data", null, list));
  }

  @Test
  void requestsThatWereTakenAreHeldAgainstTheirSchema() {
    ObjectNode key = object().put("app_id", 2).put("path", "p").put("key", "AAAA").put("length", 3);
    key.set("bound", bound("POST", "/kms/derive"));

    answers.opened("POST", "/kms/derive", "{\"path\": \"p\"}", key);
    assertFault(() -> answers.opened("POST", "/kms/derive", "{\"path\": \"\"}", key));
    assertFault(
        () -> answers.opened("POST", "/kms/derive", "{\"path\": \"p\", \"length\": 1025}", key));
  }

  private static ObjectNode bound(String method, String route) {
    return Binding.of(method, route, "a signature").ofAnswer(200, 1);
  }

  private void answered(int status, String body) {
    answers.answered("GET", "/nonce", new Answer(status, headers, body));
  }

  private static String error(String code) {
    return "{\"code\": \"" + code + "\", \"message\": \"words\"}";
  }

  private static String envelope() {
    return object()
        .put("sender_tee_pubkey", "ab".repeat(120))
        .put("nonce", "00".repeat(12))
        .put("encrypted_data", "00".repeat(16))
        .toString();
  }

  private static void assertFault(ThrowingCallable check) {
    assertThatThrownBy(check).isInstanceOf(AssertionError.class);
  }
}
