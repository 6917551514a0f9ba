package io.novakms.admin;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import javax.management.Attribute;
import javax.management.AttributeList;
import javax.management.AttributeNotFoundException;
import javax.management.DynamicMBean;
import javax.management.MBeanInfo;
import javax.management.ReflectionException;
import javax.management.openmbean.OpenMBeanAttributeInfo;
import javax.management.openmbean.OpenMBeanAttributeInfoSupport;
import javax.management.openmbean.OpenMBeanInfoSupport;
import javax.management.openmbean.OpenMBeanOperationInfo;
import javax.management.openmbean.OpenMBeanParameterInfo;

/**
 * An MBean whose types are open, so that clients need no class of this application. Its attributes
 * can be read, and not be set.
 *
 * @param <S> what attributes show; it is asked for whenever one is read
 */
final class OpenBean<S> implements DynamicMBean {
  private final String description;
  private final Supplier<S> shown;
  private final Map<String, Readable> attributes = new LinkedHashMap<>();
  private final Map<String, Callable> operations = new LinkedHashMap<>();

  private record Readable(OpenMBeanAttributeInfo info, Supplier<?> value) {}

  private record Callable(OpenMBeanOperationInfo info, Function<Object[], ?> work) {
    boolean takes(Object... arguments) {
      return info.getSignature().length == arguments.length
          && IntStream.range(0, arguments.length)
              .allMatch(i -> arguments[i] == null || parameter(i).isValue(arguments[i]));
    }

    private OpenMBeanParameterInfo parameter(int index) {
      return (OpenMBeanParameterInfo) info.getSignature()[index];
    }
  }

  /** The rest of an attribute that has its name and description. */
  interface Described<S> {
    /** What of the {@code S} it shows. */
    void is(Shown<S> value);
  }

  /** A bean that has no attribute and no operation yet. */
  OpenBean(String description, Supplier<S> shown) {
    this.description = description;
    this.shown = shown;
  }

  /** Adds an attribute. */
  Described<S> attribute(String name, String words) {
    return value -> attribute(name, words, value, shown);
  }

  /** Adds an attribute that shows what {@code source} says, for which no {@code S} is needed. */
  <T> void attribute(String name, String words, Shown<T> value, Supplier<T> source) {
    attributes.put(
        name,
        new Readable(
            new OpenMBeanAttributeInfoSupport(name, words, value.type(), true, false, false),
            () -> value.value().apply(source.get())));
  }

  /** Adds an operation. Each argument of {@code work} fits its parameter or is null. */
  void operation(OpenMBeanOperationInfo info, Function<Object[], ?> work) {
    operations.put(info.getName(), new Callable(info, work));
  }

  @Override
  public MBeanInfo getMBeanInfo() {
    return new OpenMBeanInfoSupport(
        getClass().getName(),
        description,
        attributes.values().stream().map(Readable::info).toArray(OpenMBeanAttributeInfo[]::new),
        null,
        operations.values().stream().map(Callable::info).toArray(OpenMBeanOperationInfo[]::new),
        null);
  }

  @Override
  public Object getAttribute(String name) throws AttributeNotFoundException {
    Readable attribute = attributes.get(name);
    if (attribute == null) {
      throw new AttributeNotFoundException(name);
    }
    return attribute.value().get();
  }

  /** Returns every attribute, in the order in which they were added. */
  AttributeList allAttributes() {
    return getAttributes(attributes.keySet().toArray(String[]::new));
  }

  /** Those that there are, as the interface demands. */
  @Override
  public AttributeList getAttributes(String[] names) {
    AttributeList found = new AttributeList();
    for (String name : names) {
      if (attributes.containsKey(name)) {
        found.add(new Attribute(name, attributes.get(name).value().get()));
      }
    }
    return found;
  }

  @Override
  public Object invoke(String name, Object[] arguments, String[] signature)
      throws ReflectionException {
    Object[] given = arguments == null ? new Object[0] : arguments;
    Callable operation = operations.get(name);
    if (operation == null || !operation.takes(given)) {
      throw new ReflectionException(new NoSuchMethodException(name), "no such operation");
    }
    return operation.work().apply(given);
  }

  @Override
  public void setAttribute(Attribute attribute) throws AttributeNotFoundException {
    throw new AttributeNotFoundException(attribute.getName() + " can't be set");
  }

  @Override
  public AttributeList setAttributes(AttributeList attributes) {
    return new AttributeList();
  }
}
