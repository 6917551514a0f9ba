package io.novakms.tool;

import io.novakms.config.TypedText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.stream.Collectors;

/** A file of {@code NAME=value} lines, as shells, systemd and editors write it. */
public final class SettingsFile {
  private static final long MAX_BYTES = 1 << 20;

  private SettingsFile() {}

  /**
   * Returns the settings in {@code path}, in their order, without quotes and comments.
   *
   * @throws ToolException if the file can't be read
   */
  public static Map<String, String> read(Path path) {
    if (Files.notExists(path)) {
      throw new ToolException(path + " does not exist; registry deploy creates the settings file");
    }
    Map<String, String> values = new LinkedHashMap<>();
    String text = TypedText.of(ToolFiles.read(path, MAX_BYTES, "a settings file"));
    for (String line : text.lines().toList()) {
      String setting = line.strip().replaceFirst("^export ", "");
      int equals = setting.indexOf('=');
      if (equals > 0 && !setting.startsWith("#")) {
        values.put(
            setting.substring(0, equals).strip(),
            TypedText.unquoted(setting.substring(equals + 1)));
      }
    }
    return values;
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
      Files.writeString(path, others + line(name, value));
    } catch (IOException e) {
      throw new ToolException(path + " can't be written. Add " + name + "=" + value + " to it");
    }
  }
}
