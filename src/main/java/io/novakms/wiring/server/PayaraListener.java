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
  static final String CONFIG = "com.sun.enterprise.config.serverbeans.Config";
  private static final String ADMIN = "admin-listener";

  /** Payara's name of the server that runs, whatever its own name is. */
  static final String THIS_SERVER = "default-instance-name";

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
    for (Object listener : configured(payara)) {
      of(payara, listener).ifPresent(all::add);
    }
    return all;
  }

  /** Every listener that is configured, as Payara has it. */
  static List<?> configured(PayaraServices payara) throws ReflectiveOperationException {
    Object own = payara.get(CONFIG, THIS_SERVER);
    Object network = get(payara.type(CONFIG), "getNetworkConfig", own);
    Object listeners = get(payara.type(DOM + "NetworkConfig"), "getNetworkListeners", network);
    return (List<?>) get(payara.type(DOM + "NetworkListeners"), "getNetworkListener", listeners);
  }

  /** Returns Payara's configuration of the listener with this name. */
  static Object named(PayaraServices payara, String name) throws ReflectiveOperationException {
    Object network = get(payara.type(CONFIG), "getNetworkConfig", payara.get(CONFIG, THIS_SERVER));
    return PayaraServices.call(
        payara.type(DOM + "NetworkConfig").getMethod("getNetworkListener", String.class),
        network,
        name);
  }

  /**
   * The URL of a listener on this machine that speaks plain HTTP, by its address: that of a front
   * before that of the probes. Empty where there is none.
   */
  static Optional<URI> plainUrl(PayaraServices payara) throws ReflectiveOperationException {
    Class<?> type = payara.type(DOM + "NetworkListener");
    Optional<URI> found = Optional.empty();
    for (Object listener : configured(payara)) {
      String port = (String) get(type, "getPort", listener);
      Object protocol = get(type, "findHttpProtocol", listener);
      boolean isPlain =
          !Boolean.parseBoolean(
              (String) get(payara.type(DOM + "Protocol"), "getSecurityEnabled", protocol));
      Optional<PayaraListener> open = isPlain ? of(payara, listener) : Optional.empty();
      if (open.isPresent() && (found.isEmpty() || open.get().isForAll())) {
        found = Optional.of(url((String) get(type, "getAddress", listener), port));
      }
    }
    return found;
  }

  private static URI url(String address, String port) {
    boolean isAny = address == null || address.equals("0.0.0.0") || address.equals("::");
    return URI.create("http://" + (isAny ? "127.0.0.1" : address) + ":" + port);
  }

  private static Optional<PayaraListener> of(PayaraServices payara, Object listener)
      throws ReflectiveOperationException {
    Class<?> type = payara.type(DOM + "NetworkListener");
    String name = (String) get(type, "getName", listener);
    if (name.equals(ADMIN)
        || !Boolean.parseBoolean((String) get(type, "getEnabled", listener))
        || !isPort((String) get(type, "getPort", listener))) {
      return Optional.empty();
    }
    Object protocol = get(type, "findHttpProtocol", listener);
    Object http = get(payara.type(DOM + "Protocol"), "getHttp", protocol);
    Class<?> httpType = payara.type(DOM + "Http");
    Object pool = get(type, "findThreadPool", listener);
    return Optional.of(
        new PayaraListener(
            name,
            Boolean.parseBoolean((String) get(httpType, "getHttp2Enabled", http)),
            Boolean.parseBoolean(
                (String) get(httpType, "getAllowPayloadForUndefinedHttpMethods", http)),
            (String) get(payara.type(DOM + "ThreadPool"), "getName", pool)));
  }

  /** Whether a port was chosen. Where none was, it is 0, or still the variable that nobody set. */
  static boolean isPort(String value) {
    return value.matches("[1-9][0-9]{0,4}");
  }

  /** Through the interface, since the objects are proxies of a class that is not accessible. */
  static Object get(Class<?> type, String getter, Object from) throws ReflectiveOperationException {
    return PayaraServices.call(type.getMethod(getter), from);
  }
}
