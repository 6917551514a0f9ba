package io.novakms.wiring.server;

import java.lang.reflect.Method;

/**
 * An object of Payara. Many are proxies of an inaccessible class, so getters are called through a
 * public type.
 *
 * @param value the object; null if a getter has returned null
 */
record PayaraObject(Class<?> type, Object value) {
  /** Calls a getter, and returns the result with its declared type. */
  PayaraObject get(String getter) throws ReflectiveOperationException {
    Method method = type.getMethod(getter);
    return new PayaraObject(method.getReturnType(), method.invoke(value));
  }

  /** Calls a method that looks something up by its name. */
  PayaraObject get(String methodName, String name) throws ReflectiveOperationException {
    Method method = type.getMethod(methodName, String.class);
    return new PayaraObject(method.getReturnType(), method.invoke(value, name));
  }

  String text(String getter) throws ReflectiveOperationException {
    return (String) get(getter).value();
  }

  /** Reads a switch, which the configuration has as text. */
  boolean isOn(String getter) throws ReflectiveOperationException {
    return Boolean.parseBoolean(text(getter));
  }
}
