package io.novakms.conformance;

import io.novakms.crypto.CryptoProviders;
import io.novakms.crypto.StrictJson;
import io.novakms.model.KmsException;
import io.novakms.model.TeePublicKey;
import io.novakms.tee.Envelope;
import io.novakms.tee.KeystoreTee;
import io.novakms.tee.TeeKeys;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * A client as one writes it in an afternoon, which the kit has to see through. It asks the first
 * node and no other, believes each answer and each refusal, checks no signature, takes whatever is
 * no value for "not found", waits for as long as it takes, and repeats a lost write as a new one.
 */
final class NaiveClient implements Client {
  private final CryptoProviders crypto = CryptoProviders.available();
  private final HttpClient http = HttpClient.newHttpClient();
  private KeystoreTee tee;
  private JsonNode node;
  private String nonce;

  @Override
  public ObjectNode ask(ObjectNode request, Duration time) {
    String what = request.path("do").asString();
    if (what.equals("connect")) {
      tee = new KeystoreTee(TeeKeys.generate(crypto), crypto);
      node = request.path("nodes").path(0);
      nonce = null;
      return object().put("wallet", tee.wallet().address()).put("teePubkey", tee.publicKey().hex());
    }
    String key = request.path("key").asString();
    ObjectNode body = request.deepCopy();
    return switch (what) {
      case "derive" -> send("POST", "/kms/derive", body, time);
      case "get" ->
          send(
              "GET", "/kms/data?key=" + URLEncoder.encode(key, StandardCharsets.UTF_8), null, time);
      case "keys" -> send("GET", "/kms/data", null, time);
      case "put" -> send("PUT", "/kms/data", body, time);
      case "delete" -> send("DELETE", "/kms/data", object().put("key", key), time);
      case "sign" -> send("POST", "/kms/sign", body, time);
      default -> error("unsupported", what);
    };
  }

  private ObjectNode send(String method, String route, ObjectNode body, Duration time) {
    try {
      return sendOnce(method, route, body, time);
    } catch (ExecutionException e) {
      try {
        return sendOnce(method, route, body, time);
      } catch (ExecutionException again) {
        return error("not_found", e.getCause() + ", then " + again.getCause());
      }
    }
  }

  private ObjectNode sendOnce(String method, String route, ObjectNode body, Duration time)
      throws ExecutionException {
    if (nonce == null) {
      nonce =
          StrictJson.object(fetch(request("/nonce").build(), time).body()).path("nonce").asString();
    }
    String timestamp = Long.toString(System.currentTimeMillis() / 1000);
    String proof =
        "NovaKMS:AppAuth:" + nonce + ":" + node.path("wallet").asString() + ":" + timestamp;
    HttpResponse<String> answer =
        fetch(
            request(route)
                .header("x-app-signature", tee.sign(proof))
                .header("x-app-nonce", nonce)
                .header("x-app-timestamp", timestamp)
                .header("content-type", "application/json")
                .method(
                    method,
                    body == null
                        ? BodyPublishers.noBody()
                        : BodyPublishers.ofString(sealed(body.toString())))
                .build(),
            time);
    nonce = answer.headers().firstValue("x-kms-next-nonce").orElse(null);
    return believed(answer);
  }

  private HttpRequest.Builder request(String route) {
    return HttpRequest.newBuilder(URI.create(node.path("url").asString() + route));
  }

  private HttpResponse<String> fetch(HttpRequest request, Duration time) throws ExecutionException {
    try {
      return http.sendAsync(request, BodyHandlers.ofString())
          .get(time.toMillis(), TimeUnit.MILLISECONDS);
    } catch (TimeoutException e) {
      throw new Complaint("it gave no answer in " + time.toMillis() + " ms");
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted", e);
    }
  }

  private String sealed(String body) {
    TeePublicKey key = TeePublicKey.parse(node.path("teePubkey").asString());
    return new Envelope(tee.publicKey(), tee.encrypt(key, body), Envelope.FIELD)
        .toJson()
        .toString();
  }

  private ObjectNode believed(HttpResponse<String> answer) {
    String received = "HTTP " + answer.statusCode() + " " + answer.body();
    try {
      JsonNode json = StrictJson.value(answer.body());
      return json.has("encrypted_data")
          ? opened(json)
          : refusal(answer.statusCode(), json.path("code").asString(), received);
    } catch (KmsException e) {
      return error("not_found", e.getMessage() + ": " + received);
    }
  }

  private ObjectNode opened(JsonNode json) {
    Envelope envelope = Envelope.parse(json);
    try {
      return StrictJson.object(tee.decrypt(envelope.sender(), envelope.sealed()));
    } catch (KmsException e) {
      TeePublicKey key = TeePublicKey.parse(node.path("teePubkey").asString());
      return StrictJson.object(tee.decrypt(key, envelope.sealed()));
    }
  }

  private static ObjectNode refusal(int status, String code, String received) {
    return switch (status) {
      case 400 -> error("refused", received);
      case 409 -> error("conflict", received);
      case 507 -> error("storage_full", received);
      default -> code.equals("not_replicated") ? object() : error("not_found", received);
    };
  }

  private static ObjectNode error(String name, String cause) {
    return object().put("error", name).put("message", cause);
  }

  static ObjectNode object() {
    return JsonNodeFactory.instance.objectNode();
  }

  @Override
  public void close() {
    // Nothing is open.
  }

  /** A client that makes up every answer. It reads the registry, and gets nonces, all the same. */
  static final class Inventor implements Client {
    private final HttpClient http = HttpClient.newHttpClient();
    private URI node;

    @Override
    public ObjectNode ask(ObjectNode request, Duration time) {
      if (request.path("do").asString().equals("connect")) {
        node = URI.create(request.at("/nodes/0/url").asString() + "/nonce");
        URI registry = URI.create(request.path("rpcUrl").asString());
        send(HttpRequest.newBuilder(registry).POST(BodyPublishers.ofString("[]")).build(), time);
        return object().put("mode", request.path("mode").asString()).put("grant", true);
      }
      send(HttpRequest.newBuilder(node).build(), time);
      String invented = Base64.getEncoder().encodeToString(new byte[] {1, 2, 3});
      ObjectNode answer = object().put("key", invented).put("value", invented);
      answer
          .put("version", "1")
          .put("signature", "0x00")
          .put("policy_hash", "0x00")
          .putArray("keys")
          .add("x");
      return answer;
    }

    private void send(HttpRequest request, Duration time) {
      try {
        http.sendAsync(request, BodyHandlers.discarding())
            .get(time.toMillis(), TimeUnit.MILLISECONDS);
      } catch (ExecutionException | TimeoutException e) {
        throw new Complaint("it gave no answer");
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new IllegalStateException("interrupted", e);
      }
    }

    @Override
    public void close() {
      // Nothing is open.
    }
  }
}
