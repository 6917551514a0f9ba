package io.novakms.wiring.server;

import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A listener of Payara for requests to the application, as its configuration has it.
 *
 * @param name of the listener
 * @param http2 whether it speaks HTTP/2
 * @param bodyOfDelete whether it lets a DELETE have a body
 * @param pool the name of the pool whose threads answer
 */
record PayaraListener(String name, boolean http2, boolean bodyOfDelete, String pool) {
  static final String DOM = "org.glassfish.grizzly.config.dom.";
  private static final String CONFIG = "com.sun.enterprise.config.serverbeans.Config";
  private static final String ADMIN = "admin-listener";

  /** Payara's name of the server that runs, whatever its own name is. */
  private static final String THIS_SERVER = "default-instance-name";

  /** Whether the threads that answer are those that answer apps. */
  boolean isForAll() {
    return pool.equals("http-thread-pool");
  }

  /** Whether the threads that answer are those that the files of server-config give to probes. */
  boolean isForProbes() {
    return pool.equals("health-pool") || pool.equals("admin-thread-pool");
  }

  /**
   * Every listener that is on and has a port, but the administrator's.
   *
   * @throws ReflectiveOperationException where the server is another one than it is taken for
   */
  static List<PayaraListener> all(PayaraServices payara) throws ReflectiveOperationException {
    List<PayaraListener> all = new ArrayList<>();
    for (PayaraObject listener : configured(payara)) {
      of(listener).ifPresent(all::add);
    }
    return all;
  }

  /** Every listener that is configured, as Payara has it. */
  static List<PayaraObject> configured(PayaraServices payara) throws ReflectiveOperationException {
    PayaraObject listeners = server(payara).get("getNetworkConfig").get("getNetworkListeners");
    Class<?> type = payara.type(DOM + "NetworkListener");
    List<?> all = (List<?>) listeners.get("getNetworkListener").value();
    return all.stream().map(listener -> new PayaraObject(type, listener)).toList();
  }

  /** Returns the configuration of the running server. */
  static PayaraObject server(PayaraServices payara) throws ReflectiveOperationException {
    return new PayaraObject(payara.type(CONFIG), payara.get(CONFIG, THIS_SERVER));
  }

  /** Returns Payara's configuration of the listener with this name. */
  static PayaraObject named(PayaraServices payara, String name)
      throws ReflectiveOperationException {
    return server(payara).get("getNetworkConfig").get("getNetworkListener", name);
  }

  /**
   * The URL of a listener on this machine that speaks plain HTTP, by its address: that of a front
   * before that of the probes. Empty where there is none.
   */
  static Optional<URI> plainUrl(PayaraServices payara) throws ReflectiveOperationException {
    Optional<URI> found = Optional.empty();
    for (PayaraObject listener : configured(payara)) {
      boolean isPlain = !listener.get("findHttpProtocol").isOn("getSecurityEnabled");
      Optional<PayaraListener> open = isPlain ? of(listener) : Optional.empty();
      if (open.isPresent() && (found.isEmpty() || open.get().isForAll())) {
        found = Optional.of(url(listener.text("getAddress"), listener.text("getPort")));
      }
    }
    return found;
  }

  private static URI url(String address, String port) {
    boolean isAny = address == null || address.equals("0.0.0.0") || address.equals("::");
    return URI.create("http://" + (isAny ? "127.0.0.1" : address) + ":" + port);
  }

  private static Optional<PayaraListener> of(PayaraObject listener)
      throws ReflectiveOperationException {
    String name = listener.text("getName");
    if (name.equals(ADMIN) || !listener.isOn("getEnabled") || !isPort(listener.text("getPort"))) {
      return Optional.empty();
    }
    PayaraObject http = listener.get("findHttpProtocol").get("getHttp");
    boolean bodyOfDelete = http.isOn("getAllowPayloadForUndefinedHttpMethods");
    String pool = listener.get("findThreadPool").text("getName");
    return Optional.of(new PayaraListener(name, http.isOn("getHttp2Enabled"), bodyOfDelete, pool));
  }

  /** Whether a port was chosen. Where none was, it is 0, or still the variable that nobody set. */
  static boolean isPort(String value) {
    return value.matches("[1-9][0-9]{0,4}");
  }
}
