package io.novakms.cli.prompt;

import java.util.Optional;

/** Asks the user a question. */
public interface Prompt {
  /** The kind of answer that a question expects. */
  enum Kind {
    /** One line, which is shown. */
    CONFIRMATION,
    /** One hidden line. */
    PASSWORD,
    /** Hidden text that ends with Enter. It has several lines only if they were pasted. */
    VALUE,
    /** Hidden text that ends with Ctrl-D. */
    FILE
  }

  /**
   * Returns the user's whole answer, or nothing if the input ended without one.
   *
   * @throws io.novakms.tool.ToolException if the answer may be incomplete or damaged, or has more
   *     than {@code maxBytes} in UTF-8
   */
  Optional<String> ask(String question, Kind kind, int maxBytes);

  /** Returns whether standard output goes to a terminal too. */
  default boolean showsOutput() {
    return true;
  }
}
