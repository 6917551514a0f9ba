package io.novakms.wiring.server;

import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The services of the Payara that runs the application. What is called is Payara's own, found by
 * its name.
 */
final class PayaraServices {
  /** The listeners are checked every second, and Payara searches its jars for each lookup. */
  private static final Map<ClassName, Class<?>> LOADED = new ConcurrentHashMap<>();

  private final ClassLoader classes;
  private final Object locator;

  private record ClassName(ClassLoader loader, String name) {}

  /**
   * Finds them.
   *
   * @param classes what loads the application's classes
   * @throws ReflectiveOperationException where the server is not Payara
   */
  PayaraServices(ClassLoader classes) throws ReflectiveOperationException {
    this.classes = classes;
    this.locator =
        type("org.glassfish.internal.api.Globals").getMethod("getDefaultHabitat").invoke(null);
  }

  /** A class of the server. */
  Class<?> type(String name) throws ClassNotFoundException {
    ClassName key = new ClassName(classes, name);
    Class<?> type = LOADED.get(key);
    if (type == null) {
      type = classes.loadClass(name);
      LOADED.put(key, type);
    }
    return type;
  }

  /** The service of a type. */
  Object get(String type) throws ReflectiveOperationException {
    Method get = locatorType().getMethod("getService", Class.class, Annotation[].class);
    return get.invoke(locator, type(type), new Annotation[0]);
  }

  /** The service of a type that has a name. */
  Object get(String type, String name) throws ReflectiveOperationException {
    Method get =
        locatorType().getMethod("getService", Class.class, String.class, Annotation[].class);
    return get.invoke(locator, type(type), name, new Annotation[0]);
  }

  private Class<?> locatorType() throws ClassNotFoundException {
    return type("org.glassfish.hk2.api.ServiceLocator");
  }
}
