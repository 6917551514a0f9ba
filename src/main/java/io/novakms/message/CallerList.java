package io.novakms.message;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.novakms.model.KmsException;
import io.novakms.model.KmsException.Kind;
import io.novakms.model.Wallet;
import io.novakms.registry.RecentCallers;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The request {@code callers} and its response: the app instances that called recently.
 *
 * @param idleTimes for each instance's wallet, the time since its last call at any member
 */
public record CallerList(Map<Wallet, Duration> idleTimes) {
  /** The value of {@code type}. */
  public static final String TYPE = "callers";

  /** The name under {@code node.protocol} of nodes that answer it. */
  public static final String EXTENSION = "recent_callers";

  private static final String IDLE = "idle_ms";

  /**
   * Reads a request or a response.
   *
   * @throws KmsException BAD_REQUEST if it is malformed or too long
   */
  public static CallerList of(JsonNode message) {
    JsonNode list = message.path(IDLE);
    if (!list.isObject() || list.size() > RecentCallers.MAX) {
      throw malformed();
    }
    Map<Wallet, Duration> idleTimes = new LinkedHashMap<>();
    for (Map.Entry<String, JsonNode> entry : list.properties()) {
      JsonNode idle = entry.getValue();
      if (!idle.isIntegralNumber() || !idle.canConvertToLong() || idle.longValue() < 0) {
        throw malformed();
      }
      try {
        idleTimes.put(Wallet.parse(entry.getKey()), Duration.ofMillis(idle.longValue()));
      } catch (IllegalArgumentException e) {
        throw malformed();
      }
    }
    return new CallerList(idleTimes);
  }

  /** Returns the list as a request. */
  public ObjectNode request() {
    return addTo(SyncJson.request(TYPE, Optional.empty()));
  }

  /** Returns the list as a response. */
  public ObjectNode response() {
    return addTo(SyncJson.ok());
  }

  private ObjectNode addTo(ObjectNode message) {
    ObjectNode list = message.putObject(IDLE);
    idleTimes.forEach((wallet, idle) -> list.put(wallet.address(), idle.toMillis()));
    return message;
  }

  private static KmsException malformed() {
    return new KmsException(
        Kind.BAD_REQUEST,
        "'idle_ms' must map at most " + RecentCallers.MAX + " wallets to milliseconds");
  }
}
