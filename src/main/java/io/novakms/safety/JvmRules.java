package io.novakms.safety;

import io.novakms.node.Finding;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Optional;
import javax.management.JMException;
import javax.management.JMRuntimeException;
import javax.management.ObjectName;
import javax.management.openmbean.CompositeData;

/** Finds unsafe options of this JVM. It reports only names, because a value may be a password. */
public final class JvmRules {
  private static final String DEBUGGER = "-agentlib:jdwp.*|-Xrunjdwp.*|-agentpath:[^=]*jdwp\\..*";
  private static final String JMX_PASSWORD = "com.sun.management.jmxremote.authenticate";
  private static final String ANY_HOST = "jdk.internal.httpclient.disableHostnameVerification";
  private static final String OWN_AGENT = "-javaagent:[^=]*/nova-kms-payara\\.jar";
  private static final List<String> HEAP_DUMPS =
      List.of("HeapDumpOnOutOfMemoryError", "HeapDumpBeforeFullGC", "HeapDumpAfterFullGC");
  private static final String REMOVE =
      "Remove the option, also from JAVA_TOOL_OPTIONS, and restart the node.";

  private JvmRules() {}

  /** Checks the options from the command line, from files and from the environment. */
  public static void check(Inspection found) {
    for (String option : ManagementFactory.getRuntimeMXBean().getInputArguments()) {
      String name = option.split(":", 2)[0];
      if (option.matches(DEBUGGER)) {
        found.add(unguarded("debugger_on", "The JVM accepts a debugger (JDWP, by " + name + ")."));
      } else if (name.matches("-javaagent|-agentlib|-agentpath") && !option.matches(OWN_AGENT)) {
        found.skip("The code that " + name + " loads, which can read the master secret.");
      }
    }
    if (!Boolean.parseBoolean(System.getProperty(JMX_PASSWORD, "true"))) {
      found.add(unguarded("jmx_without_password", JMX_PASSWORD + " turns off JMX's passwords."));
    }
    // The JDK takes an empty value for true.
    if (System.getProperty(ANY_HOST, "false").matches("(?i)(true)?")) {
      found.warn(
          "host_names_not_verified",
          "The JVM has " + ANY_HOST + ".",
          "Java's HTTP client in this server accepts a certificate for any host. The node's calls to members and providers use another client.",
          REMOVE);
    }
    HEAP_DUMPS.forEach(flag -> checkHeapDump(flag, found));
  }

  private static Finding unguarded(String code, String summary) {
    return Finding.critical(
        code, summary, "Anyone who connects, even locally, can read the master secret.", REMOVE);
  }

  private static void checkHeapDump(String flag, Inspection found) {
    Optional<Boolean> isOn = flag(flag);
    if (isOn.isEmpty()) {
      found.skip(flag + ", which this JVM does not report.");
    } else if (isOn.get()) {
      found.warn(
          "heap_dumps_on",
          "The JVM has " + flag + ".",
          "A heap dump writes the master secret to the disk.",
          REMOVE + " Delete any dumps.");
    }
  }

  /**
   * Returns a flag's current value, because a later option or jcmd can override an option; empty if
   * this JVM does not report it.
   */
  static Optional<Boolean> flag(String name) {
    try {
      ObjectName hotSpot = new ObjectName("com.sun.management:type=HotSpotDiagnostic");
      String[] types = {String.class.getName()};
      Object option =
          ManagementFactory.getPlatformMBeanServer()
              .invoke(hotSpot, "getVMOption", new Object[] {name}, types);
      return Optional.of("true".equals(((CompositeData) option).get("value")));
    } catch (JMException | JMRuntimeException e) {
      return Optional.empty();
    }
  }
}
