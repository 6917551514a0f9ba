package io.novakms.cli.secret;

import static io.novakms.cli.secret.SavedText.error;

import io.novakms.config.TypedText;
import io.novakms.model.SecretName;
import io.novakms.tool.ToolException;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Parses a {@code .env} file. The format has no specification, so this accepts what the common
 * readers (python-dotenv, dotenv for Node.js, Docker Compose) agree on. It refuses the worst of
 * what they read differently, and reports the rest. Messages name the line, never its value.
 */
final class DotEnv {
  private static final String QUOTES = "\"'`";
  private static final String TYPOGRAPHIC_QUOTES = "\u201c\u201e\u2018\u201a\u00ab";
  private static final String ESCAPES = "nrt\"\\$";
  private static final String ESCAPED = "\n\r\t\"\\$";

  private static final String CHOOSE =
      "Pass --format properties, or --format env to keep the backslashes";

  private final String text;
  private final Map<SecretName, String> values = new LinkedHashMap<>();
  private final Map<SecretName, Integer> lines = new HashMap<>();
  private final Consumer<String> ambiguities;
  private final boolean isDeclared;
  private int position;
  private int line = 1;

  /** The indentation of the previous entry, if it has a blank before its equals sign. */
  private int spacedIndentation = Integer.MAX_VALUE;

  private DotEnv(String text, boolean isDeclared, Consumer<String> ambiguities) {
    this.isDeclared = isDeclared;
    this.ambiguities = ambiguities;
    this.text = text.replace("\r\n", "\n").replace('\r', '\n') + "\n";
  }

  /**
   * Returns the values in the order of the file.
   *
   * @param ambiguities is told of each value that other tools would read or mean differently
   * @throws ToolException with the line number, if any part of the file is invalid
   */
  static Map<SecretName, String> parse(byte[] file, Consumer<String> ambiguities) {
    return new DotEnv(SavedText.require(file), true, ambiguities).entries();
  }

  /** As {@link #parse}, for a file of unknown format. It refuses what Java's properties escape. */
  static Map<SecretName, String> parseIfUnmistakable(byte[] file, Consumer<String> ambiguities) {
    DotEnv parser = new DotEnv(SavedText.require(file), false, ambiguities);
    if (LookAlikes.hasJavaHeader(parser.text)
        && parser.text.matches("(?s).*([\\\\\"'`]|\\p{Z}\n).*")) {
      throw new ToolException(
          "The file has the date line of Java's properties. " + CHOOSE + ". Nothing was stored");
    }
    return parser.entries();
  }

  private Map<SecretName, String> entries() {
    while (position < text.length()) {
      entry();
    }
    return values;
  }

  private void entry() {
    int start = position;
    int first = line;
    String content = TypedText.stripped(restOfLine());
    if (content.isEmpty() || content.startsWith("#")) {
      return;
    }
    Optional<String> otherFormat = LookAlikes.adviceFor(content);
    if (otherFormat.isPresent()) {
      throw error(first, "expected NAME=value, but " + otherFormat.get());
    }
    int equals = content.indexOf('=');
    if (equals < 0) {
      throw error(first, "expected NAME=value. A value of several lines must be in quotes");
    }
    SecretName name = name(content.substring(0, equals), first);
    checkIndentation(start, content.substring(0, equals), first);
    position = text.indexOf('=', start) + 1;
    line = first;
    String earlier = values.put(name, value(content.substring(0, equals), first));
    if (earlier != null && !earlier.equals(values.get(name))) {
      throw error(first, name + " has another value in line " + lines.get(name) + ". Remove one");
    }
    lines.put(name, first);
  }

  /** In INI, an indented line continues a value. Its "name" would then be a part of a secret. */
  private void checkIndentation(int start, String name, int first) {
    int indentation = 0;
    while (" \t".indexOf(text.charAt(start + indentation)) >= 0) {
      indentation++;
    }
    if (!isDeclared && indentation > spacedIndentation) {
      throw error(
          first,
          "this looks like a continued value of INI. "
              + LookAlikes.CONVERT
              + ". If it really is .env, pass --format env");
    }
    spacedIndentation = name.endsWith(" ") ? indentation : Integer.MAX_VALUE;
  }

  private static SecretName name(String typed, int line) {
    try {
      return new SecretName(TypedText.stripped(typed.replaceFirst("^export\\s+(?=\\S)", "")));
    } catch (IllegalArgumentException e) {
      throw error(line, e.getMessage());
    }
  }

  private String value(String name, int first) {
    int start = position;
    while (text.charAt(position) == '\t' || Character.isSpaceChar(text.charAt(position))) {
      position++;
    }
    char opening = text.charAt(position);
    if (TYPOGRAPHIC_QUOTES.indexOf(opening) >= 0) {
      throw error(first, "the value begins with a typographic quote. Use straight quotes");
    }
    if (QUOTES.indexOf(opening) < 0) {
      position = start;
      return unquoted(name, first);
    }
    int open = position;
    String value = quoted(opening, first);
    String written = text.substring(open + 1, position - 1);
    if (DotEnvSpelling.keepsExportedEscape(written, opening == '"')
        || (!isDeclared && opening == '"' && LookAlikes.hasJavaEscape(written))) {
      reportBackslash(first);
    } else if (DotEnvSpelling.isAmbiguousIn(opening, written)) {
      report(first, value);
    }
    int last = line;
    String rest = TypedText.stripped(restOfLine());
    if (!rest.isEmpty() && !rest.startsWith("#")) {
      throw last == first
          ? error(first, "there is text after the closing quote")
          : error(first, "the quote is closed in line " + last + ", and text follows it there");
    }
    return value;
  }

  private String unquoted(String name, int first) {
    String written = restOfLine();
    String value = TypedText.stripped(written.replaceFirst("(?s)[\\s\\p{Z}]#.*", ""));
    if (!isDeclared && LookAlikes.hasJavaEscape(value)) {
      throw error(first, "the value has an escape of Java's properties. " + CHOOSE);
    }
    if (value.endsWith("\\")) {
      throw error(
          first,
          "the value ends with a backslash. Put the value in single quotes, or pass --format properties for Java's properties");
    }
    if (value.contains("${")) {
      throw variable(first);
    }
    if (DotEnvSpelling.keepsExportedEscape(value, false) || LookAlikes.hasJavaEscape(value)) {
      reportBackslash(first);
    } else if (DotEnvSpelling.isAmbiguousUnquoted(written)) {
      report(first, value);
    } else if (!isDeclared && LookAlikes.meansSomethingElse(name, written)) {
      ambiguities.accept(
          "Line "
              + first
              + ": this is read as .env, but has another value in Java's properties, INI or TOML; pass --format, or import the file as JSON");
    }
    return value;
  }

  private void report(int first, String value) {
    ambiguities.accept(
        "Line "
            + first
            + ": the .env readers of Python, Node.js and Compose disagree on this value; "
            + DotEnvSpelling.advice(value));
  }

  private void reportBackslash(int first) {
    ambiguities.accept(
        "Line "
            + first
            + ": this value keeps a backslash that some tools export as an escape, such as \\n for a"
            + " line break; if you mean one, put the value in double quotes, or else import it as JSON, or store it with secret set");
  }

  private String quoted(char quote, int first) {
    StringBuilder value = new StringBuilder();
    for (position++; position < text.length(); position++) {
      char c = text.charAt(position);
      if (c == quote) {
        position++;
        return value.toString();
      }
      if (quote == '"' && text.startsWith("${", position)) {
        throw variable(line);
      }
      int escape = quote == '"' && c == '\\' ? ESCAPES.indexOf(text.charAt(position + 1)) : -1;
      value.append(escape < 0 ? c : ESCAPED.charAt(escape));
      position += escape < 0 ? 0 : 1;
      line += c == '\n' ? 1 : 0;
    }
    throw error(first, "the quote is never closed");
  }

  /** Returns the text up to the line break, and moves to the next line. */
  private String restOfLine() {
    int end = text.indexOf('\n', position);
    String rest = text.substring(position, end);
    position = end + 1;
    line++;
    return rest;
  }

  private static ToolException variable(int line) {
    return error(
        line, "variables such as ${NAME} are not expanded. Write the value out, in single quotes");
  }
}
