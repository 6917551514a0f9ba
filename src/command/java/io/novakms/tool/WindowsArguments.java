package io.novakms.tool;

import static io.novakms.tool.Checks.require;

import java.util.Properties;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Protects arguments on Windows. There, Java replaces each character outside the system's code page
 * with a question mark, so that different names would select the same key. Environment variables
 * arrive unchanged, so an argument can refer to one.
 */
public final class WindowsArguments {
  private static final Pattern REFERENCE = Pattern.compile("NOVA_KMS_ARG_\\w+");

  /** Earlier updates of Java may substitute similar letters, which leaves no trace. */
  private static final String FIRST_RELIABLE_JAVA_DATE = "2026-01";

  private WindowsArguments() {}

  /**
   * Returns the arguments of this process. On Windows, each {@code NOVA_KMS_ARG_NAME} in them is
   * replaced by the value of that variable.
   *
   * @throws ToolException if a character may have been lost, or such a variable is not set
   */
  public static String[] resolve(String[] arguments, Consumer<String> warnings) {
    return resolve(arguments, System.getProperties(), System::getenv, warnings);
  }

  static String[] resolve(
      String[] arguments,
      Properties system,
      UnaryOperator<String> variables,
      Consumer<String> warnings) {
    if (!system.getProperty("os.name").startsWith("Windows")) {
      return arguments;
    }
    // Java expands the question marks as wildcards, so only this property is sure to have them.
    String line = system.getProperty("sun.java.command", String.join(" ", arguments));
    boolean isLossy = !"UTF-8".equalsIgnoreCase(system.getProperty("sun.jnu.encoding"));
    if (isLossy && line.contains("?")) {
      throw new ToolException(
          "An argument contains '?', or a character that Windows replaced with '?'. Put its text"
              + " into an environment variable such as NOVA_KMS_ARG_1, and write NOVA_KMS_ARG_1 in"
              + " its place, without % or $. Nothing was done");
    }
    if (isLossy
        && system.getProperty("java.version.date").compareTo(FIRST_RELIABLE_JAVA_DATE) < 0) {
      warnings.accept(
          "WARNING: this Java may replace non-ASCII characters in arguments with similar ones, and"
              + " so select another key. Install a Java update of 2026 or later.");
    }
    return Stream.of(arguments)
        .map(REFERENCE::matcher)
        .map(references -> references.replaceAll(name -> replacement(name.group(), variables)))
        .toArray(String[]::new);
  }

  private static String replacement(String name, UnaryOperator<String> variables) {
    String value = variables.apply(name);
    require(value != null, "An argument refers to " + name + ". Set that environment variable");
    return Matcher.quoteReplacement(value);
  }
}
