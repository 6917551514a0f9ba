package io.novakms.mutation;

import io.novakms.testing.ProductSources;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * A line of {@code floors.txt}: the classes of a package that are mutated.
 *
 * @param name the package, without {@code io.novakms} and without its subpackages
 * @param floor the percentage of its mutants that must be killed
 * @param classes simple names; none means all, and a name after a minus sign is left out
 */
record Scope(String name, int floor, List<String> classes) {
  private static final Path FILE = Path.of("src", "mutation", "floors.txt");

  /** Returns the packages with these comma-separated names, or all listed ones if it is blank. */
  static List<Scope> select(String names) throws IOException {
    List<Scope> listed =
        Files.readAllLines(FILE).stream()
            .filter(line -> !line.isBlank() && !line.startsWith("#"))
            .map(Scope::parse)
            .toList();
    return names.isBlank()
        ? listed
        : Stream.of(names.split(",")).map(name -> find(listed, name.strip())).toList();
  }

  private static Scope find(List<Scope> listed, String name) {
    return listed.stream()
        .filter(scope -> scope.name.equals(name))
        .findFirst()
        .orElse(new Scope(name, 0, List.of()));
  }

  private static Scope parse(String line) {
    List<String> words = List.of(line.strip().split("\\s+"));
    return new Scope(words.get(0), Integer.parseInt(words.get(1)), words.subList(2, words.size()));
  }

  /** Returns PIT's patterns for the classes and their nested classes. */
  List<String> patterns() throws IOException {
    Path directory = ProductSources.resolve("io/novakms/" + name.replace('.', '/'));
    if (!Files.isDirectory(directory)) {
      throw new IllegalArgumentException(directory + " is missing: name a package such as auth");
    }
    for (String listed : classes) {
      Path file = directory.resolve(listed.replace("-", "") + ".java");
      if (!Files.exists(file)) {
        throw new IllegalArgumentException(file + " is missing: correct " + FILE);
      }
    }
    boolean isWhole = classes.stream().allMatch(listed -> listed.startsWith("-"));
    try (Stream<Path> files = Files.list(directory)) {
      return files
          .filter(Files::isRegularFile)
          .map(file -> file.getFileName().toString().replace(".java", ""))
          .filter(simple -> isWhole ? !classes.contains("-" + simple) : classes.contains(simple))
          .map(simple -> "io.novakms." + name + "." + simple)
          .flatMap(full -> Stream.of(full, full + "$*"))
          .toList();
    }
  }
}
