package io.novakms.transport;

import io.novakms.config.HttpProxy;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A connection through a proxy by {@code CONNECT} (RFC 9110, section 9.3.6): once it is connected,
 * its bytes are those of the host. The host's name goes to the proxy as it is, and no name server
 * is asked for it. To be connected takes the time-out at most, the proxy's own work included: some
 * say nothing for minutes where the host is silent.
 *
 * <p>OkHttp's own tunnels have no such limit, and don't tell why a proxy refused.
 */
final class ProxySocket extends Socket {
  private static final Pattern STATUS =
      Pattern.compile("HTTP/1\\.[01] ([0-9]{3})\\b.*", Pattern.DOTALL);
  private static final Pattern LENGTH =
      Pattern.compile("(?is).*\r\ncontent-length:[ \t]*([0-9]{1,9})[ \t]*\r\n.*");
  private static final String HEAD_END = "\r\n\r\n";
  private static final int MAX_HEAD_BYTES = 16_384;
  private static final int MAX_BODY_BYTES = 1_024;
  private static final int SUCCESS = 2;
  private static final int MILLIS_PER_ADDRESS = 1_000;

  private final HttpProxy proxy;

  /** Not connected yet. */
  ProxySocket(HttpProxy proxy) {
    this.proxy = proxy;
  }

  /**
   * Connects to {@code host} through the proxy.
   *
   * @param host its name, or its address, and the port
   * @param timeout in milliseconds
   * @throws ProxyException where the proxy can't be reached, refuses, or takes longer
   */
  @Override
  public void connect(SocketAddress host, int timeout) throws IOException {
    long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeout);
    try {
      super.connect(proxyAddress(timeout), timeout);
    } catch (IOException e) {
      throw ProxyException.unreachable(proxy, e);
    }
    int usual = getSoTimeout();
    try {
      getOutputStream().write(request((InetSocketAddress) host));
      accept(end);
    } catch (SocketTimeoutException e) {
      throw ProxyException.silent(proxy, timeout);
    }
    setSoTimeout(usual);
  }

  /** A socket can't connect twice, so other sockets find an address that accepts connections. */
  private InetSocketAddress proxyAddress(int timeout) throws IOException {
    InetAddress[] all = InetAddress.getAllByName(proxy.host());
    for (int i = 0; all.length > 1 && i < all.length; i++) {
      InetSocketAddress address = new InetSocketAddress(all[i], proxy.port());
      if (accepts(address, Math.min(timeout / (all.length + 1) + 1, MILLIS_PER_ADDRESS))) {
        return address;
      }
    }
    return new InetSocketAddress(all[0], proxy.port());
  }

  private static boolean accepts(InetSocketAddress address, int millis) {
    try (Socket trial = new Socket()) {
      trial.connect(address, millis);
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  private byte[] request(InetSocketAddress to) {
    String name = to.getHostString();
    String host = (name.contains(":") ? "[" + name + "]" : name) + ":" + to.getPort();
    String authorization =
        proxy.authorization().map(it -> "\r\nProxy-Authorization: " + it.reveal()).orElse("");
    return ("CONNECT " + host + " HTTP/1.1\r\nHost: " + host + authorization + HEAD_END)
        .getBytes(StandardCharsets.ISO_8859_1);
  }

  private void accept(long end) throws IOException {
    String head = read(MAX_HEAD_BYTES, end);
    Matcher status = STATUS.matcher(head);
    if (!status.matches() || !head.endsWith(HEAD_END)) {
      throw ProxyException.garbled(proxy);
    }
    int code = Integer.parseInt(status.group(1));
    if (code / 100 != SUCCESS) {
      Matcher length = LENGTH.matcher(head);
      int body = length.matches() ? Integer.parseInt(length.group(1)) : 0;
      throw ProxyException.refused(proxy, code, read(Math.min(body, MAX_BODY_BYTES), end));
    }
  }

  /** Up to {@code most} bytes, or a head; one by one, as what follows it is the host's. */
  private String read(int most, long end) throws IOException {
    InputStream in = getInputStream();
    StringBuilder text = new StringBuilder();
    while (text.length() < most && text.indexOf(HEAD_END, text.length() - HEAD_END.length()) < 0) {
      long left = TimeUnit.NANOSECONDS.toMillis(end - System.nanoTime());
      if (left <= 0) {
        throw new SocketTimeoutException();
      }
      setSoTimeout((int) left);
      int next = in.read();
      if (next < 0) {
        break;
      }
      text.append((char) next);
    }
    return text.toString();
  }
}
