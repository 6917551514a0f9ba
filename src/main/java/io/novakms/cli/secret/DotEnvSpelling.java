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

  private DotEnvSpelling() {}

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
