package io.novakms.tool;

import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/** Turns what is wrong with a user's input into a {@link ToolException}. */
public final class Checks {
  private Checks() {}

  /** Ends the command with the message {@code otherwise}, unless the condition {@code holds}. */
  public static void require(boolean holds, String otherwise) {
    if (!holds) {
      throw new ToolException(otherwise);
    }
  }

  /**
   * Returns the result of {@code parser}.
   *
   * @param problem precedes the message of the parser's {@link IllegalArgumentException}
   */
  public static <T> T parsed(String problem, Supplier<T> parser) {
    try {
      return parser.get();
    } catch (IllegalArgumentException e) {
      throw new ToolException(problem + ": " + e.getMessage());
    }
  }

  /** Parses the value of {@code option}, if it was given. */
  public static <T> Optional<T> parsed(
      String option, Optional<String> text, Function<String, T> parser) {
    return parsed(option + " is invalid", () -> text.map(parser));
  }
}
