package io.novakms.grant;

import io.novakms.model.KmsException;

/** The refusal of something that a holder's grant does not allow. */
public final class NotGrantedException extends KmsException {
  private static final long serialVersionUID = 1L;

  private final String sealedMessage;

  private NotGrantedException(String message, String sealedMessage) {
    super(Kind.FORBIDDEN, "not_granted", message, null);
    this.sealedMessage = sealedMessage;
  }

  /** Returns the refusal of {@code what}, which no right allows. It must contain no name. */
  public static NotGrantedException never(String what) {
    String message = "no grant allows " + what + ": use the keys of one of the app's instances";
    return new NotGrantedException(message, message);
  }

  /** Returns the refusal of a request that {@code needed} would allow. */
  public static NotGrantedException lacking(Right needed) {
    if (Right.isReserved(needed.name())) {
      return never("this reserved name");
    }
    String message = "the grant lacks the right '%s': have the app issue one that has it";
    return new NotGrantedException(
        message.formatted(needed.kind().word()), message.formatted(needed.text()));
  }

  /** Returns the message with the missing right's name, which only the holder may read. */
  public String sealedMessage() {
    return sealedMessage;
  }
}
