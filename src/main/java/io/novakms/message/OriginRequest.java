package io.novakms.message;

import io.novakms.attestation.OriginRecord;
import java.util.List;
import tools.jackson.databind.node.ObjectNode;

/** Asks a member for the origin records of its master secret, and answers that request. */
public final class OriginRequest {
  /** The value of {@code type}, and the name of the extension under {@code node.protocol}. */
  public static final String TYPE = "secret_origin";

  private OriginRequest() {}

  /** Returns the request as it goes into the envelope. */
  public static ObjectNode request() {
    return SyncJson.request(TYPE);
  }

  /** Returns the response with {@code records}. */
  public static ObjectNode response(List<OriginRecord> records) {
    return OriginRecord.addTo(SyncJson.ok(), records);
  }
}
