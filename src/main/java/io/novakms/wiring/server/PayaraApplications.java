package io.novakms.wiring.server;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/** Lists the applications that share the node's Payara process. */
final class PayaraApplications {
  private static final String REGISTRY = "org.glassfish.internal.data.ApplicationRegistry";

  /** Payara's own administration console. */
  private static final String CONSOLE = "__admingui";

  private PayaraApplications() {}

  /**
   * Returns the sorted names of the applications in this server, without this node and the console.
   *
   * @throws ReflectiveOperationException if Payara's internals are not as expected
   */
  static List<String> others(PayaraServices payara) throws ReflectiveOperationException {
    PayaraObject registry = new PayaraObject(payara.type(REGISTRY), payara.get(REGISTRY));
    List<String> others = new ArrayList<>();
    for (Object name :
        List.copyOf((Collection<?>) registry.get("getAllApplicationNames").value())) {
      PayaraObject info = registry.get("get", (String) name);
      if (info.value() != null && !name.equals(CONSOLE) && !isThisNode(info)) {
        others.add((String) name);
      }
    }
    return others.stream().sorted().toList();
  }

  /** Returns whether Payara's {@code ApplicationInfo} describes the application of this class. */
  static boolean isThisNode(PayaraObject info) throws ReflectiveOperationException {
    ClassLoader own = PayaraApplications.class.getClassLoader();
    return own == info.get("getAppClassLoader").value()
        || own == info.get("getModuleClassLoader").value();
  }
}
