package io.novakms.attestation;

/**
 * An attestation document proves nothing. The message says why in plain words, and may be shown to
 * whoever sent the document.
 */
public final class AttestationException extends Exception {
  private static final long serialVersionUID = 1L;

  /** A document that fails for the reason in {@code message}. */
  public AttestationException(String message) {
    super(message);
  }

  /** As above, with {@code cause} for the log. */
  AttestationException(String message, Throwable cause) {
    super(message, cause);
  }
}
