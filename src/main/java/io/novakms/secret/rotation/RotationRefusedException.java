package io.novakms.secret.rotation;

import io.novakms.model.KmsException;
import java.util.List;

/** A step of a rotation was refused. It names every problem, and what to do about each. */
public final class RotationRefusedException extends KmsException {
  /** The error code. */
  public static final String CODE = "rotation_refused";

  private static final long serialVersionUID = 1L;

  /** Creates a refusal for at least one problem. */
  public RotationRefusedException(List<String> problems) {
    super(Kind.CONFLICT, CODE, String.join("; ", problems));
  }

  RotationRefusedException(String problem) {
    this(List.of(problem));
  }
}
