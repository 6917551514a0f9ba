package io.novakms.cli.payara;

import java.lang.annotation.Annotation;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;

/** Payara's deployment events and services, by reflection because its API is internal. */
final class DeploymentEvents {
  private static final String EVENTS = "org.glassfish.api.event.Events";
  private static final String LISTENER = "org.glassfish.api.event.EventListener";
  private static final String GLOBALS = "org.glassfish.internal.api.Globals";

  private final ClassLoader server;

  /** Receives the subject of an event, such as a deployment's context. */
  interface Listener {
    void accept(Object subject) throws ReflectiveOperationException;
  }

  /**
   * Finds the server's classes. Under OSGi and in a prepared Micro, {@code own} can load them. An
   * unprepared Micro loads them with a child of it, which is the context loader during the boot.
   */
  DeploymentEvents(ClassLoader own) {
    this.server = canLoad(own) ? own : Thread.currentThread().getContextClassLoader();
  }

  private static boolean canLoad(ClassLoader loader) {
    try {
      loader.loadClass(GLOBALS);
      return true;
    } catch (ClassNotFoundException e) {
      return false;
    }
  }

  /** Calls {@code listener} for each event that Payara's {@code Deployment} has under this name. */
  void on(String name, Listener listener) throws ReflectiveOperationException {
    Object wanted = type("org.glassfish.internal.deployment.Deployment").getField(name).get(null);
    Method kind = type(LISTENER + "$Event").getMethod("type");
    Method subject = type(LISTENER + "$Event").getMethod("hook");
    InvocationHandler handler =
        (proxy, method, arguments) ->
            switch (method.getName()) {
              case "equals" -> proxy == arguments[0];
              case "hashCode" -> System.identityHashCode(proxy);
              case "toString" -> name;
              default -> {
                if (wanted.equals(kind.invoke(arguments[0]))) {
                  listener.accept(subject.invoke(arguments[0]));
                }
                yield null;
              }
            };
    Class<?> type = type(LISTENER);
    Object proxy = Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler);
    type(EVENTS).getMethod("register", type).invoke(service(type(EVENTS)), proxy);
  }

  Class<?> type(String name) throws ClassNotFoundException {
    return server.loadClass(name);
  }

  Object service(Class<?> type) throws ReflectiveOperationException {
    Object locator = type(GLOBALS).getMethod("getDefaultHabitat").invoke(null);
    return type("org.glassfish.hk2.api.ServiceLocator")
        .getMethod("getService", Class.class, Annotation[].class)
        .invoke(locator, type, new Annotation[0]);
  }
}
