package io.novakms.conformance;

import io.novakms.crypto.CryptoProviders;
import io.novakms.tee.KeystoreTee;
import io.novakms.tee.TeeKeys;
import io.novakms.testing.CapsuleRuntimeClient;
import io.novakms.testing.CapsuleRuntimeClient.NoAnswerException;
import java.net.URI;
import java.net.http.HttpClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** The client in the Capsule runtime as it is deployed, by the model that the tests have of it. */
final class DeployedClient implements Client {
  private final HttpClient http = HttpClient.newHttpClient();
  private CapsuleRuntimeClient client;

  @Override
  public ObjectNode ask(ObjectNode request, Duration time) {
    try {
      return CompletableFuture.supplyAsync(() -> answer(request), DeployedClient::onThreadOfItsOwn)
          .get(time.toMillis(), TimeUnit.MILLISECONDS);
    } catch (TimeoutException e) {
      throw new Complaint("it gave no answer in " + time.toMillis() + " ms");
    } catch (ExecutionException e) {
      throw new IllegalStateException(e.getCause());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted", e);
    }
  }

  private ObjectNode answer(ObjectNode request) {
    boolean isBeyondTheModel =
        request.has("if_absent")
            || request.has("if_version")
            || request.has("consistent")
            || !request.path("context").asString().isEmpty();
    try {
      return isBeyondTheModel ? error("unsupported") : done(request);
    } catch (NoAnswerException e) {
      return error("unavailable").put("message", e.getMessage());
    }
  }

  private ObjectNode done(ObjectNode request) {
    ObjectNode answer = NaiveClient.object();
    String key = request.path("key").asString();
    switch (request.path("do").asString()) {
      case "connect" -> {
        KeystoreTee tee = connect(request.path("nodes"));
        answer.put("wallet", tee.wallet().address()).put("teePubkey", tee.publicKey().hex());
      }
      case "derive" ->
          answer.put(
              "key",
              base64(
                  client.derive(request.path("path").asString(), request.path("length").asInt())));
      case "get" -> {
        Optional<byte[]> value = client.get(key);
        return value.isPresent() ? answer.put("value", base64(value.get())) : error("not_found");
      }
      case "put" -> client.put(key, Base64.getDecoder().decode(request.path("value").asString()));
      case "delete" -> {
        return client.delete(key) ? answer : error("not_found");
      }
      default -> {
        return error("unsupported");
      }
    }
    return answer;
  }

  private KeystoreTee connect(JsonNode nodes) {
    CryptoProviders crypto = CryptoProviders.available();
    KeystoreTee tee = new KeystoreTee(TeeKeys.generate(crypto), crypto);
    List<URI> urls = new ArrayList<>();
    nodes.forEach(node -> urls.add(URI.create(node.path("url").asString())));
    client = new CapsuleRuntimeClient(tee, urls, http);
    return tee;
  }

  private static ObjectNode error(String name) {
    return NaiveClient.object().put("error", name);
  }

  private static String base64(byte[] bytes) {
    return Base64.getEncoder().encodeToString(bytes);
  }

  private static void onThreadOfItsOwn(Runnable task) {
    Thread thread = new Thread(task, "deployed-client");
    thread.setDaemon(true);
    thread.start();
  }

  @Override
  public void close() {
    // Nothing is open.
  }
}
