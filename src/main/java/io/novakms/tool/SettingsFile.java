package io.novakms.tool;

import io.novakms.config.TypedText;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;

/** Reads a file of {@code NAME=value} lines, as shells, systemd and editors write it. */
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
      throw new ToolException(path + " is not there: deploy makes it");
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
}
