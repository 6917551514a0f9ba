package io.novakms.dev.capsule;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;

/**
 * The address at which the servers of a development cluster listen.
 *
 * @param address one address of this machine, or the wildcard for all
 */
public record ListenAddress(InetAddress address) {
  /** The default, which no other machine can reach. */
  public static final ListenAddress LOOPBACK =
      new ListenAddress(new InetSocketAddress("127.0.0.1", 0).getAddress());

  /** Returns the URL that clients are given. For the wildcard, that is the loopback address. */
  public URI url(int port) {
    if (address.isAnyLocalAddress()) {
      return LOOPBACK.url(port);
    }
    String host = address.getHostAddress();
    return URI.create(
        "http://" + (address instanceof Inet6Address ? "[" + host + "]" : host) + ":" + port);
  }
}
