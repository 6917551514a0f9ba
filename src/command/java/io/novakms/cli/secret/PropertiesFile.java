package io.novakms.cli.secret;

import io.novakms.model.SecretName;
import io.novakms.tool.ToolException;
import java.io.IOException;
import java.io.StringReader;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Properties;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * Reads a Java {@code .properties} file with Java's own parser. That parser accepts any text, so
 * this class refuses entries that are probably mistakes. Messages name the line, never its value.
 */
final class PropertiesFile {
  private static final Pattern COMMENT = Pattern.compile("(?s)[\\s\\p{Z}]*([#!].*)?");
  private static final Pattern ENTRY = Pattern.compile("[ \\t\\f]*[^\\s=:]+[ \\t\\f]*[=:]");
  private static final Pattern QUOTED =
      Pattern.compile("(?s)[\"'\u201c\u201e\u2018].*[\"'\u201c\u201d\u2019]");
  private static final Pattern DROPPED_BACKSLASH = Pattern.compile("\\\\[^tnrfu=:#! \\n]");

  private final Map<SecretName, String> values = new LinkedHashMap<>();
  private final Map<SecretName, Integer> lines = new HashMap<>();
  private final Consumer<String> ambiguities;
  private int line;

  private PropertiesFile(Consumer<String> ambiguities) {
    this.ambiguities = ambiguities;
  }

  /**
   * Returns the values in the order of the file.
   *
   * @param ambiguities is told of each value that Java reads differently than its author may expect
   * @throws ToolException with the line number, if any part of the file is invalid
   */
  static Map<SecretName, String> parse(byte[] file, Consumer<String> ambiguities) {
    PropertiesFile parser = new PropertiesFile(ambiguities);
    Iterator<String> rest = SavedText.require(file).lines().iterator();
    int read = 0;
    while (rest.hasNext()) {
      String last = rest.next();
      read++;
      parser.line = read;
      if (!COMMENT.matcher(last).matches()) {
        StringBuilder entry = new StringBuilder(last);
        while (withoutEscapedBackslashes(last).endsWith("\\") && rest.hasNext()) {
          last = rest.next();
          read++;
          entry.append('\n').append(last);
        }
        parser.add(entry.toString());
      }
    }
    return parser.values;
  }

  private void add(String written) {
    if (!ENTRY.matcher(written).lookingAt()) {
      throw error(
          "expected NAME=value. A value of several lines needs a backslash before each break");
    }
    Properties entry = new Properties();
    SecretName name;
    try {
      entry.load(new StringReader(written));
    } catch (IOException | IllegalArgumentException e) {
      throw error("\\u needs four hex digits. Write a backslash as \\\\");
    }
    try {
      name = new SecretName(entry.stringPropertyNames().iterator().next());
    } catch (IllegalArgumentException e) {
      throw error(e.getMessage());
    }
    String value = entry.getProperty(name.text());
    check(written, value);
    String earlier = values.put(name, value);
    if (earlier != null && !earlier.equals(value)) {
      throw error(name + " has another value in line " + lines.get(name) + ". Remove one");
    }
    lines.put(name, line);
  }

  private void check(String written, String value) {
    if (value.contains("${")) {
      throw error("variables such as ${NAME} are not expanded. Store the value with secret set");
    }
    if (value.codePoints().anyMatch(c -> Character.getType(c) == Character.SURROGATE)) {
      throw error("the value has half of a surrogate pair, which UTF-8 can't store");
    }
    if (QUOTED.matcher(value).matches()) {
      report("the quotes are part of the value; remove them, or store it with secret set");
    } else if (DROPPED_BACKSLASH.matcher(withoutEscapedBackslashes(written) + "\n").find()) {
      report("a single backslash is dropped; write it as \\\\, or remove it");
    } else if (Pattern.compile("[^\\\\][\\t\\p{Z}]\\z").matcher(written).find()
        && !value.isEmpty()) {
      report("the blank at the end is part of the value; remove it, or write it as \\u0020");
    }
  }

  private static String withoutEscapedBackslashes(String text) {
    return text.replace("\\\\", "_");
  }

  private void report(String problem) {
    ambiguities.accept("Line " + line + ": in a properties file, " + problem);
  }

  private ToolException error(String problem) {
    return SavedText.error(line, problem);
  }
}
