package io.novakms.cli.audit;

import io.novakms.config.TextFile;
import io.novakms.model.Hex;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.PushbackInputStream;
import java.io.Reader;
import java.util.zip.GZIPInputStream;

/** Reads the lines of a {@link TextFile}, which may be damaged or in gzip, in constant memory. */
final class LineReader {
  /** Longer lines are cut off. Docker's longest line has about 100,000 characters. */
  static final int MAX_LINE_CHARS = 1 << 18;

  private final Reader text;
  private final char[] buffer = new char[1 << 14];
  private final StringBuilder line = new StringBuilder();
  private int next;
  private int count;

  /** Thrown for a file in a format that must be converted first. The message says how. */
  static final class UnreadableFormatException extends IOException {
    private static final long serialVersionUID = 1L;

    UnreadableFormatException(String message) {
      super(message);
    }
  }

  LineReader(InputStream file) throws IOException {
    this.text = decoded(file);
  }

  /** Returns the next line without its line feed, or null at the end. */
  String readLine() throws IOException {
    line.setLength(0);
    while (next < count || fill()) {
      char character = buffer[next++];
      if (character == '\n') {
        return line.toString();
      }
      // A crash, or truncating an open log, leaves zeros before the next line.
      boolean isPadding = line.isEmpty() && (character == 0 || character == '\ufeff');
      if (!isPadding && line.length() < MAX_LINE_CHARS) {
        line.append(character);
      }
    }
    return line.isEmpty() ? null : line.toString();
  }

  private boolean fill() throws IOException {
    next = 0;
    count = text.read(buffer);
    return count > 0;
  }

  private static Reader decoded(InputStream file) throws IOException {
    PushbackInputStream bytes = new PushbackInputStream(file, TextFile.MARK_BYTES);
    byte[] first = bytes.readNBytes(TextFile.MARK_BYTES);
    bytes.unread(first);
    String mark = Hex.encode(first);
    if (mark.startsWith("1f8b")) {
      return decoded(new GZIPInputStream(bytes));
    }
    if (mark.matches("28b52ffd|fd377a58|425a683.|504b0304")) {
      throw new UnreadableFormatException("is compressed, but not with gzip. Unpack it first");
    }
    if (mark.equals("4c504b53")) {
      throw new UnreadableFormatException("is a file of journald. Read it with journalctl --file");
    }
    if (mark.matches("((?!00)..00){2}|(00(?!00)..){2}")) {
      // Otherwise every line would be skipped as damaged.
      throw new UnreadableFormatException("is UTF-16 without a byte order mark. Save it as UTF-8");
    }
    return new InputStreamReader(bytes, TextFile.charsetOf(first));
  }
}
