package io.novakms.dev;

import io.novakms.crypto.StrictJson;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import tools.jackson.databind.JsonNode;

/** Plain HTTP, as an app uses it to reach its Capsule API. */
final class DevHttp {
  static final HttpClient CLIENT =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  private DevHttp() {}

  static HttpResponse<String> get(URI base, String path) {
    return send(HttpRequest.newBuilder(base.resolve(path)));
  }

  /** Posts {@code json}, in which single quotes stand for double ones. */
  static HttpResponse<String> post(URI base, String path, String json) {
    return send(
        HttpRequest.newBuilder(base.resolve(path))
            .POST(BodyPublishers.ofString(json.replace('\'', '"'))));
  }

  static JsonNode json(HttpResponse<String> response) {
    return StrictJson.value(response.body());
  }

  private static HttpResponse<String> send(HttpRequest.Builder request) {
    try {
      return CLIENT.send(request.timeout(Duration.ofMinutes(1)).build(), BodyHandlers.ofString());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }
}
