package io.novakms.dev;

import io.novakms.config.KmsConfig;
import io.novakms.wiring.NodeGraph;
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
 * Builds the WAR's resources and filters from a node's graph by their own {@code @Inject}
 * annotations, so that there is no second list of who needs what. The HTTP entry uses only
 * singletons without qualifiers, which do not justify the start-up time of a CDI container.
 */
final class Beans {
  private final NodeGraph node;
  private final Map<Class<?>, Object> built = new HashMap<>();

  Beans(NodeGraph node, KmsConfig config, World world) {
    this.node = node;
    built.putAll(Map.of(NodeGraph.class, node, KmsConfig.class, config, World.class, world));
  }

  /** Returns the one instance of {@code type}. */
  synchronized Object get(Class<?> type) {
    Object bean = built.get(type);
    if (bean == null) {
      try {
        Optional<Method> producer = producerOf(type);
        bean = producer.isPresent() ? producer.get().invoke(node) : build(type);
      } catch (ReflectiveOperationException e) {
        throw new IllegalStateException("can't build " + type.getName(), e);
      }
      built.put(type, bean);
    }
    return bean;
  }

  private static Optional<Method> producerOf(Class<?> type) {
    return Stream.of(NodeGraph.class.getMethods())
        .filter(method -> method.isAnnotationPresent(Produces.class))
        .filter(method -> method.getReturnType() == type)
        .findFirst();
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
    return get((Class<?>) type);
  }

  private static boolean isInjected(AccessibleObject member) {
    return member.isAnnotationPresent(Inject.class);
  }
}
