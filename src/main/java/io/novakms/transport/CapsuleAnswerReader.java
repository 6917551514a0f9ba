package io.novakms.transport;

import io.novakms.tee.CapsuleTransport.Answer;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;

/**
 * Reads the answers of a connection, one after the other (RFC 9112). Each has one reading or none:
 * where its length is said twice, or a line is not as it has to be, nothing is guessed. Not
 * thread-safe.
 */
final class CapsuleAnswerReader {
  private static final int MAX_LINE_BYTES = 4096;
  private static final int MAX_HEADERS = 100;
  private static final int NO_CONTENT = 204;
  private static final int NOT_MODIFIED = 304;
  private static final int HEX = 16;

  private final Source source;
  private final byte[] buffer = new byte[MAX_LINE_BYTES];
  private int next;
  private int filled;
  private boolean isReusable;

  /** Where the bytes come from. */
  @FunctionalInterface
  interface Source {
    /** Puts some into {@code bytes}, and returns how many; -1 where no more come. */
    int read(byte[] bytes) throws IOException;
  }

  CapsuleAnswerReader(Source source) {
    this.source = source;
  }

  /** Whether another answer can follow the last one. */
  boolean isReusable() {
    return isReusable && next == filled;
  }

  /** The next answer, whose body has at most {@code limit} bytes. */
  Answer read(long limit) throws IOException {
    isReusable = false;
    String first = line();
    if (!first.startsWith("HTTP/1.") || first.length() < 12 || first.charAt(8) != ' ') {
      throw unreadable("its first line");
    }
    int status = (int) number(first.substring(9, 12), 10);
    if (status < 200) {
      throw unreadable("its status, which is informational (1xx)");
    }
    Head head = head();
    isReusable = first.charAt(7) == '1' && !head.closes() && head.hasEnd();
    ByteArrayOutputStream body = new ByteArrayOutputStream();
    if (status == NO_CONTENT || status == NOT_MODIFIED) {
      return new Answer(status, body.toByteArray());
    }
    if (head.isChunked()) {
      chunks(body, limit);
    } else {
      copy(head.length(), body, limit);
    }
    return new Answer(status, body.toByteArray());
  }

  /**
   * What of an answer's head matters here.
   *
   * @param length of the body; the largest number where only the connection's end tells it
   */
  private record Head(long length, boolean isChunked, boolean closes) {
    boolean hasEnd() {
      return isChunked || length != Long.MAX_VALUE;
    }
  }

  private Head head() throws IOException {
    long length = Long.MAX_VALUE;
    boolean isChunked = false;
    boolean closes = false;
    int headers = 0;
    for (String line = line(); !line.isEmpty(); line = line()) {
      int colon = line.indexOf(':');
      // A blank before the name would continue the line above.
      if (colon <= 0 || line.charAt(0) <= ' ' || line.charAt(colon - 1) <= ' ') {
        throw unreadable("a header");
      }
      String value = line.substring(colon + 1).strip();
      boolean hasLength = isChunked || length != Long.MAX_VALUE;
      if (isNamed("Content-Length", line, colon)) {
        length = hasLength ? -1 : number(value, 10);
      } else if (isNamed("Transfer-Encoding", line, colon)) {
        length = hasLength || !value.equalsIgnoreCase("chunked") ? -1 : length;
        isChunked = true;
      } else if (isNamed("Connection", line, colon)) {
        closes |= !value.equalsIgnoreCase("keep-alive");
      }
      if (length < 0 || ++headers > MAX_HEADERS) {
        throw unreadable("its length");
      }
    }
    return new Head(length, isChunked, closes);
  }

  private static boolean isNamed(String name, String line, int colon) {
    return colon == name.length() && line.regionMatches(true, 0, name, 0, colon);
  }

  private void chunks(ByteArrayOutputStream body, long limit) throws IOException {
    long length;
    do {
      String line = line();
      int end = line.indexOf(';');
      length = number((end < 0 ? line : line.substring(0, end)).strip(), HEX);
      copy(length, body, limit);
      if (length > 0 && !line().isEmpty()) {
        throw unreadable("a chunk");
      }
    } while (length > 0);
    head();
  }

  /** Appends {@code length} bytes to {@code body}, or all that come where that is the largest. */
  private void copy(long length, ByteArrayOutputStream body, long limit) throws IOException {
    for (long left = length; left > 0; ) {
      if (next == filled && !fill()) {
        if (length == Long.MAX_VALUE) {
          return;
        }
        throw new EOFException("the connection ended within an answer");
      }
      int now = (int) Math.min(left, filled - next);
      if (body.size() + now > limit) {
        throw new IOException("the answer is longer than " + limit + " bytes");
      }
      body.write(buffer, next, now);
      next += now;
      left -= now;
    }
  }

  /** The next line, without its end. */
  private String line() throws IOException {
    String line = "";
    while (true) {
      if (next == filled && !fill()) {
        throw new EOFException("the connection ended within an answer's head");
      }
      int from = next;
      while (next < filled && buffer[next] != '\n') {
        next++;
      }
      String part = new String(buffer, from, next - from, StandardCharsets.ISO_8859_1);
      line = line.isEmpty() ? part : line + part;
      if (line.length() > MAX_LINE_BYTES) {
        throw unreadable("a line that is too long");
      }
      if (next < filled) {
        next++;
        int end = line.length() - 1;
        if (end < 0 || line.charAt(end) != '\r') {
          throw unreadable("the end of a line");
        }
        return line.substring(0, end);
      }
    }
  }

  private boolean fill() throws IOException {
    next = 0;
    filled = Math.max(source.read(buffer), 0);
    return filled > 0;
  }

  private static long number(String digits, int radix) throws IOException {
    try {
      if (digits.isEmpty() || Character.digit(digits.charAt(0), radix) < 0) {
        throw unreadable("a number");
      }
      return Long.parseLong(digits, radix);
    } catch (NumberFormatException e) {
      throw unreadable("a number");
    }
  }

  private static IOException unreadable(String what) {
    return new IOException("the response is not valid HTTP/1.1; the fault is in " + what);
  }
}
