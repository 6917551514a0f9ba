package io.novakms.registry;

import io.novakms.registry.rpc.RpcTransport.RefusedException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.util.RawValue;

/** An HTTP response of a {@link ScriptedProvider}. */
public record Reply(int status, Map<String, String> headers, JsonNode body) {
  private static final int OK = 200;

  /** Returns a successful response. */
  public static Reply ok(JsonNode body) {
    return of(OK, body);
  }

  /** Returns a response with a JSON body. */
  public static Reply of(int status, JsonNode body) {
    return new Reply(status, Map.of(), body);
  }

  /** Returns a response whose body is {@code text}, which need not be JSON. */
  public static Reply of(int status, String text) {
    return of(status, JsonNodeFactory.instance.rawValueNode(new RawValue(text)));
  }

  /** Returns this response with one more header. */
  public Reply with(String header, String value) {
    Map<String, String> all = new HashMap<>(headers);
    all.put(header, value);
    return new Reply(status, all, body);
  }

  /** Returns the body, or fails as a node's transport does if the status is not 200. */
  public JsonNode received() throws RefusedException {
    if (status != OK) {
      long seconds = Long.parseLong(headers.getOrDefault("Retry-After", "0"));
      throw new RefusedException(status, Duration.ofSeconds(seconds), body.toString());
    }
    return body;
  }
}
