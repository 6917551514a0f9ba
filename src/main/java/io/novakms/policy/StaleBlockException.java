package io.novakms.policy;

import io.novakms.model.KmsException;

/** A deadline that is too far ahead of the newest block, but not of the node's clock. */
public final class StaleBlockException extends KmsException {
  private static final long serialVersionUID = 1L;

  StaleBlockException(String rule) {
    super(
        Kind.UNAVAILABLE,
        "this node's newest block is too old to check 'max_seconds_ahead' of "
            + rule
            + ": try again, try another node, or choose an earlier deadline");
  }
}
