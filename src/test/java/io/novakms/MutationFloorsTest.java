package io.novakms;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.testing.ProductSources;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** CI does not run the mutation tests, so it would not notice that a moved class stops them. */
class MutationFloorsTest {
  static List<String> floors() throws IOException {
    return Files.readAllLines(Path.of("src/mutation/floors.txt")).stream()
        .filter(line -> !line.isBlank() && !line.startsWith("#"))
        .toList();
  }

  @ParameterizedTest
  @MethodSource("floors")
  void floorNamesAnExistingPackageAndItsClasses(String floor) {
    List<String> words = List.of(floor.strip().split("\\s+"));
    Path directory = ProductSources.resolve("io/novakms/" + words.get(0).replace('.', '/'));

    assertThat(directory).isDirectory();
    for (String name : words.subList(2, words.size())) {
      assertThat(directory.resolve(name.replace("-", "") + ".java")).isRegularFile();
    }
  }
}
