package io.novakms.config;

import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.util.List;

/**
 * Decodes the files that people save. A file is in UTF-8, unless a byte order mark names another
 * encoding. Nothing is guessed, because a wrong guess changes a path, a password or a hash.
 */
public final class TextFile {
  /** The length of the longest byte order mark. */
  public static final int MARK_BYTES = 4;

  private static final String MARK = "\ufeff";

  /** The mark of UTF-32LE begins with that of UTF-16LE, so the order matters. */
  private static final List<Charset> MARKED =
      List.of(Charset.forName("UTF-32LE"), Charset.forName("UTF-32BE"), UTF_16LE, UTF_16BE);

  private TextFile() {}

  /** Thrown for a file that is not text. The message has none of its content. */
  public static final class EncodingException extends IllegalArgumentException {
    private static final long serialVersionUID = 1L;

    private final int line;

    private EncodingException(String textBefore, String problem) {
      super("it " + problem + ". Save it as UTF-8");
      this.line = (int) (textBefore + " ").lines().count();
    }

    /** Returns the number of the first line with the problem, counted from 1. */
    public int line() {
      return line;
    }

    /** Returns the message for a {@code file} of settings, keys or passwords, with the line. */
    public String messageFor(Object file) {
      return "%s, line %s: %s".formatted(file, line, getMessage())
          + ". To keep a path, password or seed that release 1.11.0 has read from it,"
          + " write U+FFFD for each invalid byte";
    }
  }

  /**
   * Returns the text of {@code file}, without the byte order mark.
   *
   * @throws EncodingException if a byte is invalid, or the text has a NUL character, as UTF-16
   *     without a mark does
   */
  public static String decode(byte[] file) {
    Charset charset = charsetOf(file);
    CharBuffer decoded = CharBuffer.allocate(file.length);
    boolean isInvalid = charset.newDecoder().decode(ByteBuffer.wrap(file), decoded, true).isError();
    String text = decoded.flip().toString();
    if (text.indexOf(0) >= 0) {
      throw new EncodingException(text.substring(0, text.indexOf(0)), "has a NUL character");
    }
    if (isInvalid) {
      throw new EncodingException(text, "is not valid " + charset);
    }
    return text.startsWith(MARK) ? text.substring(1) : text;
  }

  /**
   * Returns the text of {@code file}, with U+FFFD for invalid bytes, and without marks and NUL
   * characters. Use it only for stored formats in ASCII that ignore the text around them, such as
   * PEM: the encoding of a comment must not keep a key from opening.
   */
  public static String decodeLeniently(byte[] file) {
    return new String(file, charsetOf(file)).replace(MARK, "").replace("\0", "");
  }

  /** Returns the encoding of a file that begins with {@code start}. */
  public static Charset charsetOf(byte[] start) {
    for (Charset charset : MARKED) {
      ByteBuffer mark = charset.encode(MARK);
      if (mark.equals(ByteBuffer.wrap(start, 0, Math.min(start.length, mark.remaining())))) {
        return charset;
      }
    }
    return UTF_8;
  }
}
