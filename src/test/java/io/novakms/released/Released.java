package io.novakms.released;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * The record of the last release, and what was corrected since. A correction stands under the words
 * by which {@code CHANGELOG.md} tells users of it:
 *
 * <pre>
 * # words from the changelog
 * settings: the line as it was released
 * </pre>
 */
final class Released {
  private static final Path DIRECTORY = Path.of("src", "test", "resources", "released", "surface");
  private static final Path CORRECTIONS = DIRECTORY.resolve("corrections.txt");
  private static final String HEADING = "# ";

  private Released() {}

  /** The lines of {@code surface} as they were released; none before the first record. */
  static List<String> lines(Surface surface) {
    return read(file(surface));
  }

  /** The lines that are no more, or are another, since that was right. */
  static Set<String> corrected(Surface surface) {
    String before = surface.word() + ": ";
    Set<String> lines = new TreeSet<>();
    corrections().values().stream()
        .flatMap(List::stream)
        .filter(line -> line.startsWith(before))
        .forEach(line -> lines.add(line.substring(before.length())));
    return lines;
  }

  /** Every correction, by the words for users. */
  static Map<String, List<String>> corrections() {
    Map<String, List<String>> corrections = new LinkedHashMap<>();
    List<String> current = null;
    for (String line : read(CORRECTIONS)) {
      if (line.startsWith(HEADING)) {
        current = new java.util.ArrayList<>();
        corrections.put(line.substring(HEADING.length()), current);
      } else if (!line.isBlank()) {
        current.add(line);
      }
    }
    return corrections;
  }

  /** Makes what is there now the record. Nothing is corrected then. */
  static void write(Map<Surface, ? extends Collection<String>> present) {
    try {
      Files.createDirectories(DIRECTORY);
      for (Map.Entry<Surface, ? extends Collection<String>> part : present.entrySet()) {
        Files.write(file(part.getKey()), part.getValue());
      }
      Files.deleteIfExists(CORRECTIONS);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Path file(Surface surface) {
    return DIRECTORY.resolve(surface.word() + ".txt");
  }

  private static List<String> read(Path file) {
    try {
      return Files.exists(file) ? Files.readAllLines(file) : List.of();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
