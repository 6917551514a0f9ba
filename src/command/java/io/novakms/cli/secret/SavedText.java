package io.novakms.cli.secret;

import io.novakms.config.TextFile;
import io.novakms.config.TextFile.EncodingException;
import io.novakms.tool.ToolException;
import java.util.Optional;

/** Reads the text of secrets, and words the refusal of a file to import. */
final class SavedText {
  private SavedText() {}

  /** Returns the text in {@code bytes}, or nothing if they are binary. */
  static Optional<String> decode(byte[] bytes) {
    try {
      return Optional.of(TextFile.decode(bytes));
    } catch (EncodingException e) {
      return Optional.empty();
    }
  }

  /**
   * Returns the text of a file to import.
   *
   * @throws ToolException with the line number, if it has another encoding
   */
  static String require(byte[] file) {
    try {
      return TextFile.decode(file);
    } catch (EncodingException e) {
      throw error(e.line(), e.getMessage());
    }
  }

  /** Returns the refusal of a file because of one line. */
  static ToolException error(int line, String problem) {
    return new ToolException("Line " + line + ": " + problem + ". Nothing was stored");
  }
}
