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
    for (PayaraObject listener : PayaraListener.configured(payara)) {
      String value = (String) raw.invoke(unwrap.invoke(null, listener.value()), "enabled");
      // It is not written where it is the default.
      all.put(listener.text("getName"), value == null ? "true" : value);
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
            (_, _, arguments) -> enable.invoke(arguments[0], value));
    for (PayaraObject listener : PayaraListener.configured(payara)) {
      if (name.equals(listener.text("getName"))) {
        apply.invoke(null, change, listener.value());
      }
    }
  }
}
