package io.novakms.config;

/**
 * A text is not what a setting takes. Its message says what is wrong with it, follows the setting's
 * name and a colon, and has nothing of the text that could be secret.
 */
final class InvalidValueException extends IllegalArgumentException {
  private static final long serialVersionUID = 1L;

  InvalidValueException(String message) {
    super(message);
  }

  /** Throws one with the message {@code otherwise}, unless {@code condition} holds. */
  static void require(boolean condition, String otherwise) {
    if (!condition) {
      throw new InvalidValueException(otherwise);
    }
  }
}
