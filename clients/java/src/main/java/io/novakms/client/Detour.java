package io.novakms.client;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * A tunnel on loopback to one address of one HTTPS server.
 *
 * <p>The JDK's HTTP client can't be told which address of a name to use, but it can be given a
 * proxy. TLS stays between that client and the server, and checks the server's name. The tunnel
 * ignores the target that it is asked for, so other programs can reach nothing else through it.
 */
final class Detour implements Closeable {
  private static final byte[] ESTABLISHED =
      "HTTP/1.1 200 OK\r\n\r\n".getBytes(StandardCharsets.US_ASCII);
  private static final int END_OF_HEAD = 0x0d0a0d0a;
  private static final int MAX_HEAD_BYTES = 8192;
  private static final int MAX_SOCKETS = 256;
  private static final int OPEN_MILLIS = 10_000;
  private static final int IDLE_MILLIS = 60_000;

  private final Supplier<Optional<InetSocketAddress>> target;
  private final ServerSocket listener;
  private final Set<Socket> sockets = ConcurrentHashMap.newKeySet();

  /** Starts to listen. Each new connection goes to the address that {@code target} gives then. */
  Detour(Supplier<Optional<InetSocketAddress>> target) throws IOException {
    this.target = target;
    this.listener = new ServerSocket(0, MAX_SOCKETS, InetAddress.getLoopbackAddress());
    Http.daemon(this::accept).start();
  }

  /** Returns the address to use as a proxy. */
  InetSocketAddress address() {
    return (InetSocketAddress) listener.getLocalSocketAddress();
  }

  boolean isClosed() {
    return listener.isClosed();
  }

  /** Ends all connections and threads. */
  @Override
  public void close() {
    end(listener);
    sockets.forEach(this::end);
  }

  private void accept() {
    try {
      listener.setSoTimeout(IDLE_MILLIS);
      while (true) {
        acceptOne();
      }
    } catch (IOException e) {
      close();
    }
  }

  private void acceptOne() throws IOException {
    try {
      Socket client = listener.accept();
      if (sockets.size() < MAX_SOCKETS) {
        sockets.add(client);
        Http.daemon(() -> serve(client)).start();
      } else {
        end(client);
      }
    } catch (SocketTimeoutException e) {
      // An unused tunnel ends, because the app may have dropped its client without closing it.
      if (sockets.isEmpty()) {
        throw e;
      }
    }
  }

  private void serve(Socket client) {
    Socket server = new Socket(Proxy.NO_PROXY);
    sockets.add(server);
    try {
      client.setSoTimeout(OPEN_MILLIS);
      skipHead(client.getInputStream());
      client.setSoTimeout(0);
      server.connect(target.get().orElseThrow(IOException::new), OPEN_MILLIS);
      client.getOutputStream().write(ESTABLISHED);
    } catch (IOException e) {
      end(client);
      end(server);
      return;
    }
    Http.daemon(() -> relay(server, client)).start();
    relay(client, server);
  }

  private static void skipHead(InputStream in) throws IOException {
    int last = 0;
    for (int count = 0; last != END_OF_HEAD; count++) {
      int next = in.read();
      if (next < 0 || count == MAX_HEAD_BYTES) {
        throw new IOException("no request for a tunnel");
      }
      last = last << Byte.SIZE | next;
    }
  }

  private void relay(Socket from, Socket to) {
    try {
      to.setTcpNoDelay(true);
      from.getInputStream().transferTo(to.getOutputStream());
    } catch (IOException e) {
      // The HTTP client reports the closed connection.
    } finally {
      end(from);
      end(to);
    }
  }

  private void end(Closeable socket) {
    sockets.remove(socket);
    try {
      socket.close();
    } catch (IOException e) {
      // Nothing is left to release.
    }
  }
}
