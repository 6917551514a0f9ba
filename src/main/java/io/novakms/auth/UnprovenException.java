package io.novakms.auth;

import io.novakms.model.KmsException;

/** Credentials that prove nothing. */
public final class UnprovenException extends KmsException {
  private static final long serialVersionUID = 1L;

  private final Refusal flaw;

  UnprovenException(Refusal flaw, String message, Throwable cause) {
    super(Kind.UNAUTHORIZED, message, cause);
    this.flaw = flaw;
  }

  /** Returns what is wrong, no more exactly than the message tells the caller. */
  public Refusal flaw() {
    return flaw;
  }
}
