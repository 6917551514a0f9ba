package io.novakms.http.message;

import io.novakms.model.KmsException;
import tools.jackson.databind.node.ObjectNode;

/** What is there is not what a request starts from; nothing has changed (protocol, section 6). */
public final class ConflictException extends KmsException {
  private static final long serialVersionUID = 1L;

  private final String version;
  private final long updatedAtMs;

  /** There is no value; {@code why} says what was wrong. */
  public ConflictException(String why) {
    this(why, null, 0);
  }

  /** There is a value of {@code version}, written at {@code updatedAtMs}. */
  public ConflictException(String why, String version, long updatedAtMs) {
    this(Kind.CONFLICT.code(), why, version, updatedAtMs);
  }

  private ConflictException(String code, String why, String version, long updatedAtMs) {
    super(Kind.CONFLICT, code, why);
    this.version = version;
    this.updatedAtMs = updatedAtMs;
  }

  /** Returns a conflict about the same present value, with a more exact code and message. */
  public ConflictException as(String code, String why) {
    return new ConflictException(code, why, version, updatedAtMs);
  }

  /** Adds what is known of the present value to the error's {@code body}. */
  void describeIn(ObjectNode body) {
    if (version != null) {
      body.put("version", version).put("updated_at_ms", updatedAtMs);
    }
  }
}
