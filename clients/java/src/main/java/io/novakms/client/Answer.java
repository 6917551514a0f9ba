package io.novakms.client;

import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import tools.jackson.databind.node.ObjectNode;

/**
 * What came back from a node, with what the request was.
 *
 * @param method of the request
 * @param route path and query of the request
 * @param requestSignature of the request
 * @param grant the id of the request's grant; empty if it has none
 */
record Answer(
    HttpResponse<byte[]> http, String method, String route, String requestSignature, String grant) {
  private static final long MAX_WAIT_SECONDS = 3600;

  /** Describes the response to a request without a proof. */
  Answer(HttpResponse<byte[]> http, String route) {
    this(http, "GET", route, "", "");
  }

  int status() {
    return http.statusCode();
  }

  Optional<String> header(String name) {
    return http.headers().firstValue(name);
  }

  /**
   * The body.
   *
   * @throws IllegalArgumentException where it is no JSON object
   */
  ObjectNode json() {
    return Json.object(new String(http.body(), StandardCharsets.UTF_8));
  }

  /** The body of an error; empty where it is no JSON object. */
  ObjectNode error() {
    try {
      return json();
    } catch (IllegalArgumentException e) {
      return Json.object();
    }
  }

  /** The refusal in plain, which anyone on the way can have written. */
  NodeException refusal(boolean signed) {
    return NodeException.plain(status(), error(), signed, retryAfter()).in(requestId());
  }

  /** Returns the unchecked {@code X-Request-Id}; empty if there is none. */
  String requestId() {
    return header("X-Request-Id").orElse("");
  }

  /** How long to wait, by {@code Retry-After}; zero where it says nothing that is understood. */
  Duration retryAfter() {
    return retryAfter(http);
  }

  static Duration retryAfter(HttpResponse<?> response) {
    return response
        .headers()
        .firstValue("Retry-After")
        .filter(seconds -> seconds.matches("[0-9]{1,9}"))
        .map(seconds -> Duration.ofSeconds(Math.min(MAX_WAIT_SECONDS, Long.parseLong(seconds))))
        .orElse(Duration.ZERO);
  }
}
