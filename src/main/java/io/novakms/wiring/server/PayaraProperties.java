package io.novakms.wiring.server;

import java.lang.management.ManagementFactory;
import java.lang.reflect.Field;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;

/**
 * System properties as the operator set them. Payara Micro copies the key store and the trust store
 * into its own directory when it starts, and points their properties at the copies.
 */
final class PayaraProperties {
  static final String TRUST_STORE = "javax.net.ssl.trustStore";

  private static final Set<String> OVERWRITTEN = Set.of("javax.net.ssl.keyStore", TRUST_STORE);

  private PayaraProperties() {}

  /** Returns whether the server is Payara Server or Payara Micro. */
  static boolean isPayara() {
    return System.getProperty("com.sun.aas.instanceRoot") != null;
  }

  /** Returns whether the server is Payara Micro. */
  static boolean isMicro() {
    return isPayara() && System.getProperty("fish.payara.micro.BootJar") != null;
  }

  /**
   * Returns the value that the operator gave a system property, or null if there is none.
   *
   * @throws IllegalStateException if this version of Payara Micro keeps its options elsewhere
   */
  static String configured(String name) {
    if (!isMicro() || !OVERWRITTEN.contains(name)) {
      return System.getProperty(name);
    }
    return ofOption(name).or(() -> ofJavaArgument(name)).orElse(null);
  }

  /** Looks in the files that {@code --systemproperties} named. */
  private static Optional<String> ofOption(String name) {
    try {
      Class<?> micro = Class.forName("fish.payara.micro.impl.PayaraMicroImpl");
      Field field = micro.getDeclaredField("userSystemProperties");
      field.setAccessible(true);
      Object server = micro.getMethod("getInstance").invoke(null);
      return Optional.ofNullable((Properties) field.get(server)).map(all -> all.getProperty(name));
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("Payara Micro does not reveal its --systemproperties", e);
    }
  }

  private static Optional<String> ofJavaArgument(String name) {
    String prefix = "-D" + name + "=";
    return ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
        .filter(argument -> argument.startsWith(prefix))
        .reduce((first, last) -> last)
        .map(argument -> argument.substring(prefix.length()));
  }
}
