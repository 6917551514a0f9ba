package io.novakms;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The simulation and the benchmarks run in their own JVM, which gets only what Maven passes on. */
class ProfileOptionsTest {

  @ParameterizedTest
  @CsvSource({
    "docs/design/simulation.md, sim",
    "docs/reference/benchmarks.md, bench",
    "docs/design/mutation.md, mutation"
  })
  void mavenPassesOnEveryDocumentedOption(Path page, String prefix) throws IOException {
    String pom = Files.readString(Path.of("src/build/pom.xml"));
    List<String> documented =
        Pattern.compile("-D(" + prefix + "(?:\\.[a-z]+)+)")
            .matcher(Files.readString(page))
            .results()
            .map(match -> match.group(1))
            .toList();

    assertThat(documented).isNotEmpty();
    assertThat(documented)
        .filteredOn(name -> !pom.contains("-D" + name + "=${" + name + "}"))
        .isEmpty();
  }
}
