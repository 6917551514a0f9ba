package io.novakms.client;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import tools.jackson.databind.node.ObjectNode;

/** The Capsule runtime's API, which an enclave has on loopback (protocol, section 9). */
final class CapsuleApi {
  static final URI LOCAL = URI.create("http://127.0.0.1:18000");

  private final URI url;
  private final Http http = new Http(Http.client().proxy(HttpClient.Builder.NO_PROXY));

  private final Slots slots = new Slots();
  private final Lifetime lifetime = new Lifetime(this::release);

  CapsuleApi(URI url) {
    Http.requireWebUrl(url, "the Capsule API");
    this.url = URI.create(url.toString().replaceAll("/+$", ""));
  }

  /**
   * What the runtime answered.
   *
   * @param status of HTTP
   * @param body empty where it is no JSON object
   * @param text the body as it came
   * @param retryAfter how long the runtime asks to wait
   */
  record Told(int status, ObjectNode body, String text, Duration retryAfter) {
    /** The runtime's words about an error. */
    String error() {
      return (body.hasNonNull("error") ? Json.asText(body.get("error")) : text).strip();
    }
  }

  /**
   * Makes a call: a {@code POST} with {@code body}, or a {@code GET} without one.
   *
   * @throws NodeException where no answer came in time
   */
  Told call(String path, Optional<ObjectNode> body, Duration limit) {
    HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(url + path));
    body.ifPresent(
        json ->
            request
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(Json.write(json))));
    HttpResponse<byte[]> response = http.send(request.build(), limit);
    String text = new String(response.body(), StandardCharsets.UTF_8);
    ObjectNode answer;
    try {
      answer = Json.object(text);
    } catch (IllegalArgumentException e) {
      answer = Json.object();
    }
    return new Told(response.statusCode(), answer, text, Answer.retryAfter(response));
  }

  /**
   * Returns a new attestation document, in CBOR.
   *
   * @throws NodeException if the runtime gives none in time
   */
  byte[] attestation(Duration limit) {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create(url + "/v1/attestation"))
            .header("Content-Type", "application/json")
            .POST(HttpRequest.BodyPublishers.ofString("{}"))
            .build();
    HttpResponse<byte[]> response = http.send(request, limit);
    if (response.statusCode() != 200) {
      throw NodeException.noAnswer(
          "the enclave's runtime answered /v1/attestation with " + response.statusCode(), null);
    }
    return response.body();
  }

  /** Returns the lifetime that a client of the KMS routes shares with its views. */
  Lifetime lifetime() {
    return lifetime;
  }

  /** Ends the connections to the runtime. A later call opens new ones. */
  void release() {
    http.release();
  }

  /** Returns a place in the queue of calls to the KMS routes. */
  Slots.Slot slot(Lane lane) {
    return slots.forCall(lane);
  }
}
