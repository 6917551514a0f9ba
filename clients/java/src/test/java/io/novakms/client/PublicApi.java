package io.novakms.client;

import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Describes what users can compile against, one fact per line. Each line starts with its type. */
final class PublicApi {
  /** Marks a method that implementers of a type must write. */
  static final String REQUIRES = " requires ";

  private final SortedSet<String> facts = new TreeSet<>();

  private PublicApi() {}

  /** Prints the fixture of a release. The argument is the directory of its compiled classes. */
  public static void main(String[] args) throws IOException, ReflectiveOperationException {
    of(Path.of(args[0])).forEach(System.out::println);
  }

  static SortedSet<String> of(Path classes) throws IOException, ReflectiveOperationException {
    PublicApi api = new PublicApi();
    try (Stream<Path> files = Files.walk(classes)) {
      for (Path file :
          files.filter(path -> path.toString().matches(".*(?<!module-info)\\.class")).toList()) {
        String name = classes.relativize(file).toString().replaceAll("[/\\\\]", ".");
        Class<?> type = Class.forName(name.replaceFirst("\\.class$", ""));
        if (isPublic(type)) {
          api.describe(type);
        }
      }
    }
    return api.facts;
  }

  private static boolean isPublic(Class<?> type) {
    return type == null
        || (Modifier.isPublic(type.getModifiers()) && isPublic(type.getEnclosingClass()));
  }

  private void describe(Class<?> type) throws IllegalAccessException {
    add(type, type.isInterface() ? "is an interface" : "is a class");
    for (Class<?> parent = type.getSuperclass(); parent != null; parent = parent.getSuperclass()) {
      add(type, "extends " + parent.getName());
    }
    for (Type parent : type.getGenericInterfaces()) {
      add(type, "implements " + parent.getTypeName());
    }
    if (!Modifier.isFinal(type.getModifiers()) && !type.isSealed()) {
      add(type, "can be extended");
    }
    // A switch or a record pattern stops compiling if one of these three lists grows.
    if (type.isSealed() && Modifier.isAbstract(type.getModifiers())) {
      add(
          type,
          "permits "
              + Stream.of(type.getPermittedSubclasses()).map(Class::getName).sorted().toList());
    }
    if (type.isEnum()) {
      add(type, "has the constants " + Arrays.toString(type.getEnumConstants()));
    }
    if (type.isRecord()) {
      add(type, "has the components " + Arrays.toString(type.getRecordComponents()));
    }
    describeMembers(type);
  }

  private void describeMembers(Class<?> type) throws IllegalAccessException {
    for (Field field : type.getFields()) {
      add(
          type,
          "field " + field.getType().getName() + " " + field.getName() + " = " + field.get(null));
    }
    for (Constructor<?> constructor : type.getConstructors()) {
      add(type, "constructor " + parameters(constructor));
    }
    for (Method method : type.getDeclaredMethods()) {
      int modifiers = method.getModifiers();
      if (Modifier.isPublic(modifiers) && !method.isSynthetic()) {
        String signature =
            method.getGenericReturnType().getTypeName()
                + " "
                + method.getName()
                + parameters(method);
        add(type, (Modifier.isStatic(modifiers) ? "static " : "") + "method " + signature);
      }
    }
    for (Method method : type.getMethods()) {
      if (Modifier.isAbstract(method.getModifiers())) {
        add(type, REQUIRES.stripLeading() + method.getName() + parameters(method));
      }
    }
  }

  private static String parameters(Executable executable) {
    Type[] thrown = executable.getGenericExceptionTypes();
    return Stream.of(executable.getGenericParameterTypes())
            .map(Type::getTypeName)
            .collect(Collectors.joining(", ", "(", executable.isVarArgs() ? "...)" : ")"))
        + (thrown.length == 0 ? "" : " throws " + Arrays.toString(thrown));
  }

  private void add(Class<?> type, String fact) {
    facts.add(
        (type.getName() + " " + fact).replaceAll("io\\.novakms\\.client\\.|java\\.lang\\.", ""));
  }
}
