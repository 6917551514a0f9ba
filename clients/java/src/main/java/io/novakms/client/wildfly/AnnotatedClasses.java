package io.novakms.client.wildfly;

import java.lang.reflect.Method;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * The classes that make WildFly choose Jackson for a deployment, taken from the index of
 * annotations by which WildFly chooses. That index also covers a WAR's {@code Class-Path} and the
 * modules that it imports with {@code annotations}, but not an EAR's library directory.
 *
 * <p>Apps can't link against the server's classes, so this class calls their public methods by
 * reflection. It changes nothing, and keeps only names.
 */
final class AnnotatedClasses {
  private static final Pattern UNIT_SERVICE =
      Pattern.compile(
          "jboss\\.deployment\\.(unit\\.%1$s|subunit\\.%1$s\\.%1$s)"
              .formatted("(\"[^\"]+\"|[^.\"]+)"));

  private static final String SERVER = "org.jboss.as.server";
  private static final String REST = "org.jboss.as.jaxrs";

  /** The names of the classes, by the name of the deployment's class loader. */
  private final Map<String, List<String>> byDeployment = new HashMap<>();

  private Exception failure;

  /** Reads the indexes that exist now. WildFly discards each before its deployment starts. */
  AnnotatedClasses() {
    try {
      Object services =
          serverClass(SERVER, "CurrentServiceContainer")
              .getMethod("getServiceContainer")
              .invoke(null);
      for (Object name : (List<?>) call(services, "getServiceNames")) {
        if (UNIT_SERVICE.matcher((String) call(name, "getCanonicalName")).matches()) {
          read(call(services, "getService", name));
        }
      }
    } catch (ReflectiveOperationException | RuntimeException e) {
      failure = e;
    }
  }

  /** Returns the names of the app's annotated classes in order, or empty if they are unknown. */
  Optional<List<String>> of(ClassLoader app) {
    return Optional.ofNullable(byDeployment.get(app.getName()));
  }

  /** Returns the last failure to read an index, or null. */
  Exception failure() {
    return failure;
  }

  private void read(Object service) {
    try {
      Object unit = call(service, "getValue");
      Object module = attachment(unit, "MODULE");
      Object index = attachment(unit, "COMPOSITE_ANNOTATION_INDEX");
      if (module != null && index != null) {
        byDeployment.put(((ClassLoader) call(module, "getClassLoader")).getName(), namesIn(index));
      }
    } catch (ReflectiveOperationException | RuntimeException e) {
      // Another deployment may be starting or stopping, which must not hide this app's index.
      failure = e;
    }
  }

  private static List<String> namesIn(Object index) throws ReflectiveOperationException {
    SortedSet<String> names = new TreeSet<>();
    for (Object annotation : serverClass(REST, "Jackson2Annotations").getEnumConstants()) {
      for (Object use : (List<?>) call(index, "getAnnotations", call(annotation, "getDotName"))) {
        names.add(classOf(call(use, "target")));
      }
    }
    return List.copyOf(names);
  }

  private static String classOf(Object target) throws ReflectiveOperationException {
    return switch (call(target, "kind").toString()) {
      case "CLASS" -> call(target, "name").toString();
      case "METHOD_PARAMETER" -> classOf(call(target, "method"));
      default -> classOf(call(target, "declaringClass"));
    };
  }

  private static Object attachment(Object unit, String name) throws ReflectiveOperationException {
    Object key = serverClass(SERVER, "deployment.Attachments").getField(name).get(null);
    return call(unit, "getAttachment", key);
  }

  /** Loads a class whose name begins with that of its module. */
  private static Class<?> serverClass(String module, String name)
      throws ReflectiveOperationException {
    Object modules =
        ClassLoader.getSystemClassLoader()
            .loadClass("org.jboss.modules.Module")
            .getMethod("getBootModuleLoader")
            .invoke(null);
    ClassLoader loader = (ClassLoader) call(call(modules, "loadModule", module), "getClassLoader");
    return loader.loadClass(module + "." + name);
  }

  private static Object call(Object target, String name, Object... argument)
      throws ReflectiveOperationException {
    for (Method method : target.getClass().getMethods()) {
      if (method.getName().equals(name)
          && method.getParameterCount() == argument.length
          && (argument.length == 0 || method.getParameterTypes()[0].isInstance(argument[0]))) {
        // The method is public, but the class that implements it may not be.
        method.setAccessible(true);
        return method.invoke(target, argument);
      }
    }
    throw new NoSuchMethodException(target.getClass().getName() + "." + name);
  }
}
