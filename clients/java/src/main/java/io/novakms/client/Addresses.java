package io.novakms.client;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Finds an address of a host that accepts connections, because the JDK's HTTP client tries only the
 * first. Safe for use by many threads.
 */
final class Addresses {
  private static final int MILLIS_PER_ADDRESS = 1000;

  private record Choice(Optional<InetSocketAddress> other, Deadline until) {}

  private final Map<InetSocketAddress, Choice> choices = new ConcurrentHashMap<>();
  private final Duration kept;

  /** Uses another address than the first for {@code kept}, and then looks the name up again. */
  Addresses(Duration kept) {
    this.kept = kept;
  }

  /**
   * Tries the addresses of the unresolved {@code host} in turn, unless it has a recent choice. It
   * opens no connection if there is only one.
   */
  void choose(InetSocketAddress host) {
    Choice known = choices.get(host);
    if (known == null || (known.other().isPresent() && known.until().hasPassed())) {
      choices.put(host, new Choice(search(host), Deadline.in(kept)));
    }
  }

  /** Returns the chosen address of {@code host}, unless that is its first. It never blocks. */
  Optional<InetSocketAddress> other(InetSocketAddress host) {
    return Optional.ofNullable(choices.get(host)).flatMap(Choice::other);
  }

  /** Makes the next {@link #choose} try all addresses again. */
  void forget(InetSocketAddress host) {
    choices.remove(host);
  }

  private static Optional<InetSocketAddress> search(InetSocketAddress host) {
    InetAddress[] all;
    try {
      all = InetAddress.getAllByName(host.getHostString());
    } catch (UnknownHostException e) {
      // The exchange reports that, unless it has an open connection.
      return Optional.empty();
    }
    for (int i = 0; all.length > 1 && i < all.length; i++) {
      InetSocketAddress address = new InetSocketAddress(all[i], host.getPort());
      if (accepts(address)) {
        return i == 0 ? Optional.empty() : Optional.of(address);
      }
    }
    // The network may be merely slow, so the first address gets the exchange's whole time.
    return Optional.empty();
  }

  private static boolean accepts(InetSocketAddress address) {
    try (Socket socket = new Socket(Proxy.NO_PROXY)) {
      socket.connect(address, MILLIS_PER_ADDRESS);
      return true;
    } catch (IOException e) {
      return false;
    }
  }
}
