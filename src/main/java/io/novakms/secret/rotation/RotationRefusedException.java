package io.novakms.secret.rotation;

import io.novakms.model.KmsException;

/** A step of a rotation was refused. It names every problem, and what to do about each. */
public final class RotationRefusedException extends KmsException {
  /** The error code. */
  public static final String CODE = "rotation_refused";

  private static final long serialVersionUID = 1L;

  RotationRefusedException(String problems) {
    super(Kind.CONFLICT, CODE, problems);
  }
}
