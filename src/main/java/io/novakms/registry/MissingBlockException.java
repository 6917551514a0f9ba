package io.novakms.registry;

import io.novakms.registry.rpc.ChainException;

/** The providers do not show the block at which a caller was seen removed. */
final class MissingBlockException extends ChainException {
  private static final long serialVersionUID = 1L;

  MissingBlockException(String message) {
    super(message);
  }
}
