package io.novakms.client;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.ProxySelector;
import java.net.SocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The way to each server: through the environment's proxy or directly, and in both cases to an
 * address that accepts connections. Safe for use by many threads.
 */
final class Routes extends ProxySelector {
  private final EnvironmentProxy proxies;
  private final Addresses addresses = new Addresses(Duration.ofMinutes(1));
  private final Map<InetSocketAddress, Detour> detours = new HashMap<>();

  Routes(EnvironmentProxy proxies) {
    this.proxies = proxies;
  }

  EnvironmentProxy proxies() {
    return proxies;
  }

  /** Chooses the address for {@code url} before an exchange. It may block for some seconds. */
  void prepare(URI url) throws IOException {
    InetSocketAddress hop = firstHop(url);
    addresses.choose(hop);
    if (needsDetour(url) && addresses.other(hop).isPresent()) {
      openDetour(hop);
    }
  }

  /** Records that an exchange with {@code url} got no response. */
  void failed(URI url) {
    addresses.forget(firstHop(url));
  }

  /** Ends all threads and connections. A later exchange opens new ones. */
  synchronized void release() {
    detours.values().forEach(Detour::close);
    detours.clear();
  }

  @Override
  public List<Proxy> select(URI url) {
    InetSocketAddress hop = firstHop(url);
    Optional<InetSocketAddress> other = addresses.other(hop);
    if (other.isEmpty()) {
      return proxies.select(url);
    }
    // A plain HTTP server must accept a request in the form for proxies (RFC 9112, section 3.2.2).
    Optional<InetSocketAddress> next = needsDetour(url) ? detour(hop) : other;
    return List.of(next.map(at -> new Proxy(Proxy.Type.HTTP, at)).orElse(Proxy.NO_PROXY));
  }

  @Override
  public void connectFailed(URI url, SocketAddress address, IOException failure) {
    failed(url);
  }

  private boolean needsDetour(URI url) {
    return Http.isSecure(url) && proxies.address(url).isEmpty();
  }

  private synchronized void openDetour(InetSocketAddress hop) throws IOException {
    if (detour(hop).isEmpty()) {
      detours.put(hop, new Detour(() -> addresses.other(hop)));
    }
  }

  private synchronized Optional<InetSocketAddress> detour(InetSocketAddress hop) {
    return Optional.ofNullable(detours.get(hop))
        .filter(detour -> !detour.isClosed())
        .map(Detour::address);
  }

  private InetSocketAddress firstHop(URI url) {
    return proxies
        .address(url)
        .orElseGet(() -> InetSocketAddress.createUnresolved(url.getHost(), Http.port(url)));
  }
}
