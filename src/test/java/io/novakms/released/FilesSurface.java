package io.novakms.released;

import io.novakms.config.SettingsSurface;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** What operators rely on of {@code server-config}, whose files their own units and images name. */
final class FilesSurface {
  private static final Path ROOT = Path.of("server-config");
  private static final Pattern NAME =
      Pattern.compile("^(?:# ?)?([A-Z][A-Z0-9_]*)=", Pattern.MULTILINE);

  private FilesSurface() {}

  /** Each file, and each name that an env file has, be it commented out or not. */
  static Stream<String> lines() {
    return files().flatMap(file -> Stream.concat(Stream.of(slashed(file)), names(file)));
  }

  /** All files but the jar that the build adds, in an order. */
  static Stream<Path> files() {
    try (Stream<Path> all = Files.walk(ROOT)) {
      return all
          .filter(Files::isRegularFile)
          .filter(file -> !file.toString().endsWith(".jar"))
          .sorted()
          .toList()
          .stream();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static String text(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static String slashed(Path file) {
    return file.toString().replace('\\', '/');
  }

  /** A file may name a setting by another of its names: what was filled in goes on counting. */
  private static Stream<String> names(Path file) {
    return file.toString().endsWith(".env")
        ? NAME.matcher(text(file))
            .results()
            .flatMap(name -> SettingsSurface.synonyms(name.group(1)))
            .map(name -> slashed(file) + " " + name)
        : Stream.of();
  }
}
