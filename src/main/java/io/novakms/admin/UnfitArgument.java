package io.novakms.admin;

import io.novakms.model.KmsException;
import io.novakms.model.Parsing;
import java.util.function.Supplier;

/**
 * An operator's mistake. It has its own type because any other exception, including an {@link
 * IllegalArgumentException}, is a fault of this node.
 */
final class UnfitArgument extends KmsException {
  private static final long serialVersionUID = 1L;

  UnfitArgument(String message) {
    super(Kind.BAD_REQUEST, message);
  }

  /**
   * Returns the result of {@code parser}, or states {@code requirement} if it rejects its input.
   */
  static <T> T unlessParsed(Supplier<T> parser, String requirement) {
    return Parsing.attempt(parser).orElseThrow(() -> new UnfitArgument(requirement));
  }
}
