package io.novakms.cli;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandleProxies;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Replaces Java's reaction to signals for a while. The JDK's only API for that is not standard, so
 * this class uses reflection. It skips a signal that the platform lacks or Java does not give up.
 */
final class SignalHandlers {

  private final Map<String, Object> former = new HashMap<>();

  /** Calls {@code handler} with a signal's name, such as {@code TERM}, on a new thread. */
  SignalHandlers(Collection<String> names, Consumer<String> handler) {
    for (String name : names) {
      try {
        former.put(name, JarLauncher.handle(name, asHandler(() -> handler.accept(name))));
      } catch (ReflectiveOperationException e) {
        // This platform has no such signal, or Java does not give it up.
      }
    }
  }

  /** Puts the former handlers back. */
  void restore() {
    try {
      for (Map.Entry<String, Object> signal : former.entrySet()) {
        JarLauncher.handle(signal.getKey(), signal.getValue());
      }
    } catch (ReflectiveOperationException e) {
      // The same calls have succeeded in the constructor.
    }
  }

  private static Object asHandler(Runnable action) throws ReflectiveOperationException {
    MethodHandle run =
        MethodHandles.publicLookup()
            .findVirtual(Runnable.class, "run", MethodType.methodType(void.class))
            .bindTo(action);
    return MethodHandleProxies.asInterfaceInstance(
        Class.forName(JarLauncher.SIGNAL_HANDLER),
        MethodHandles.dropArguments(run, 0, Object.class));
  }
}
