package io.novakms.http.exchange;

import io.novakms.model.KmsException;
import jakarta.servlet.ServletInputStream;
import jakarta.servlet.http.HttpServletRequest;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;

/**
 * The body of a request while it arrives, and then. One that is longer than is allowed is kept up
 * to one byte more, which shows that it is; where its length was declared, nothing of it is kept.
 * What is not kept is read, too, up to {@value #MOST_DROPPED} bytes, so that the client can read
 * its answer. For one thread at a time.
 */
final class RequestBody {
  private static final long MOST_DROPPED = 16 << 20;
  private static final int BUFFER = 8192;

  private final long declared;
  private final long limit;
  private final HeldBytes bytes;
  private long received;
  private boolean over;
  private boolean cutOff;
  private boolean leftUnread;

  private RequestBody(long declared, long limit, HeldBytes bytes) {
    this.declared = declared;
    this.limit = limit;
    this.bytes = bytes;
  }

  /**
   * The body of {@code request}, unread.
   *
   * @param limit how long it may be
   * @param memory charged for what is kept
   */
  static RequestBody of(HttpServletRequest request, long limit, MemoryBudget.Reservation memory) {
    long declared = request.getContentLengthLong();
    return new RequestBody(
        declared, limit, new HeldBytes(memory, declared > limit ? 0 : limit + 1));
  }

  /** Whether {@code request} has a body, as far as its head tells. */
  static boolean isIn(HttpServletRequest request) {
    long declared = request.getContentLengthLong();
    // In HTTP/2 a body needs no header.
    return declared > 0
        || declared < 0
            && (isChunked(request)
                || request.getProtocol().startsWith("HTTP/2")
                    && !request.getMethod().equals("GET")
                    && !request.getMethod().equals("HEAD"));
  }

  /** Whether {@code request} says by chunks where its body ends. */
  static boolean isChunked(HttpServletRequest request) {
    return request.getHeader("Transfer-Encoding") != null;
  }

  /**
   * Whether {@code request} says in two ways where its body ends (RFC 9112, section 6.1): what
   * stands before the node could have read another request than the node does.
   */
  static boolean hasTwoLengths(HttpServletRequest request) {
    return isChunked(request) && request.getHeader("Content-Length") != null;
  }

  /**
   * Whether none of it is to be read: it is longer than all that is dropped, or too long and its
   * client waits for a word before it sends it.
   */
  boolean isUnwanted(HttpServletRequest request) {
    return declared > limit + MOST_DROPPED
        || declared > limit && request.getHeader("Expect") != null;
  }

  /**
   * Reads what has arrived already, which never waits. Nothing of a body whose length was not
   * declared: where all of it is read so, WildFly never says that it is all.
   */
  void readArrived(InputStream in) throws IOException {
    if (declared >= 0) {
      read(in, () -> in.available() > 0);
    }
  }

  /** Reads while there is something to; returns whether no more is to come, or wanted. */
  boolean readWhileReady(ServletInputStream in) throws IOException {
    return read(in, in::isReady);
  }

  /** Reads, and waits, until no more is to come, or wanted. */
  void readAll(InputStream in) throws IOException {
    read(in, () -> true);
  }

  /** Whether there is something to read, or it is waited for. */
  @FunctionalInterface
  private interface Readiness {
    boolean mayRead() throws IOException;
  }

  /** As {@link #readWhileReady}; throws an {@link IOException} however the server fails. */
  private boolean read(InputStream in, Readiness readiness) throws IOException {
    byte[] buffer = new byte[declared > 0 ? (int) Math.min(declared, BUFFER) : BUFFER];
    // A server may say that a body is finished while bytes of it are unread: its length counts.
    try {
      while (!isDone() && readiness.mayRead()) {
        int count = in.read(buffer);
        if (count < 0) {
          ended();
        } else {
          received += count;
          bytes.append(buffer, 0, count);
        }
      }
    } catch (RuntimeException e) {
      // Payara's CancelledKeyException: the client has ended the connection meanwhile.
      throw new IOException("the connection failed", e);
    }
    return isDone();
  }

  /** Whether all is here, or no more of it is wanted. */
  boolean isDone() {
    return over || received == declared || received > limit + MOST_DROPPED;
  }

  /** No more comes. */
  void ended() {
    over = true;
    cutOff |= declared >= 0 && received < declared;
  }

  /** The connection failed before all had come. */
  void failed() {
    over = true;
    cutOff = true;
  }

  /** None of it is read, whatever its length. */
  void leaveUnread() {
    leftUnread = true;
  }

  /** Whether the connection still carries a part of it, which is not read. */
  boolean isLeftUnread() {
    return leftUnread || (declared >= 0 ? received < declared : received > limit + MOST_DROPPED);
  }

  /** How many bytes of it are kept. */
  int length() {
    return bytes.length();
  }

  /**
   * Copies at most {@code count} kept bytes from {@code position} on.
   *
   * @return how many; -1 where none is left
   * @throws IOException where it is not all that was sent
   * @throws KmsException UNAVAILABLE, RATE_LIMITED or TOO_LARGE where there was no memory for it
   */
  int read(int position, byte[] to, int offset, int count) throws IOException {
    if (cutOff) {
      throw new EOFException("the body is shorter than its Content-Length");
    }
    if (bytes.refusal().isPresent()) {
      throw bytes.refusal().get();
    }
    return bytes.read(position, to, offset, count);
  }

  /** Keeps nothing of it any more. */
  void drop() {
    bytes.clear();
  }
}
