package io.novakms.wiring.server;

import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.Map;
import java.util.TreeMap;

/**
 * What Payara's configuration has as the {@code enabled} of each listener, with the names of
 * variables and not with their values.
 *
 * @param payara the server
 */
record PayaraEnabled(PayaraServices payara) {
  private static final String HK2 = "org.jvnet.hk2.config.";
  private static final String LISTENER = PayaraListener.DOM + "NetworkListener";

  /** That of each listener, by the listener's name. */
  Map<String, String> all() throws ReflectiveOperationException {
    Class<?> type = payara.type(HK2 + "Dom");
    Method unwrap = type.getMethod("unwrap", payara.type(HK2 + "ConfigBeanProxy"));
    Method raw = type.getMethod("rawAttribute", String.class);
    Map<String, String> all = new TreeMap<>();
    for (Object listener : PayaraListener.configured(payara)) {
      Object written = PayaraServices.call(unwrap, null, listener);
      String value = (String) PayaraServices.call(raw, written, "enabled");
      // It is not written where it is the default.
      all.put(name(listener), value == null ? "true" : value);
    }
    return all;
  }

  /** Writes it for one listener, and returns when Payara has done what follows from it. */
  void set(String name, String value) throws ReflectiveOperationException {
    Class<?> code = payara.type(HK2 + "SingleConfigCode");
    Method enable = payara.type(LISTENER).getMethod("setEnabled", String.class);
    Method apply =
        payara
            .type(HK2 + "ConfigSupport")
            .getMethod("apply", code, payara.type(HK2 + "ConfigBeanProxy"));
    Object change =
        Proxy.newProxyInstance(
            code.getClassLoader(),
            new Class<?>[] {code},
            (proxy, method, arguments) -> PayaraServices.call(enable, arguments[0], value));
    for (Object listener : PayaraListener.configured(payara)) {
      if (name.equals(name(listener))) {
        PayaraServices.call(apply, null, change, listener);
      }
    }
  }

  private String name(Object listener) throws ReflectiveOperationException {
    return (String) PayaraListener.get(payara.type(LISTENER), "getName", listener);
  }
}
