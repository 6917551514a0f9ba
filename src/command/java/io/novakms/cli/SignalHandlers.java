package io.novakms.cli;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandleProxies;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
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
      asHandler(() -> handler.accept(name))
          .flatMap(ours -> replace(name, ours))
          .ifPresent(replaced -> former.put(name, replaced));
    }
  }

  /** Puts the former handlers back. */
  void restore() {
    former.forEach(SignalHandlers::replace);
  }

  private static Optional<Object> asHandler(Runnable action) {
    try {
      MethodHandle run =
          MethodHandles.publicLookup()
              .findVirtual(Runnable.class, "run", MethodType.methodType(void.class))
              .bindTo(action);
      return Optional.of(
          MethodHandleProxies.asInterfaceInstance(
              Class.forName(JarLauncher.SIGNAL_HANDLER),
              MethodHandles.dropArguments(run, 0, Object.class)));
    } catch (ReflectiveOperationException e) {
      return Optional.empty();
    }
  }

  private static Optional<Object> replace(String name, Object handler) {
    try {
      return Optional.ofNullable(JarLauncher.handle(name, handler));
    } catch (ReflectiveOperationException e) {
      return Optional.empty();
    }
  }
}
