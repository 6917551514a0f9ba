package io.novakms.http.api;

import io.novakms.http.message.Fields;
import io.novakms.model.KmsException;
import io.novakms.sync.claim.Once;
import java.util.Optional;

/** Reads the field {@code once} of a write or deletion. */
final class OnceField {
  private static final String NAME = "once";
  private static final String SENT_AT = "sent_at_ms";
  private static final int MAX_ID_CHARACTERS = 64;

  /** The largest whole number that every JSON library represents exactly. */
  private static final long MAX_TIME_MS = (1L << 53) - 1;

  private OnceField() {}

  /**
   * Returns the field's content; empty if the request has no such field.
   *
   * @throws KmsException BAD_REQUEST if it is malformed
   */
  static Optional<Once> read(Fields request) {
    return request.object(NAME).map(OnceField::of);
  }

  private static Once of(Fields once) {
    if (!once.has("id") || !once.has(SENT_AT)) {
      throw KmsException.badRequest("'once' must have 'id' and 'sent_at_ms'");
    }
    return new Once(
        once.optionalText("id", MAX_ID_CHARACTERS).orElseThrow(),
        once.number(SENT_AT, 0, 0, MAX_TIME_MS),
        once.flag("retry"));
  }
}
