package io.novakms.devnet;

import io.novakms.caller.CallException;
import io.novakms.caller.NodeCaller;
import io.novakms.model.Wallet;
import io.novakms.tool.ChannelUse;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * An app's instance that asks one node, and gets that node's own word, where the client library
 * would ask the next one. It can send what that would not.
 *
 * <p>Every method throws {@link AppCallException}: with the status and the code that the node
 * answered, or with a code of that class's own. Safe for use by many threads.
 */
public final class AppClient {
  private static final int UNDECIDED_RETRIES = 30;
  private static final String DATA = "/kms/data";

  private final NodeCaller node;
  private final Duration timeout;

  /** A client with {@code keys} of {@code node}. */
  public AppClient(AppKeys keys, NodeContact node, AppHttp http) {
    this(NodeCaller.asApp(node.address(), keys.forCaller(), http), http.timeout());
  }

  private AppClient(NodeCaller node, Duration timeout) {
    this.node = node;
    this.timeout = timeout;
  }

  /** Returns a client of the same instance that uses channels only. */
  public AppClient inChannels() {
    return new AppClient(node.withChannels(ChannelUse.REQUIRE), timeout);
  }

  /**
   * A stored value.
   *
   * @param bytes the plaintext
   * @param updatedAtMs when it was written, in Unix milliseconds
   */
  @SuppressWarnings("ArrayRecordComponent")
  public record Value(byte[] bytes, long updatedAtMs) {}

  /** The app's key for {@code path} and {@code context}, which may be empty. */
  public byte[] derive(String path, String context, int length) {
    ObjectNode body = object().put("path", path).put("context", context).put("length", length);
    JsonNode answer = call("POST", "/kms/derive", Optional.of(body));
    return base64(echoing(answer, "path", path), "key");
  }

  /** The address of the app's signing key {@code key}, whose private half nobody is given. */
  public Wallet address(String key) {
    JsonNode answer = call("POST", "/kms/public-key", Optional.of(object().put("key", key)));
    try {
      return Wallet.parse(field(echoing(answer, "key", key), "address"));
    } catch (IllegalArgumentException e) {
      throw malformed("address", e);
    }
  }

  /**
   * Has something signed with that key.
   *
   * @param kind what it is: {@code message}, {@code digest}, {@code typed_data}, {@code
   *     transaction}
   * @return the answer, with {@code signature}
   */
  public JsonNode sign(String key, String kind, JsonNode what) {
    ObjectNode body = object().put("key", key);
    body.set(kind, what);
    return echoing(call("POST", "/kms/sign", Optional.of(body)), "key", key);
  }

  /**
   * Writes a value.
   *
   * @param ttlMs how long it is valid, 0 for ever
   * @return the time that the node gave it, in Unix milliseconds
   */
  public long put(String key, byte[] value, long ttlMs) {
    ObjectNode body = object().put("key", key);
    body.put("value", Base64.getEncoder().encodeToString(value)).put("ttl_ms", ttlMs);
    return updatedAt(echoing(call("PUT", DATA, Optional.of(body)), "key", key));
  }

  /**
   * Reads a value; empty where the node says that there is none.
   *
   * @throws AppCallException with the code {@code undecided} where it can't say so for half a
   *     minute
   */
  public Optional<Value> get(String key) {
    String query = URLEncoder.encode(key, StandardCharsets.UTF_8).replace("+", "%20");
    return found(() -> call("GET", DATA + "?key=" + query, Optional.empty()))
        .map(answer -> echoing(answer, "key", key))
        .map(answer -> new Value(base64(answer, "value"), updatedAt(answer)));
  }

  /** Deletes a value; false where the node has none. */
  public boolean delete(String key) {
    ObjectNode body = object().put("key", key);
    return found(() -> call("DELETE", DATA, Optional.of(body)))
        .map(answer -> echoing(answer, "key", key).path("deleted").asBoolean())
        .orElse(false);
  }

  /** Returns the keys of all values in the node's own copy. */
  public List<String> keys() {
    List<String> keys = new ArrayList<>();
    call("GET", DATA + "?consistent=false", Optional.empty())
        .path("keys")
        .forEach(key -> keys.add(key.asString()));
    return keys;
  }

  /**
   * Any request.
   *
   * @param path with its query, encoded
   * @param body in plain, an object; empty to send none
   * @return what the answer's envelope holds
   */
  public JsonNode call(String method, String path, Optional<JsonNode> body) {
    try {
      return node.call(method, path, body.map(ObjectNode.class::cast), timeout);
    } catch (CallException e) {
      throw new AppCallException(e);
    }
  }

  /** A nonce of {@code GET /nonce}, which the other methods fetch for themselves. */
  public String nonce() {
    try {
      return node.nonce(timeout);
    } catch (CallException e) {
      throw new AppCallException(e);
    }
  }

  private interface Request {
    JsonNode send();
  }

  /** A node that can't say whether there is a value is asked again: that is no "not found". */
  private static Optional<JsonNode> found(Request request) {
    for (int retries = 0; ; retries++) {
      try {
        return Optional.of(request.send());
      } catch (AppCallException e) {
        if (e.status() == 404 && e.code().equals("not_found")) {
          return Optional.empty();
        }
        boolean isUndecided = e.status() == 503 && e.code().equals("undecided");
        if (!isUndecided || retries == UNDECIDED_RETRIES || !pause()) {
          throw e;
        }
      }
    }
  }

  /** Whether it was waited for a second. */
  private static boolean pause() {
    try {
      TimeUnit.SECONDS.sleep(1);
      return true;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /** Checks that an answer is about what was asked. */
  private static JsonNode echoing(JsonNode answer, String name, String asked) {
    if (!field(answer, name).equals(asked)) {
      throw new AppCallException(200, AppCallException.NOT_BELIEVED, "it is to another request");
    }
    return answer;
  }

  private static byte[] base64(JsonNode answer, String name) {
    try {
      return Base64.getDecoder().decode(field(answer, name));
    } catch (IllegalArgumentException e) {
      throw malformed(name, e);
    }
  }

  private static long updatedAt(JsonNode answer) {
    JsonNode time = answer.path("updated_at_ms");
    if (!time.isIntegralNumber()) {
      throw malformed("updated_at_ms", null);
    }
    return time.longValue();
  }

  private static String field(JsonNode answer, String name) {
    if (!answer.path(name).isString()) {
      throw malformed(name, null);
    }
    return answer.get(name).stringValue();
  }

  private static AppCallException malformed(String field, Throwable cause) {
    String message = "'" + field + "' is not as the protocol has it";
    return new AppCallException(200, AppCallException.NOT_BELIEVED, message, cause);
  }

  private static ObjectNode object() {
    return JsonNodeFactory.instance.objectNode();
  }
}
