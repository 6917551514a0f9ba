package io.novakms.transport;

import io.novakms.config.TypedUrl;
import io.novakms.tee.CapsuleTransport.Answer;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import okio.AsyncTimeout;

/**
 * A connection to the Capsule API, for one request after the other. Whatever the other side does,
 * each ends in its time, and no more of an answer is read than its limit. For one thread at a time.
 */
final class CapsuleConnection {
  private static final int HTTPS_PORT = 443;
  private static final int HTTP_PORT = 80;

  /** What the system takes of a request where the other side reads nothing. */
  private static final int TAKEN_AT_ONCE = 8192;

  /** How long it may take at least to read an answer that is here. */
  private static final long READ_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private final Socket socket;
  private final CapsuleAnswerReader answers;
  private long end;
  private long lastUsed;
  private Optional<IOException> unsent = Optional.empty();

  private CapsuleConnection(Socket socket) throws IOException {
    this.socket = socket;
    InputStream in = socket.getInputStream();
    this.answers =
        new CapsuleAnswerReader(
            bytes -> {
              socket.setSoTimeout(millisUntil(end));
              return in.read(bytes);
            });
  }

  /**
   * Connects to the server of {@code url}.
   *
   * @param end when that has to be done, by {@link System#nanoTime}
   */
  static CapsuleConnection open(URI url, Supplier<SSLSocketFactory> tls, long end)
      throws IOException {
    boolean isSecured = url.getScheme().equalsIgnoreCase("https");
    // URI knows neither host nor port if the host has an underscore, as containers' names do.
    String host = TypedUrl.host(url);
    int port = TypedUrl.port(url) >= 0 ? TypedUrl.port(url) : isSecured ? HTTPS_PORT : HTTP_PORT;
    Socket socket = new Socket(Proxy.NO_PROXY);
    try {
      // Else the end of a long request waits until its beginning is acknowledged.
      socket.setTcpNoDelay(true);
      socket.connect(new InetSocketAddress(host, port), millisUntil(end));
      return new CapsuleConnection(
          isSecured ? secured(tls.get(), socket, host, port, end) : socket);
    } catch (IOException e) {
      socket.close();
      throw e;
    }
  }

  private static Socket secured(
      SSLSocketFactory sockets, Socket socket, String host, int port, long end) throws IOException {
    SSLSocket secured = (SSLSocket) sockets.createSocket(socket, host, port, true);
    SSLParameters checked = secured.getSSLParameters();
    checked.setEndpointIdentificationAlgorithm("HTTPS");
    secured.setSSLParameters(checked);
    secured.setSoTimeout(millisUntil(end));
    secured.startHandshake();
    return secured;
  }

  /**
   * Sends a request. Where that fails, {@link #read} says so, unless the answer came before.
   *
   * @param head its first lines
   * @param json its body, if it has one
   * @param end when its answer has to be complete, by {@link System#nanoTime}
   */
  void write(byte[] head, Optional<byte[]> json, long end) {
    this.end = end;
    byte[] body = json.orElse(new byte[0]);
    String rest =
        json.isEmpty()
            ? "\r\n"
            : "Content-Type: application/json\r\nContent-Length: " + body.length + "\r\n\r\n";
    byte[] request =
        ByteBuffer.allocate(head.length + rest.length() + body.length)
            .put(head)
            .put(rest.getBytes(StandardCharsets.US_ASCII))
            .put(body)
            .array();
    try {
      write(request);
    } catch (IOException e) {
      unsent = Optional.of(e);
    }
  }

  private void write(byte[] request) throws IOException {
    if (request.length <= TAKEN_AT_ONCE) {
      socket.getOutputStream().write(request);
      return;
    }
    AsyncTimeout watch =
        new AsyncTimeout() {
          @Override
          protected void timedOut() {
            close();
          }
        };
    watch.timeout(millisUntil(end), TimeUnit.MILLISECONDS);
    watch.enter();
    try {
      socket.getOutputStream().write(request);
    } finally {
      // If the watch has closed the socket, the time-out is the cause of any failure.
      if (watch.exit()) {
        throw new InterruptedIOException("the request was not taken in time");
      }
    }
  }

  /** The answer to what was written, with a body of at most {@code limit} bytes. */
  Answer read(long limit) throws IOException {
    // It may have come long ago, and the caller been busy.
    long now = System.nanoTime();
    end = now + Math.max(end - now, READ_NANOS);
    try {
      Answer answer = answers.read(limit);
      lastUsed = System.nanoTime();
      return answer;
    } catch (IOException e) {
      throw unsent.orElse(e);
    }
  }

  /** Whether it takes another request. */
  boolean isReusable() {
    return unsent.isEmpty() && answers.isReusable();
  }

  /** When the last answer was complete, by {@link System#nanoTime}. */
  long lastUsed() {
    return lastUsed;
  }

  void close() {
    try {
      socket.close();
    } catch (IOException e) {
      // There is nothing left to lose.
    }
  }

  private static int millisUntil(long end) throws SocketTimeoutException {
    long left = TimeUnit.NANOSECONDS.toMillis(end - System.nanoTime());
    if (left <= 0) {
      throw new SocketTimeoutException("no complete answer in time");
    }
    return (int) left;
  }
}
