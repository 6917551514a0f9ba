package io.novakms.admin;

/**
 * An operator's mistake. It has its own type because any other exception, including an {@link
 * IllegalArgumentException}, is a fault of this node.
 */
final class UnfitArgument extends RuntimeException {
  private static final long serialVersionUID = 1L;

  UnfitArgument(String message) {
    super(message);
  }
}
