package io.novakms.cli.secret;

import io.novakms.tool.ToolException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/** Decodes text as editors and shells save it, without ever replacing a character of a secret. */
final class SavedText {
  private static final char BYTE_ORDER_MARK = 0xfeff;
  private static final char REPLACEMENT = 0xfffd;

  private SavedText() {}

  /** Returns the text in UTF-8, or in UTF-16 with a byte order mark; otherwise nothing. */
  static Optional<String> decode(byte[] bytes) {
    int mark = bytes.length < 2 ? 0 : (bytes[0] & 0xff) << Byte.SIZE | bytes[1] & 0xff;
    Charset charset =
        mark == 0xfeff || mark == 0xfffe ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8;
    try {
      String text = charset.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
      return Optional.of(text.indexOf(BYTE_ORDER_MARK) == 0 ? text.substring(1) : text);
    } catch (CharacterCodingException e) {
      return Optional.empty();
    }
  }

  /**
   * Returns the text of a file to import.
   *
   * @throws ToolException with the line number, if it has another encoding
   */
  static String require(byte[] file) {
    Optional<String> text = decode(file);
    if (text.isEmpty()) {
      int line = lineOf(new String(file, StandardCharsets.UTF_8), REPLACEMENT);
      throw error(line, "it is not valid UTF-8. Save the file as UTF-8");
    }
    if (text.get().indexOf(0) >= 0) {
      throw error(lineOf(text.get(), 0), "it has a NUL character. Save the file as UTF-8");
    }
    return text.get();
  }

  /** Returns the refusal of a file because of one line. */
  static ToolException error(int line, String problem) {
    return new ToolException("Line " + line + ": " + problem + ". Nothing was stored");
  }

  private static int lineOf(String text, int character) {
    return (int) (text.substring(0, Math.max(0, text.indexOf(character))) + " ").lines().count();
  }
}
