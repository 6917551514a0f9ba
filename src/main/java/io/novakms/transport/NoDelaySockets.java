package io.novakms.transport;

import io.novakms.config.HttpProxy;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.util.Optional;
import javax.net.SocketFactory;

/**
 * Sockets that send at once what is written (TCP_NODELAY), which OkHttp's own don't: there the end
 * of a request of more than 8 KiB waits until the other side has acknowledged its beginning, which
 * takes 40 ms where that has nothing to say yet (RFC 9293, section 3.7.4).
 */
final class NoDelaySockets extends SocketFactory {
  private final Optional<HttpProxy> proxy;

  /** Sockets that connect through {@code proxy}, where there is one. */
  NoDelaySockets(Optional<HttpProxy> proxy) {
    this.proxy = proxy;
  }

  @Override
  public Socket createSocket() throws SocketException {
    Socket socket = proxy.<Socket>map(ProxySocket::new).orElseGet(Socket::new);
    socket.setTcpNoDelay(true);
    return socket;
  }

  @Override
  public Socket createSocket(String host, int port) throws IOException {
    throw unused();
  }

  @Override
  public Socket createSocket(String host, int port, InetAddress localHost, int localPort)
      throws IOException {
    throw unused();
  }

  @Override
  public Socket createSocket(InetAddress host, int port) throws IOException {
    throw unused();
  }

  @Override
  public Socket createSocket(InetAddress address, int port, InetAddress localAddress, int localPort)
      throws IOException {
    throw unused();
  }

  private static IOException unused() {
    return new IOException("OkHttp connects its sockets itself");
  }
}
