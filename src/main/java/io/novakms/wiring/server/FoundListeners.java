package io.novakms.wiring.server;

import java.util.List;
import java.util.Optional;

/**
 * The result of a search for the server's HTTPS listeners.
 *
 * @param monitored the listeners whose key stores the node can open
 * @param obstacle why the node cannot monitor every listener; empty if it can
 */
record FoundListeners(List<TlsListener> monitored, Optional<String> obstacle) {
  static final FoundListeners NONE = new FoundListeners(List.of(), Optional.empty());

  /** Returns the result for a server that also has the HTTPS listeners named in {@code others}. */
  static FoundListeners of(List<TlsListener> monitored, List<String> others) {
    String obstacle =
        "the server does not give it the key store file and password of listener "
            + String.join(" and ", others);
    return new FoundListeners(
        monitored, others.isEmpty() ? Optional.empty() : Optional.of(obstacle));
  }

  /** Returns the result for a server that does not show its listeners. */
  static FoundListeners hidden(String why) {
    return new FoundListeners(List.of(), Optional.of(why));
  }
}
