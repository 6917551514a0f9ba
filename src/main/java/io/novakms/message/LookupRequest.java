package io.novakms.message;

import io.novakms.model.KmsException;
import io.novakms.model.Wallet;
import io.novakms.quorum.MemoryState;
import java.util.List;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Asks what a member holds under some keys ({@code lookup}): only towards a node that names {@code
 * lookup} under {@code node.protocol}. {@link LookupResponse} answers it.
 *
 * @param memory the memory of the sender
 * @param keys which keys, one at least and {@link #MOST_KEYS} at most
 */
public record LookupRequest(MemoryState memory, List<RecordKey> keys) {
  /** The value of {@code type}. */
  public static final String TYPE = "lookup";

  /** How many keys a request may ask for. */
  public static final int MOST_KEYS = 128;

  static final String KEYS = "keys";

  /** Takes a copy of the keys. */
  public LookupRequest {
    keys = List.copyOf(keys);
    if (keys.isEmpty() || keys.size() > MOST_KEYS) {
      throw new IllegalArgumentException("a request must ask for 1 to " + MOST_KEYS + " keys");
    }
  }

  /**
   * Reads a request.
   *
   * @param caller who sent it, proven
   * @throws KmsException BAD_REQUEST where it is malformed
   */
  public static LookupRequest of(JsonNode body, Wallet caller) {
    Stream<RecordKey> keys = body.path(KEYS).valueStream().limit(MOST_KEYS + 1L).map(RecordKey::of);
    return KmsException.parse(
        () -> new LookupRequest(IncarnationViewJson.memory(body, caller), keys.toList()),
        "'keys' has to be an array of 1 to " + MOST_KEYS + " objects with 'app_id' and 'key'");
  }

  /** The request as it goes into the envelope. */
  public ObjectNode toJson() {
    ObjectNode body = IncarnationViewJson.write(SyncJson.request(TYPE), memory);
    keys.forEach(recordKey -> recordKey.writeTo(body.withArrayProperty(KEYS).addObject()));
    return body;
  }
}
