package io.novakms.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SampleGuideTest {
  @Test
  void guideShowsOnlyCodeOfTheSample() throws IOException {
    StringBuilder sources = new StringBuilder();
    try (Stream<Path> files = Files.walk(SampleApp.SOURCES.resolve("src"))) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        sources.append(Files.readString(file));
      }
    }

    assertThat(blocks("java|xml"))
        .isNotEmpty()
        .allSatisfy(block -> assertThat(sources).containsIgnoringWhitespaces(block));
  }

  /** Returns the guide's blocks of code whose language matches a regular expression. */
  static Stream<String> blocks(String language) throws IOException {
    return Pattern.compile("(?s)```(?:" + language + ")\\R(.*?)```")
        .matcher(Files.readString(Path.of("docs/guide/jakarta-ee.md")))
        .results()
        .map(block -> block.group(1));
  }
}
