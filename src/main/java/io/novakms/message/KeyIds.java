package io.novakms.message;

import io.novakms.crypto.LenientJson;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * The request ids under which a key was claimed, as members hand them to a member without memory.
 *
 * @param sinceMs ids that were first claimed up to this time may be missing
 * @param firstClaims the time of the first ballot of each id, by the id's hash
 */
public record KeyIds(long sinceMs, Map<Long, Long> firstClaims) {
  /** No id, and none is missing. */
  public static final KeyIds NONE = new KeyIds(0, Map.of());

  private static final String SINCE = "ids_since_ms";
  private static final String IDS = "ids";

  /** Takes a copy, in the same order. */
  public KeyIds {
    firstClaims = Collections.unmodifiableMap(new LinkedHashMap<>(firstClaims));
  }

  static KeyIds of(JsonNode claim) {
    Map<Long, Long> ids = new LinkedHashMap<>();
    for (JsonNode pair : claim.path(IDS)) {
      ids.put(LenientJson.coerced(pair.path(0)), LenientJson.coerced(pair.path(1)));
    }
    return new KeyIds(LenientJson.coerced(claim.path(SINCE)), ids);
  }

  void writeTo(ObjectNode claim) {
    if (sinceMs > 0) {
      claim.put(SINCE, sinceMs);
    }
    firstClaims.forEach((id, atMs) -> claim.withArrayProperty(IDS).addArray().add(id).add(atMs));
  }
}
