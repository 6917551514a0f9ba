package io.novakms.http.api;

import io.novakms.crypto.Sha256;
import io.novakms.http.message.Fields;
import io.novakms.model.KmsException;
import io.novakms.sync.claim.Condition;
import io.novakms.sync.claim.Once;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * What has to be there so that a write or deletion takes effect, and which request it is (protocol,
 * section 6, "Conditional writes").
 *
 * @param isAbsent whether there has to be no live value
 * @param version the version that the live value has to have
 * @param id the client's own name for the request
 * @param once which attempt of which call the request is
 */
record Preconditions(
    boolean isAbsent, Optional<String> version, Optional<String> id, Optional<Once> once) {
  static final String ABSENT = "if_absent";
  private static final String VERSION = "if_version";
  private static final String SENT_AT = "sent_at_ms";
  private static final int MAX_TEXT = 64;

  /** The largest whole number that every JSON library represents exactly. */
  private static final long MAX_TIME_MS = (1L << 53) - 1;

  /**
   * Reads the fields of a request.
   *
   * @throws KmsException BAD_REQUEST where one is not as it has to be, or there are both conditions
   */
  static Preconditions of(Fields fields) {
    boolean isAbsent = fields.flag(ABSENT);
    if (isAbsent && fields.has(VERSION)) {
      throw KmsException.badRequest("'if_absent' and 'if_version' must not be used together");
    }
    return new Preconditions(
        isAbsent,
        fields.optionalText(VERSION, MAX_TEXT),
        fields.optionalText("id", MAX_TEXT),
        fields.object("once").map(Preconditions::once));
  }

  private static Once once(Fields once) {
    if (!once.has("id") || !once.has(SENT_AT)) {
      throw KmsException.badRequest("'once' must have 'id' and 'sent_at_ms'");
    }
    return new Once(
        once.optionalText("id", MAX_TEXT).orElseThrow(),
        once.number(SENT_AT, 0, 0, MAX_TIME_MS),
        once.flag("retry"));
  }

  /**
   * Returns these conditions with ids that only the holders of grants named {@code grant} share. By
   * repeating another caller's id, a holder could otherwise test guesses of that write's value.
   */
  Preconditions ofHolder(String grant) {
    UnaryOperator<String> own = text -> Sha256.hexOf(grant + " " + text);
    return new Preconditions(
        isAbsent,
        version,
        id.map(own),
        once.map(call -> new Once(own.apply(call.id()), call.sentAtMs(), call.isRetry())));
  }

  /** Whether the request asks for more than a plain write. */
  boolean areThere() {
    return isConditional() || id.isPresent();
  }

  /** Whether the request says what has to be there. */
  boolean isConditional() {
    return isAbsent || version.isPresent();
  }

  /** The condition; one that always holds where the request has none. */
  Condition condition() {
    return isAbsent ? Condition.ABSENT : version.map(Condition::version).orElse(Condition.NONE);
  }
}
