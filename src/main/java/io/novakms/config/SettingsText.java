package io.novakms.config;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/** The parser of {@code NAME=value} lines, as shells, systemd and editors write them. */
public final class SettingsText {
  /** The maximum size of a file of settings. */
  public static final int MAX_BYTES = 1 << 20;

  private static final Pattern NAME = Pattern.compile("[A-Za-z_%][\\w.-]*");

  /** Distinguishes a setting from a list's entry such as {@code alice=KEY}. */
  private static final Pattern USUAL_NAME = Pattern.compile("[A-Z0-9]+_[A-Z0-9_]+|[a-z]+_proxy");

  /** A name with a stray character. It is kept, so that a misspelled pin is refused. */
  private static final Pattern MISTYPED_NAME = Pattern.compile("[^a-z0-9:#;]*KMS[^a-z0-9:]*");

  /** The number of a malformed line and its effect, but not its text, which may be a secret. */
  public record Malformed(int line, String effect) {
    /** Returns the warning for this line of {@code file}. */
    public String warning(String file) {
      String advice = "Write NAME=value, with the whole value on one line.";
      return "line " + line + " of " + file + " " + effect + ". " + advice;
    }
  }

  private SettingsText() {}

  /**
   * Returns the settings in {@code text}, in their order, without quotes and comments.
   *
   * @param warnings receives each malformed line
   */
  public static Map<String, String> parse(String text, Consumer<Malformed> warnings) {
    Map<String, String> values = new LinkedHashMap<>();
    List<String> lines = text.lines().map(TypedText::stripped).toList();
    for (int i = 0; i < lines.size(); i++) {
      String line = lines.get(i);
      String[] parts = line.replaceFirst("^export\\s", "").split("=", 2);
      String name = TypedText.stripped(parts[0]);
      if (parts.length == 2 && NAME.matcher(name).matches()) {
        values.put(name, TypedText.unquoted(parts[1]));
        if (i > 0
            && lines.get(i - 1).matches("[^#;].*[,\\\\]")
            && !USUAL_NAME.matcher(name).matches()) {
          warnings.accept(new Malformed(i + 1, "is not read as part of the list before it"));
        }
      } else if (!line.isEmpty() && !line.startsWith("#") && !line.startsWith(";")) {
        warnings.accept(new Malformed(i + 1, "is ignored"));
        if (parts.length == 2 && MISTYPED_NAME.matcher(name).matches()) {
          values.put(name, TypedText.unquoted(parts[1]));
        }
      }
    }
    return values;
  }
}
