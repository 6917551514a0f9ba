package io.novakms.http.exchange;

import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** A method of a server's own classes, which is looked for once in each class. */
final class NamedMethod {
  private final String name;
  private final Class<?>[] parameters;
  private final ClassValue<Optional<Method>> found =
      new ClassValue<>() {
        @Override
        protected Optional<Method> computeValue(Class<?> type) {
          return find(type);
        }
      };

  NamedMethod(String name, Class<?>... parameters) {
    this.name = name;
    this.parameters = parameters.clone();
  }

  /** Returns the getters with these names. */
  static List<NamedMethod> getters(String... names) {
    return Stream.of(names).map(NamedMethod::new).toList();
  }

  /** Returns the getters that lead from Payara's request to Grizzly's, and then {@code names}. */
  static List<NamedMethod> ofGrizzly(String... names) {
    List<NamedMethod> request = getters("getUnwrappedCoyoteRequest", "getCoyoteRequest");
    return Stream.concat(request.stream(), getters(names).stream()).toList();
  }

  /** Whether {@code object} has it. */
  boolean isOf(Object object) {
    return found.get(object.getClass()).isPresent();
  }

  /**
   * Returns its declared return type in {@code type}.
   *
   * @throws NoSuchMethodException if {@code type} does not have it
   */
  Class<?> returnTypeIn(Class<?> type) throws NoSuchMethodException {
    return found
        .get(type)
        .orElseThrow(() -> new NoSuchMethodException(type.getName() + "." + name))
        .getReturnType();
  }

  /**
   * Calls it.
   *
   * @throws ReflectiveOperationException where {@code object} has no such method, or it failed
   */
  Object call(Object object, Object... arguments) throws ReflectiveOperationException {
    return found
        .get(object.getClass())
        .orElseThrow(() -> new NoSuchMethodException(name))
        .invoke(object, arguments);
  }

  /** The method where a public class or interface declares it: others may not be called. */
  private Optional<Method> find(Class<?> of) {
    Deque<Class<?>> types = new ArrayDeque<>(List.of(of));
    while (!types.isEmpty()) {
      Class<?> type = types.pop();
      if (Modifier.isPublic(type.getModifiers())) {
        try {
          return Optional.of(type.getMethod(name, parameters));
        } catch (NoSuchMethodException e) {
          // What is above may have it.
        }
      }
      types.addAll(List.of(type.getInterfaces()));
      Optional.ofNullable(type.getSuperclass()).ifPresent(types::add);
    }
    return Optional.empty();
  }
}
