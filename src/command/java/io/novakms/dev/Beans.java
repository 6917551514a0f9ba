package io.novakms.dev;

import io.novakms.config.KmsConfig;
import io.novakms.wiring.NodeShutdown;
import io.novakms.wiring.RegistryProducers;
import io.novakms.wiring.RestoreGraph;
import io.novakms.wiring.StatusGraph;
import io.novakms.wiring.World;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Inject;
import jakarta.inject.Provider;
import java.lang.reflect.AccessibleObject;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Builds a node and its resources without a container. It follows the same {@code @Inject}
 * constructors and producer fields as CDI, so there is no second list of dependencies. A node has
 * only singletons without qualifiers, which do not justify the start-up time of a CDI container.
 */
public final class Beans implements AutoCloseable {
  private final NodeShutdown shutdown = new NodeShutdown();
  private final Map<Type, Object> built = new HashMap<>();

  /**
   * Builds a node that does not tick yet. If that fails, it stops the parts that were built.
   *
   * @throws io.novakms.model.KmsException if the keystore or the data directory can't be used
   */
  public Beans(KmsConfig config, World world) {
    built.putAll(Map.of(KmsConfig.class, config, World.class, world, NodeShutdown.class, shutdown));
    try {
      // Every bean with a producer is one of these, or among their dependencies.
      get(StatusGraph.class);
      get(RestoreGraph.class);
      get(RegistryProducers.class);
    } catch (RuntimeException e) {
      shutdown.close();
      throw e;
    }
  }

  /** Returns the one instance of {@code type}. */
  public synchronized <T> T get(Class<T> type) {
    if (!built.containsKey(type)) {
      try {
        register(type, build(type));
      } catch (ReflectiveOperationException e) {
        throw e.getCause() instanceof RuntimeException refusal
            ? refusal
            : new IllegalStateException("can't build " + type.getName(), e);
      }
    }
    return type.cast(built.get(type));
  }

  /** Stops the node. */
  @Override
  public void close() {
    shutdown.close();
  }

  private void register(Class<?> type, Object bean) throws IllegalAccessException {
    built.put(type, bean);
    for (Field field : type.getDeclaredFields()) {
      if (field.isAnnotationPresent(Produces.class)) {
        field.setAccessible(true);
        built.put(field.getGenericType(), field.get(bean));
      }
    }
  }

  private Object build(Class<?> type) throws ReflectiveOperationException {
    Optional<Constructor<?>> injected =
        Stream.of(type.getDeclaredConstructors()).filter(Beans::isInjected).findFirst();
    Constructor<?> constructor = injected.isPresent() ? injected.get() : type.getConstructor();
    constructor.setAccessible(true);
    Object bean = constructor.newInstance(resolve(constructor.getGenericParameterTypes()));
    for (Field field : type.getDeclaredFields()) {
      if (isInjected(field)) {
        field.setAccessible(true);
        field.set(bean, resolve(field.getGenericType())[0]);
      }
    }
    for (Method method : type.getDeclaredMethods()) {
      if (isInjected(method)) {
        method.setAccessible(true);
        method.invoke(bean, resolve(method.getGenericParameterTypes()));
      }
    }
    return bean;
  }

  private Object[] resolve(Type... types) {
    return Stream.of(types).map(this::resolveOne).toArray();
  }

  private Object resolveOne(Type type) {
    if (type instanceof ParameterizedType generic && generic.getRawType() == Provider.class) {
      Object bean = resolveOne(generic.getActualTypeArguments()[0]);
      return (Provider<Object>) () -> bean;
    }
    return built.containsKey(type) ? built.get(type) : get((Class<?>) type);
  }

  private static boolean isInjected(AccessibleObject member) {
    return member.isAnnotationPresent(Inject.class);
  }
}
