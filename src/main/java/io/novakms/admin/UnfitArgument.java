package io.novakms.admin;

import io.novakms.model.KmsException;

/**
 * An operator's mistake. It has its own type because any other exception, including an {@link
 * IllegalArgumentException}, is a fault of this node.
 */
final class UnfitArgument extends KmsException {
  private static final long serialVersionUID = 1L;

  UnfitArgument(String message) {
    super(Kind.BAD_REQUEST, message);
  }
}
