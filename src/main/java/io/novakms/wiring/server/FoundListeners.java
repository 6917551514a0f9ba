package io.novakms.wiring.server;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.Optional;

/**
 * The result of a search for the server's HTTPS listeners.
 *
 * @param monitored the listeners whose key stores the node can open
 * @param obstacle why the node cannot monitor every listener; empty if it can
 * @param probed the address of a listener whose certificate only a handshake reveals
 */
record FoundListeners(
    List<TlsListener> monitored, Optional<String> obstacle, Optional<InetSocketAddress> probed) {
  static final FoundListeners NONE =
      new FoundListeners(List.of(), Optional.empty(), Optional.empty());

  /** Returns the result for a server that also has the HTTPS listeners named in {@code others}. */
  static FoundListeners of(List<TlsListener> monitored, List<String> others) {
    String obstacle =
        "the server does not give it the key store file and password of listener "
            + String.join(" and ", others);
    return new FoundListeners(
        monitored, others.isEmpty() ? Optional.empty() : Optional.of(obstacle), Optional.empty());
  }

  /** Returns the result for a server that does not show its listeners. */
  static FoundListeners hidden(String why) {
    return new FoundListeners(List.of(), Optional.of(why), Optional.empty());
  }

  /** Returns the result for a server of which only the address of its listener is known. */
  static FoundListeners at(InetSocketAddress address) {
    return new FoundListeners(List.of(), Optional.empty(), Optional.of(address));
  }
}
