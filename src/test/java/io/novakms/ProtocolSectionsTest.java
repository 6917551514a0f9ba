package io.novakms;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Checks that {@code docs/design/protocol.md} has every section that the sources cite by its
 * number.
 */
class ProtocolSectionsTest {
  private static final Pattern HEADING = Pattern.compile("(?m)^## (\\d+)\\. ");
  private static final Pattern COMMENT_BREAK = Pattern.compile("\\s*\\n\\s*(?:\\*|//|#)?\\s*");
  private static final Pattern CITATION =
      Pattern.compile("(?:protocol|extensions),? \\(?sections? \\d+(?:(?:,| and| to) \\d+)*");
  private static final Pattern NUMBER = Pattern.compile("\\d+");
  private static final Pattern SOURCE = Pattern.compile(".*\\.(?:java|py|ts|yaml)");

  @Test
  void everyCitedSectionHasAHeading() throws IOException {
    List<String> headings =
        HEADING
            .matcher(Files.readString(Path.of("docs/design/protocol.md")))
            .results()
            .map(heading -> heading.group(1))
            .toList();
    int citations = 0;

    for (Path source : sources()) {
      List<String> cited = citedSections(Files.readString(source));
      assertThat(cited).as("sections that %s cites", source).isSubsetOf(headings);
      citations += cited.size();
    }

    assertThat(headings).doesNotHaveDuplicates();
    assertThat(citations).isPositive();
  }

  @Test
  void findsCitationsThatSpanLinesOrNameSeveralSections() {
    String comment =
        "(protocol,\n   * sections 4, 5 and 7) (extensions, section 16), SEC 1, section 3";

    assertThat(citedSections(comment)).containsExactly("4", "5", "7", "16");
  }

  private static List<String> citedSections(String text) {
    if (!text.contains("section")) {
      return List.of();
    }
    return CITATION
        .matcher(COMMENT_BREAK.matcher(text).replaceAll(" "))
        .results()
        .flatMap(citation -> NUMBER.matcher(citation.group()).results())
        .map(MatchResult::group)
        .toList();
  }

  private static List<Path> sources() throws IOException {
    Stream.Builder<Path> sources = Stream.builder();
    for (String root :
        List.of("src", "clients/java/src", "clients/python/src", "clients/typescript/src")) {
      try (Stream<Path> files = Files.walk(Path.of(root))) {
        files.filter(file -> SOURCE.matcher(file.toString()).matches()).forEach(sources);
      }
    }
    return sources.build().toList();
  }
}
