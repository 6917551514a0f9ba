package io.novakms.sync;

import io.novakms.model.KmsException;

/** A response refers to a value that this node lacks, and was not to fetch. */
public final class MissingValueException extends KmsException {
  private static final long serialVersionUID = 1L;

  MissingValueException() {
    super(Kind.UNAVAILABLE, "its response refers to a value that this node has not loaded yet");
  }
}
