package io.novakms.tool;

import io.novakms.config.SettingsText;
import io.novakms.disk.DurableFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** A file of {@code NAME=value} lines, as shells, systemd and editors write it. */
public final class SettingsFile {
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
    String file = Terminal.shown(path.toString());
    return SettingsText.parse(
        textOf(path), line -> warnings.accept("Warning: " + line.warning(file)));
  }

  private static String textOf(Path path) {
    return ToolFiles.readText(path, SettingsText.MAX_BYTES, "a settings file");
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
        textOf(path)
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
