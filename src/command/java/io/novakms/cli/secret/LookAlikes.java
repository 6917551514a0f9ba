package io.novakms.cli.secret;

import java.util.Optional;
import java.util.regex.Pattern;

/** Recognizes lines of the formats that only look like {@code .env}. */
final class LookAlikes {
  /** How to import a format that the command does not read. */
  static final String CONVERT = "Convert it to a flat JSON object, as docs/guide/secrets.md shows";

  private static final Pattern SECTION = Pattern.compile("\\[\\[? *[A-Za-z_][^\\]\\n]*\\]");
  private static final Pattern YAML = Pattern.compile("---|- |[\\w.-]+ *:(\\s|$)");

  /** {@code Properties.store} writes these, and no reader of {@code .env} knows them all. */
  private static final Pattern JAVA_ESCAPE = Pattern.compile("\\\\([=:#! ]|u\\p{XDigit}{4})");

  /** The date that {@code Properties.store} writes above the entries. */
  private static final Pattern JAVA_HEADER =
      Pattern.compile("(?m)^#\\w{3} \\w{3} \\d\\d \\d\\d:\\d\\d:\\d\\d \\S+ \\d{4}$");

  /** Escapes, comments, interpolation, arrays and tables, which .env keeps or treats otherwise. */
  private static final Pattern OTHER_MEANING = Pattern.compile("\\\\|\\s[;#]|%[%(]|^\\s*[\\[{]");

  private LookAlikes() {}

  static boolean isSection(String line) {
    return SECTION.matcher(line).lookingAt();
  }

  /** Returns advice if a line that is not valid in {@code .env} is valid in another format. */
  static Optional<String> adviceFor(String line) {
    if (isSection(line) || line.startsWith(";")) {
      return Optional.of("this looks like INI or TOML. " + CONVERT);
    }
    if (YAML.matcher(line).lookingAt()) {
      return Optional.of(
          "this looks like YAML. " + CONVERT + ". For Java's properties, pass --format properties");
    }
    return line.startsWith("<") ? Optional.of("this looks like XML. " + CONVERT) : Optional.empty();
  }

  static boolean hasJavaEscape(String value) {
    return JAVA_ESCAPE.matcher(value.replace("\\\\", "_")).find();
  }

  static boolean hasJavaHeader(String file) {
    return JAVA_HEADER.matcher(file).find();
  }

  /**
   * Returns whether an entry has a name or blanks that no shell accepts, and a value that other
   * formats read differently.
   *
   * @param name the text before the equals sign
   * @param unquoted the rest of the line
   */
  static boolean meansSomethingElse(String name, String unquoted) {
    return (name.contains(".") || name.endsWith(" ")) && OTHER_MEANING.matcher(unquoted).find();
  }
}
