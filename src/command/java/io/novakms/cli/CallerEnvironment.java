package io.novakms.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.nio.charset.Charset;
import java.util.Base64;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The environment in which the user started the command. Java's own differs from it: the launcher
 * script replaces the locale and the Java options, and its shell adds and drops variables.
 */
final class CallerEnvironment {
  /** Precedes the name of a replaced variable. An empty value means that it was not set. */
  static final String SAVED = "NOVA_KMS_SAVED_";

  /** Precedes the number of a part of the script's {@code /proc/self/environ}, in Base64. */
  private static final String ORIGINAL = "NOVA_KMS_ORIGINAL_";

  private static final List<String> LOCALE = List.of("LC_ALL", "LANGUAGE");
  private static final List<String> REPLACED =
      List.of("LC_ALL", "LANGUAGE", "JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS");

  private CallerEnvironment() {}

  /** Returns the caller's variables, with the locale that the command and a node need. */
  static Map<String, String> withOwnLocale() {
    Map<String, String> environment = new HashMap<>(System.getenv());
    restore(environment);
    LOCALE.forEach(name -> environment.compute(name, (same, callers) -> System.getenv(name)));
    return environment;
  }

  /** Turns a copy of this process's environment into the caller's. */
  static void restore(Map<String, String> environment) {
    for (String name : REPLACED) {
      String saved = environment.remove(SAVED + name);
      if (saved != null) {
        environment.compute(name, (same, ours) -> saved.isEmpty() ? null : saved);
      }
    }
    undecoded().ifPresent(original -> replace(environment, original));
  }

  /**
   * Returns the caller's variables in their order, with one character for each byte; empty if the
   * script did not save them.
   */
  static Optional<Map<String, String>> undecoded() {
    StringBuilder saved = new StringBuilder();
    for (int part = 0; System.getenv(ORIGINAL + part) != null; part++) {
      saved.append(System.getenv(ORIGINAL + part));
    }
    if (saved.isEmpty()) {
      return Optional.empty();
    }
    Map<String, String> variables = new LinkedHashMap<>();
    String entries = new String(Base64.getDecoder().decode(saved.toString()), ISO_8859_1);
    for (String entry : entries.split("\0")) {
      int equals = entry.indexOf('=');
      if (equals > 0) {
        variables.putIfAbsent(entry.substring(0, equals), entry.substring(equals + 1));
      }
    }
    return Optional.of(variables);
  }

  /** A ProcessBuilder passes bytes that are not UTF-8 only in the entries that stay untouched. */
  private static void replace(Map<String, String> environment, Map<String, String> undecoded) {
    Map<String, String> missing = new HashMap<>();
    undecoded.forEach((name, value) -> missing.put(decoded(name), decoded(value)));
    environment.entrySet().removeIf(entry -> !missing.remove(entry.getKey(), entry.getValue()));
    environment.putAll(missing);
  }

  private static String decoded(String bytes) {
    return new String(
        bytes.getBytes(ISO_8859_1), Charset.forName(System.getProperty("sun.jnu.encoding")));
  }
}
