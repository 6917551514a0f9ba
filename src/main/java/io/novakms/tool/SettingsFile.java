package io.novakms.tool;

import io.novakms.config.TypedText;
import io.novakms.journal.DurableFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** A file of {@code NAME=value} lines, as shells, systemd and editors write it. */
public final class SettingsFile {
  private static final long MAX_BYTES = 1 << 20;
  private static final Pattern NAME = Pattern.compile("[A-Za-z_%][\\w.-]*");

  /** Distinguishes a setting from a list's entry such as {@code alice=KEY}. */
  private static final Pattern USUAL_NAME = Pattern.compile("[A-Z0-9]+_[A-Z0-9_]+|[a-z]+_proxy");

  /** A name with a stray character. It is kept, so that a misspelled pin is refused. */
  private static final Pattern MISTYPED_NAME = Pattern.compile("[^a-z0-9:#;]*KMS[^a-z0-9:]*");

  private SettingsFile() {}

  /**
   * Returns the settings in {@code path}, in their order, without quotes and comments. Warns on
   * standard error about each malformed line, without its text, which may be a secret.
   *
   * @throws ToolException if the file can't be read
   */
  public static Map<String, String> read(Path path) {
    return read(path, System.err::println);
  }

  /** Like {@link #read(Path)}, with another destination for the warnings. */
  static Map<String, String> read(Path path, Consumer<String> warnings) {
    if (Files.notExists(path)) {
      throw new ToolException(path + " does not exist; registry deploy creates the settings file");
    }
    Map<String, String> values = new LinkedHashMap<>();
    String text = TypedText.of(ToolFiles.read(path, MAX_BYTES, "a settings file"));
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
          warnings.accept(warning(path, i + 1, "is not read as part of the list before it"));
        }
      } else if (!line.isEmpty() && !line.startsWith("#") && !line.startsWith(";")) {
        warnings.accept(warning(path, i + 1, "is ignored"));
        if (parts.length == 2 && MISTYPED_NAME.matcher(name).matches()) {
          values.put(name, TypedText.unquoted(parts[1]));
        }
      }
    }
    return values;
  }

  private static String warning(Path path, int line, String effect) {
    String place = "line " + line + " of " + Terminal.shown(path.toString());
    return "Warning: "
        + place
        + " "
        + effect
        + ". Write NAME=value, with the whole value on one line.";
  }

  /**
   * Returns a line that shells and systemd read alike. It has quotes only if a shell needs them.
   *
   * @throws ToolException if the value contains a line break or an apostrophe
   */
  public static String line(String name, Object value) {
    String text = value.toString();
    if (text.chars().anyMatch(c -> c == '\'' || Character.isISOControl(c))) {
      throw new ToolException(name + " must not contain a line break or an apostrophe");
    }
    return name + "=" + (text.matches("[\\w/:.,@%+=?-]*") ? text : "'" + text + "'") + "\n";
  }

  /** Sets {@code name} in the existing file {@code path}, and keeps its other lines. */
  static void set(Path path, String name, Object value) {
    String others =
        TypedText.of(ToolFiles.read(path, MAX_BYTES, "a settings file"))
            .lines()
            .filter(line -> !line.matches("\\s*(export )?" + name + "\\s*=.*"))
            .map(line -> line + "\n")
            .collect(Collectors.joining());
    try {
      DurableFiles.overwriteOnAnyVolume(
          path, (others + line(name, value)).getBytes(StandardCharsets.UTF_8));
    } catch (IOException e) {
      throw new ToolException(
          ToolFiles.unwritable(path, e) + ". Add " + name + "=" + value + " to it");
    }
  }
}
