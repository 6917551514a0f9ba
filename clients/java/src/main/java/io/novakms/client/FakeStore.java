package io.novakms.client;

import io.novakms.client.NovaKmsException.Conflict;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** The fake's stored values, with a node's default limits. Times are Unix milliseconds. */
final class FakeStore {
  private static final int MAX_KEY_BYTES = 2048;
  private static final int MAX_VALUE_BYTES = 784_632;
  private static final long ID_LIFETIME_MS = 600_000;

  /** Under this prefix a write without a condition must not replace another value. */
  private static final String CREATE_ONLY = "wallet/eth/app/";

  private record Stored(String base64, long updatedAt, long ttl, String version) {
    boolean isLive(long now) {
      return ttl == 0 || now - updatedAt <= ttl;
    }
  }

  private record Done(JsonNode request, JsonNode response, long at) {}

  private final NavigableMap<String, Stored> values = new TreeMap<>(PagedKeys.ORDER);
  private final Map<List<String>, Done> done = new HashMap<>();
  private long writes;

  Optional<JsonNode> get(Fields request, long now) {
    String key = request.get("key").text();
    return live(key, now).map(stored -> describe(key, stored).put("value", stored.base64()));
  }

  JsonNode list(Fields request, long now) {
    String prefix = request.get("prefix").text();
    int limit = request.get("limit").integer().intValueExact();
    ObjectNode page = Json.object().put("prefix", prefix).put("complete", true);
    ArrayNode keys = page.putArray("keys");
    for (String key : values.tailMap(request.json().path("after").asString(""), false).keySet()) {
      if (key.startsWith(prefix) && live(key, now).isPresent()) {
        if (keys.size() == limit) {
          return page.set("next", keys.get(limit - 1));
        }
        keys.add(key);
      }
    }
    return page;
  }

  Optional<JsonNode> put(Fields request, long now) {
    String key = key(request);
    String value = request.get("value").text();
    request
        .get("value")
        .require(
            Base64.getDecoder().decode(value).length <= MAX_VALUE_BYTES,
            "must have at most " + MAX_VALUE_BYTES + " bytes");
    return once(
        request,
        now,
        () -> {
          Optional<Stored> present = requireCondition(request, now);
          if (key.startsWith(CREATE_ONLY)
              && present.isPresent()
              && !request.json().has("if_version")) {
            if (!present.get().base64().equals(value)) {
              throw conflict(present);
            }
            return Optional.of(describe(key, present.get()));
          }
          long ttl = request.json().path("ttl_ms").asLong(0);
          values.put(key, new Stored(value, now, ttl, "%032x".formatted(++writes)));
          return Optional.of(describe(key, values.get(key)));
        });
  }

  Optional<JsonNode> delete(Fields request, long now) {
    String key = key(request);
    return once(
        request,
        now,
        () -> {
          Optional<Stored> present = requireCondition(request, now);
          values.remove(key);
          return present.map(stored -> Json.object().put("key", key).put("deleted", true));
        });
  }

  /** Repeats the response if a write with the request's id took effect before. */
  private Optional<JsonNode> once(Fields request, long now, Supplier<Optional<JsonNode>> write) {
    Fields concern = request.get("write_concern");
    concern.require(
        !concern.isPresent() || concern.text().matches("local|one|majority|all"),
        "must be local, one, majority or all");
    if (!request.get("id").isPresent()) {
      return write.get();
    }
    List<String> id = List.of(key(request), request.get("id").text());
    JsonNode content =
        ((ObjectNode) request.json())
            .deepCopy()
            .retain("value", "ttl_ms", "if_absent", "if_version");
    Done earlier = done.get(id);
    if (earlier == null || now - earlier.at() > ID_LIFETIME_MS) {
      Optional<JsonNode> response = write.get();
      response.ifPresent(json -> done.put(id, new Done(content, json, now)));
      return response;
    }
    request.get("id").require(earlier.request().equals(content), "was used for a different write");
    Optional<Stored> present = live(key(request), now);
    String granted = earlier.response().path("version").asString("");
    boolean isLock =
        content.path("ttl_ms").asLong(0) > 0
            && (content.has("if_absent") || content.has("if_version"));
    if (isLock && present.filter(stored -> stored.version().equals(granted)).isEmpty()) {
      throw new Conflict(
          "the fake says 409 expired: the write took effect, but its value is gone",
          present.map(Stored::version).orElse(""),
          true,
          null);
    }
    return Optional.of(earlier.response());
  }

  private Optional<Stored> requireCondition(Fields request, long now) {
    Optional<Stored> present = live(key(request), now);
    Fields version = request.get("if_version");
    if (version.isPresent()) {
      version.require(
          !version.text().isEmpty() && version.text().length() <= 64,
          "must have 1 to 64 characters");
    }
    boolean isViolated =
        version.isPresent()
            ? present.filter(stored -> stored.version().equals(version.text())).isEmpty()
            : request.json().path("if_absent").asBoolean(false) && present.isPresent();
    if (isViolated) {
      throw conflict(present);
    }
    return present;
  }

  private static Conflict conflict(Optional<Stored> present) {
    return new Conflict(
        "the fake says 409 conflict: the key does not have the expected value",
        present.map(Stored::version).orElse(""),
        null);
  }

  private Optional<Stored> live(String key, long now) {
    return Optional.ofNullable(values.get(key)).filter(stored -> stored.isLive(now));
  }

  private static ObjectNode describe(String key, Stored stored) {
    return Json.object()
        .put("key", key)
        .put("updated_at_ms", stored.updatedAt())
        .put("version", stored.version());
  }

  /** Returns the request's {@code key}, which names a value or a signing key. */
  static String key(Fields request) {
    Fields key = request.get("key");
    int length = key.utf8().length;
    key.require(length >= 1 && length <= MAX_KEY_BYTES, "must have 1 to 2048 bytes of UTF-8");
    return key.text();
  }
}
