package io.novakms.cli.secret;

import java.util.regex.Pattern;

/**
 * Knows the spellings of a value that common {@code .env} readers read differently. The rules were
 * compared with python-dotenv 1.2, dotenv 18 for Node.js and Docker Compose 5.
 */
final class DotEnvSpelling {
  /** Compose expands these outside single quotes. */
  private static final String VARIABLE = "\\$[${A-Za-z_]";

  /** Node.js ends a value at any #, and Compose only at one that follows text and a space. */
  private static final Pattern UNQUOTED = Pattern.compile("(?<! )#|^\\s*#|" + VARIABLE);

  /** Only \n and \r are escapes for all readers, and unknown escapes stay as they are. */
  private static final Pattern DOUBLE_QUOTED = Pattern.compile("\\\\[abcftv0\"'\\\\$]|" + VARIABLE);

  /** Python has two escapes in single quotes, and expands ${NAME} there too. */
  private static final Pattern SINGLE_QUOTED = Pattern.compile("\\\\\\\\|\\\\\\z|\\$\\{");

  /** Some exporters write a line break like this, although readers keep the backslash. */
  private static final Pattern EXPORTED_LINE_BREAK = Pattern.compile("\\\\[nr]");

  /** Others use the escapes of a shell, JSON or Go in double quotes. */
  private static final Pattern EXPORTED_ESCAPE = Pattern.compile("\\\\([!`]|[uUx]\\p{XDigit}{2})");

  private DotEnvSpelling() {}

  /**
   * Returns whether {@code text} keeps a backslash that an exporter may have meant as an escape.
   */
  static boolean keepsExportedEscape(String text, boolean isDoubleQuoted) {
    return isDoubleQuoted
        ? EXPORTED_ESCAPE.matcher(text.replace("\\\\", " ")).find()
        : EXPORTED_LINE_BREAK.matcher(text).find();
  }

  /** Returns whether readers disagree on {@code text}, the rest of a line after the equals sign. */
  static boolean isAmbiguousUnquoted(String text) {
    return UNQUOTED.matcher(text.replaceFirst("(?s)(?<=\\S) +#.*", "")).find();
  }

  /** Returns whether readers disagree on {@code text} between two of {@code quote}. */
  static boolean isAmbiguousIn(char quote, String text) {
    return quote == '`' || (quote == '"' ? DOUBLE_QUOTED : SINGLE_QUOTED).matcher(text).find();
  }

  /** Returns how to write {@code value} so that all readers agree, without repeating it. */
  static String advice(String value) {
    if (keepsExportedEscape(value, false)) {
      return "import it as JSON, or store it with secret set";
    }
    if (!value.contains("'") && !value.contains("\r") && !isAmbiguousIn('\'', value)) {
      return "write the value in single quotes, without escapes or a comment";
    }
    if (value.matches("[^\"\\\\\\r]*") && !isAmbiguousIn('"', value)) {
      return "write the value in double quotes, without escapes or a comment";
    }
    if (value.matches("[^\\s\"'`#][^\\s#]*(?<!\\\\)") && !isAmbiguousUnquoted(value)) {
      return "write the value without quotes, escapes or a comment";
    }
    return "no spelling works for all of them, so store it with secret set";
  }
}
