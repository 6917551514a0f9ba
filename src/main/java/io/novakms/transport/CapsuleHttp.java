package io.novakms.transport;

import io.novakms.config.TypedUrl;
import io.novakms.tee.CapsuleTransport;
import io.novakms.tee.TeeCaller;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingDeque;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingDeque;
import java.util.function.Supplier;
import javax.net.ssl.SSLSocketFactory;

/**
 * HTTP to the Capsule API: no proxy is used, since the API is on this machine, and no request is
 * sent twice, since it opens an envelope only once. A request of an app takes up to three of these
 * calls, so they are made on plain sockets, by the thread that asks: a client for all that HTTP can
 * do takes several times as much of the processors.
 */
public final class CapsuleHttp implements CapsuleTransport {
  /** As many connections as requests are served at once. */
  private static final int IDLE_CONNECTIONS = 32;

  /** After that the API may have closed one. */
  private static final long IDLE_NANOS = Duration.ofSeconds(4).toNanos();

  private final URI base;
  private final Duration timeout;
  private final Supplier<SSLSocketFactory> tls;
  private final BlockingDeque<CapsuleConnection> idle = new LinkedBlockingDeque<>(IDLE_CONNECTIONS);
  private final CapsuleTurns turns = new CapsuleTurns(IDLE_CONNECTIONS);

  // The API has few paths: the head of each is written once.
  private final Map<String, byte[]> heads = new ConcurrentHashMap<>();

  /** A transport that trusts the same authorities as the other connections of {@code outbound}. */
  public CapsuleHttp(String base, Duration timeout, Outbound outbound) {
    this.tls = outbound.tls()::sockets;
    this.base = URI.create(base);
    this.timeout = timeout;
  }

  /** A virtual thread sends only when it needs the answer, so it waits without a connection. */
  @Override
  public Pending send(String path, Optional<byte[]> json, long limit) {
    return Thread.currentThread().isVirtual()
        ? () -> callInTurn(path, json, limit)
        : sendNow(path, json, limit, System.nanoTime() + timeout.toNanos());
  }

  private Answer callInTurn(String path, Optional<byte[]> json, long limit) throws IOException {
    long end = System.nanoTime() + timeout.toNanos();
    Pending call = () -> sendNow(path, json, limit, end).get();
    Optional<Object> caller = TeeCaller.current();
    return caller.isPresent() ? turns.inTurnOf(caller.get(), end, call) : turns.inTurn(end, call);
  }

  private Pending sendNow(String path, Optional<byte[]> json, long limit, long end) {
    try {
      if (Thread.currentThread().isInterrupted()) {
        throw new InterruptedIOException("interrupted");
      }
      CapsuleConnection connection = connect(end);
      String line = (json.isPresent() ? "POST " : "GET ") + path;
      connection.write(heads.computeIfAbsent(line, this::head), json, end);
      return () -> answer(connection, limit);
    } catch (IOException e) {
      return () -> {
        throw e;
      };
    }
  }

  private Answer answer(CapsuleConnection connection, long limit) throws IOException {
    boolean isKept = false;
    try {
      Answer answer = connection.read(limit);
      isKept = connection.isReusable() && idle.offerFirst(connection);
      return answer;
    } finally {
      if (!isKept) {
        connection.close();
      }
    }
  }

  /** The connection that was used last, or else a new one: the others are idle for longer still. */
  private CapsuleConnection connect(long end) throws IOException {
    for (CapsuleConnection last = idle.pollFirst(); last != null; last = idle.pollFirst()) {
      if (System.nanoTime() - last.lastUsed() < IDLE_NANOS) {
        return last;
      }
      last.close();
    }
    return CapsuleConnection.open(base, tls, end);
  }

  /** What each request to a path begins with. */
  private byte[] head(String line) {
    String host = TypedUrl.host(base) + (TypedUrl.port(base) < 0 ? "" : ":" + TypedUrl.port(base));
    int path = line.indexOf('/');
    String target = line.substring(0, path) + base.getRawPath() + line.substring(path);
    String accept = "Accept: application/json, application/cbor\r\nAccept-Encoding: identity\r\n";
    return (target + " HTTP/1.1\r\nHost: " + host + "\r\n" + accept)
        .getBytes(StandardCharsets.US_ASCII);
  }
}
