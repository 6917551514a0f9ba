package io.novakms.wiring.server;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/** Lists the applications that share the node's Payara process. */
final class PayaraApplications {
  private static final String REGISTRY = "org.glassfish.internal.data.ApplicationRegistry";
  private static final String INFO = "org.glassfish.internal.data.ApplicationInfo";

  /** Payara's own administration console. */
  private static final String CONSOLE = "__admingui";

  private PayaraApplications() {}

  /**
   * Returns the sorted names of the applications in this server, without this node and the console.
   *
   * @throws ReflectiveOperationException if Payara's internals are not as expected
   */
  static List<String> others(PayaraServices payara) throws ReflectiveOperationException {
    Object registry = payara.get(REGISTRY);
    Class<?> type = payara.type(REGISTRY);
    List<String> others = new ArrayList<>();
    for (Object name :
        List.copyOf((Collection<?>) PayaraListener.get(type, "getAllApplicationNames", registry))) {
      Object info = PayaraServices.call(type.getMethod("get", String.class), registry, name);
      if (info != null && !name.equals(CONSOLE) && !isThisNode(payara.type(INFO), info)) {
        others.add((String) name);
      }
    }
    return others.stream().sorted().toList();
  }

  /** Returns whether Payara's {@code ApplicationInfo} describes the application of this class. */
  static boolean isThisNode(Class<?> type, Object info) throws ReflectiveOperationException {
    ClassLoader own = PayaraApplications.class.getClassLoader();
    return own == PayaraListener.get(type, "getAppClassLoader", info)
        || own == PayaraListener.get(type, "getModuleClassLoader", info);
  }
}
