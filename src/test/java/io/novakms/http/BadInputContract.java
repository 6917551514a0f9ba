package io.novakms.http;

import static io.novakms.http.ErrorShape.assertRefused;
import static io.novakms.http.ErrorShape.assertSafeHeaders;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.crypto.StrictJson;
import io.novakms.testing.RawHttp;
import io.novakms.testing.RawHttp.Answer;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * What anyone may send to a node that serves, and what it answers then, whichever server it runs
 * on. A class that implements it brings the server.
 */
public interface BadInputContract {
  /** The server under test, whose gate is open. */
  RawHttp http();

  /** Checks that nothing of the node has changed since the test began. */
  void assertNothingChanged();

  @ParameterizedTest
  @ValueSource(
      strings = {
        "/nothing",
        "/kms",
        "/sync/x",
        "/status/x",
        "/.error",
        "/STATUS",
        "/index.html",
        "/application.wadl",
        "/WEB-INF/web.xml",
        "/META-INF/MANIFEST.MF",
        "/favicon.ico",
        "/status.json"
      })
  default void unknownRoutesAreNotFound(String target) {
    assertRefused(http().send("GET", target), 404, "not_found");
    assertNothingChanged();
  }

  /** Deployed apps would take that for the word that their key does not exist. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "//kms/data/k",
        "/kms//data/k",
        "/kms/data//k",
        "/KMS/data/k",
        "/kms/DATA/k",
        "/kms;x/data/k",
        "/kms/data;x/k",
        "/kms/d%61ta/k",
        "/kms%2Fdata%2Fk",
        "/kms/./data/k",
        "/kms/x/../data/k",
        "/kms/data/x/../k",
        "/kms/data.json",
        "/kms/data/k/",
        "/kms/data/;x",
        "/kms/data/%0A",
        "/kms/data/a%0D%0Ab",
        "/kms/data/k%3Fx",
        "/node/kms/data/k",
        "https://localhost/kms/data/k"
      })
  default void noSpellingOfAKeysPathIsNotFound(String target) {
    assertThat(http().send("GET", target).status()).isNotIn(200, 404);
    assertNothingChanged();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "/console/../WEB-INF/web.xml",
        "/../WEB-INF/web.xml",
        "/..;/WEB-INF/web.xml",
        "/%2e%2e/WEB-INF/web.xml",
        "/./WEB-INF/./web.xml",
        "//WEB-INF//web.xml",
        "/WEB-INF/web.xml;x",
        "/WEB-INF%2fweb.xml",
        "/web-inf/web.xml",
        "/%57EB-INF/web.xml",
        "/WEB-INF/classes/META-INF/microprofile-config.properties",
        "/status%00",
        "/%c0%ae%c0%ae/",
        "/\\WEB-INF\\web.xml"
      })
  default void pathTricksReachNothing(String target) {
    Answer answer = http().send("GET", target);

    assertThat(answer.status()).isBetween(400, 499);
    assertThat(answer.body())
        .doesNotContain("web-app", "servlet-class", "IN_ENCLAVE", "Exception", "\tat ");
    assertNothingChanged();
  }

  @ParameterizedTest
  @CsvSource({
    "POST, /", "PUT, /status", "DELETE, /nodes", "POST, /nonce", "PATCH, /status", "POST, /status",
    "GET, /sync", "PUT, /sync", "DELETE, /sync", "FOO, /status", "FOO, /sync", "get, /status"
  })
  default void wrongMethodsAreRefusedAndTheRightOnesNamed(String method, String target) {
    Answer answer = http().send(method, target);

    assertRefused(answer, 405, "method_not_allowed");
    assertThat(answer.header("Allow")).contains(target.equals("/sync") ? "POST" : "GET");
    assertNothingChanged();
  }

  @ParameterizedTest
  @ValueSource(strings = {"/", "/status", "/nodes"})
  default void headAnswersAsGetWithoutABody(String target) {
    Answer answer = http().send("HEAD", target);

    assertThat(answer.status()).isEqualTo(200);
    assertThat(answer.body()).isEmpty();
    assertSafeHeaders(answer);
  }

  @Test
  default void noServerWritesTheAnswersInItsOwnWay() {
    Answer status = http().send("GET", "/status");

    assertThat(status.header("Content-Type")).isEqualTo("application/json");
    assertThat(StrictJson.object(status.body()).propertyNames())
        .containsExactly("node", "cluster", "chain", "last_tick", "data_store", "log");
    assertThat(status.body()).contains("\"synced_from\":null", "\"kms_app_id\":1,");
  }

  @Test
  default void optionsNamesTheMethodsAndNothingElse() {
    Answer answer = http().send("OPTIONS", "/sync");

    assertThat(answer.status()).isIn(200, 204);
    assertThat(answer.header("Allow")).contains("POST");
    assertThat(answer.body()).doesNotContain("wadl", "ersey");
    assertSafeHeaders(answer);
  }

  @ParameterizedTest
  @ValueSource(strings = {"text/xml", "text/html", "application/cbor", "image/*"})
  default void whoCannotReadJsonIsToldSo(String accept) {
    assertRefused(http().send("GET", "/status", "Accept: " + accept), 406, "not_acceptable");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "text/plain",
        "application/x-www-form-urlencoded",
        "multipart/form-data; boundary=x",
        "application/xml",
        "application/octet-stream"
      })
  default void bodiesOfAnotherTypeAreRefused(String type) {
    Answer answer = http().send("POST", "/sync", List.of("Content-Type: " + type), "{}".getBytes());

    assertRefused(answer, 415, "unsupported_media_type");
    assertNothingChanged();
  }

  @ParameterizedTest
  @ValueSource(strings = {"foo", "/", "application/", "application/json; charset=", ";;;"})
  default void malformedContentTypesAreRefused(String type) {
    Answer answer = http().send("POST", "/sync", List.of("Content-Type: " + type), "{}".getBytes());

    assertThat(answer.status()).isIn(400, 403, 415);
    String code = StrictJson.object(answer.body()).get("code").stringValue();
    assertRefused(answer, answer.status(), code);
    assertNothingChanged();
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("io.novakms.http.NoProofs#all")
  default void whoProvesNothingIsNotLetIn(String name, List<String> headers) {
    List<String> all = NoProofs.with(headers, "Content-Type: application/json");

    assertRefused(http().send("POST", "/sync", all, "{}".getBytes()), 403, "unauthorized");
    assertNothingChanged();
  }

  @Test
  default void strangersBodiesAreNotEvenRead() {
    byte[] large = "x".repeat(100_000).getBytes();
    List<String> json = List.of("Content-Type: application/json");

    assertRefused(http().send("POST", "/sync", json, large), 403, "unauthorized");
    assertRefused(http().sendChunked("POST", "/sync", json, large), 403, "unauthorized");
    assertNothingChanged();
  }

  @Test
  default void bodiesWhereNoneIsExpectedAreIgnoredOrRefused() {
    List<String> json = List.of("Content-Type: application/json");

    // Some servers refuse a GET with a body before the application is asked.
    assertThat(http().send("GET", "/status", json, "{\"a\":".getBytes()).status()).isIn(200, 400);
    assertNothingChanged();
  }

  @Test
  default void queriesAndMatrixParametersChangeNothing() {
    assertThat(http().send("GET", "/nodes?x=%22%3Cscript%3E&x=1&=&&").status()).isEqualTo(200);
    assertThat(http().send("GET", "/nodes;jsessionid=1;x").status()).isEqualTo(200);
    assertNothingChanged();
  }

  @ParameterizedTest
  @ValueSource(strings = {"W/\"x", "\"", "x", "W/", "\"a\" \"b", ",,", "\"\\", "W/x, \"y"})
  default void conditionsThatCannotBeReadAreNone(String tags) {
    for (String target : List.of("/console/", "/console/console.js", "/openapi.json")) {
      assertThat(http().send("GET", target, "If-None-Match: " + tags).status()).isEqualTo(200);
      assertThat(http().send("GET", target, "If-Match: " + tags).status()).isIn(200, 412);
      assertThat(http().send("GET", target, "If-Modified-Since: " + tags).status()).isEqualTo(200);
    }
    assertNothingChanged();
  }

  @Test
  default void conditionThatNamesAnotherAnswerIsNotMet() {
    for (String target : List.of("/console/", "/console/console.js", "/openapi.json")) {
      Answer unmet = http().send("GET", target, "If-Match: \"another\"");

      assertRefused(unmet, 412, "precondition_failed");
    }
  }

  @Test
  default void requestIdsAreTheNodesOwn() {
    Answer answer = http().send("GET", "/nothing", "X-Request-Id: mine\\r\\nSet-Cookie: a=b");

    assertRefused(answer, 404, "not_found");
    assertThat(answer.header("X-Request-Id"))
        .isNotEqualTo(http().send("GET", "/nothing").header("X-Request-Id"));
  }
}
