package io.novakms;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Every attack that the manual claims to stop has tests, and these tests exist. */
class ThreatModelTest {
  @Test
  void everyAttackInTheManualHasTests() throws IOException {
    String page = Files.readString(Path.of("docs/design/security.md"));
    String tables =
        page.substring(page.indexOf("## Attacks and defenses"), page.indexOf("## Hostile"));
    List<String> attacks =
        tables
            .lines()
            .filter(line -> line.startsWith("| ") && !line.startsWith("| Attack |"))
            .map(row -> row.split("\\|")[1].strip())
            .toList();

    assertThat(testsByAttack())
        .containsOnlyKeys(attacks)
        .allSatisfy((attack, tests) -> assertThat(tests).as(attack).isNotEmpty());
  }

  @Test
  void everyListedTestExists() throws IOException {
    List<Path> sources;
    try (Stream<Path> files =
        Stream.of("src/test/java", "clients/java/src/test/java").flatMap(ThreatModelTest::walk)) {
      sources = files.toList();
    }
    for (String test : testsByAttack().values().stream().flatMap(List::stream).toList()) {
      String[] name = test.split("\\.");
      String method = name.length > 1 ? "void " + name[1] + "(" : "";
      assertThat(sources.stream().filter(file -> file.endsWith(name[0] + ".java")))
          .as(test)
          .anySatisfy(file -> assertThat(Files.readString(file).contains(method)).isTrue());
    }
  }

  private static Stream<Path> walk(String directory) {
    try {
      return Files.walk(Path.of(directory));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Map<String, List<String>> testsByAttack() throws IOException {
    Map<String, List<String>> attacks = new LinkedHashMap<>();
    List<String> tests = new ArrayList<>();
    for (String line : Files.readAllLines(Path.of("src/test/resources/security/attacks.txt"))) {
      if (line.startsWith(" ")) {
        tests.add(line.strip());
      } else if (!line.isEmpty() && !line.startsWith("#")) {
        tests = new ArrayList<>();
        attacks.put(line, tests);
      }
    }
    return attacks;
  }
}
