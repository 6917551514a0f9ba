package io.novakms.http.warmup;

import io.novakms.config.KmsConfig;
import io.novakms.crypto.StrictJson;
import io.novakms.http.guard.RequestGuard;
import io.novakms.http.message.Json;
import io.novakms.tee.Tee;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.time.Clock;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Asks a node what apps ask, in the forms of their clients. For one thread. */
final class OwnClient {
  private static final int TIMEOUT_MS = 5000;

  /** A fresh read would ask the members about the node's real store. */
  private static final String OWN_COPY = "consistent=false";

  private static final int KEYS = 16;
  private static final int VALUE_BYTES = 64;

  private final KmsConfig config;
  private final Clock clock;
  private final OwnCaller caller;
  private final Tee tee;
  private final URI listener;
  private final String value;
  private String nonce = "";
  private int answered;

  OwnClient(KmsConfig config, Clock clock, ScratchEntry entry, URI listener) {
    this.config = config;
    this.clock = clock;
    this.caller = entry.caller();
    this.tee = entry.tee();
    this.listener = listener;
    int bytes = Math.min(VALUE_BYTES, config.store().maxValueBytes());
    this.value = Base64.getEncoder().encodeToString(new byte[bytes]);
  }

  /**
   * Sends the requests of the round {@code number}.
   *
   * @throws IOException where one is not answered with 200 in time
   */
  void round(int number) throws IOException {
    fetchNonce();
    String key = "warm-up/" + number % KEYS;
    for (String read : List.of("/kms/data/", "/kms/data?key=")) {
      send("POST", "/kms/derive", Optional.of(object().put("path", key)));
      // Such a write would be decided with other members, and stay.
      if (!config.writes().isCreateOnly(key)) {
        send("PUT", "/kms/data", Optional.of(object().put("key", key).put("value", value)));
        send("GET", read + key + (read.contains("?") ? "&" : "?") + OWN_COPY, Optional.empty());
      }
    }
    send("POST", "/kms/sign", Optional.of(object().put("key", key).put("message", key)));
    send("GET", "/kms/data?" + OWN_COPY, Optional.empty());
  }

  /** Whether the server passes requests on to the application yet. */
  boolean isAnswered() {
    try {
      fetchNonce();
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  private void fetchNonce() throws IOException {
    try (InputStream in = open("GET", "/nonce").getInputStream()) {
      nonce = StrictJson.object(in).path("nonce").asString("");
    }
  }

  /** How many requests were answered, beside those for nonces. */
  int answered() {
    return answered;
  }

  private static ObjectNode object() {
    return JsonNodeFactory.instance.objectNode();
  }

  private void send(String method, String route, Optional<ObjectNode> body) throws IOException {
    HttpURLConnection request = open(method, route);
    caller.proof(nonce, tee.wallet(), clock).forEach(request::setRequestProperty);
    if (body.isPresent()) {
      request.setDoOutput(true);
      request.setRequestProperty("Content-Type", "application/json");
      try (OutputStream out = request.getOutputStream()) {
        out.write(Json.bytes(caller.seal(tee.publicKey(), body.get())));
      }
    }
    try (InputStream in = request.getInputStream()) {
      in.readAllBytes();
    }
    nonce = request.getHeaderField(RequestGuard.NEXT_NONCE);
    answered++;
  }

  private HttpURLConnection open(String method, String route) throws IOException {
    HttpURLConnection request =
        (HttpURLConnection) listener.resolve(route).toURL().openConnection(Proxy.NO_PROXY);
    request.setConnectTimeout(TIMEOUT_MS);
    request.setReadTimeout(TIMEOUT_MS);
    request.setRequestMethod(method);
    request.setRequestProperty("Accept", "*/*");
    // As a front passes it on, from an address that nobody has (RFC 5737).
    request.setRequestProperty("X-Forwarded-For", "192.0.2.0");
    request.setRequestProperty(OwnCaller.HEADER, caller.word());
    return request;
  }
}
