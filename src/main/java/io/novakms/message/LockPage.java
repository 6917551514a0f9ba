package io.novakms.message;

import io.novakms.model.KmsException;
import io.novakms.model.Word;
import java.util.Optional;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * A page of a member's records of locks: the response to a request of the type {@value #TYPE}.
 *
 * @param next the key after which the next page begins; empty on the last page
 */
public record LockPage(Copy copy, RecordData data, Optional<String> next) {
  /** The value of {@code type}. */
  public static final String TYPE = "locks";

  /** The protocol number from which a node answers the request. */
  public static final int SINCE_PROTOCOL = 3;

  private static final String AFTER = "after";
  private static final String COPY = "copy";

  /** The state of the responder's copy of the locks. */
  public enum Copy implements Word {
    /** It has not read its journal yet, and is about to. */
    LOADING,
    /** It may lack a lock that it has confirmed, or that was confirmed in its absence. */
    BEHIND,
    /** It knows of no lock that it could lack. */
    WHOLE
  }

  /** Returns the request for the first page, or for the one {@code after} a key. */
  public static ObjectNode request(Optional<String> after) {
    ObjectNode request = SyncJson.request(TYPE);
    after.ifPresent(key -> request.put(AFTER, key));
    return request;
  }

  /**
   * Returns the key after which {@code request} begins.
   *
   * @throws KmsException BAD_REQUEST if it is not a string
   */
  public static Optional<String> after(JsonNode request) {
    return request.has(AFTER) ? Optional.of(SyncJson.text(request, AFTER)) : Optional.empty();
  }

  /**
   * Reads a response.
   *
   * @throws NotAcknowledgedException if it is malformed
   */
  public static LockPage of(JsonNode response) {
    RecordData data = RecordData.ofSnapshot(response);
    JsonNode next = response.path(AFTER);
    Copy copy =
        Word.find(Copy.values(), response.path(COPY).stringValue(null))
            .filter(_ -> next.isString() || next.isMissingNode())
            .orElseThrow(() -> new NotAcknowledgedException("its page of locks is malformed"));
    return new LockPage(copy, data, Optional.ofNullable(next.stringValue(null)));
  }

  /** Returns the response as it goes into the envelope. */
  public ObjectNode toJson() {
    ObjectNode json = SyncJson.ok().put(COPY, copy.word()).set(SyncJson.DATA, data.json());
    next.ifPresent(key -> json.put(AFTER, key));
    return json;
  }
}
