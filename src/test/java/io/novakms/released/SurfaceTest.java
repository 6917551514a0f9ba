package io.novakms.released;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Released is released: what users rely on stays as it is. What is new is free until it is
 * recorded, which each release does ({@code docs/design/releases.md}).
 */
class SurfaceTest {
  @Tag("ci")
  @ParameterizedTest
  @EnumSource(Surface.class)
  void whatWasReleasedIsThereUnchanged(Surface surface) {
    Collection<String> gone = new TreeSet<>(Released.lines(surface));
    assertThat(gone).as("the record of " + surface.word()).isNotEmpty();

    gone.removeAll(withNarrowerForms(surface.lines()));
    gone.removeAll(Released.corrected(surface));

    assertThat(gone)
        .as(
            "released, and now gone or changed. Bring it back; or, where it was wrong, tell users in"
                + " CHANGELOG.md, and list it in corrections.txt")
        .isEmpty();
  }

  @Test
  void everyCorrectionIsOfSomethingThatWasReleasedAndIsToldToUsers() throws IOException {
    String shown = Files.readString(Path.of("CHANGELOG.md"));

    assertThat(Released.corrections().keySet()).allMatch(shown::contains);
    for (Surface surface : Surface.values()) {
      assertThat(Released.lines(surface)).containsAll(Released.corrected(surface));
    }
  }

  /** Writes the record anew; not before the other tests here are content. */
  @Test
  @EnabledIfSystemProperty(named = "kms.released", matches = "write")
  void presentSurfaceIsRecorded() {
    Map<Surface, Collection<String>> present = new EnumMap<>(Surface.class);
    for (Surface surface : Surface.values()) {
      Collection<String> lines = surface.lines();
      List<String> lost = new java.util.ArrayList<>(Released.lines(surface));
      lost.removeAll(withNarrowerForms(lines));
      lost.removeAll(Released.corrected(surface));
      assertThat(lost).as("released, and not there: nothing is recorded").isEmpty();
      present.put(surface, lines);
    }

    Released.write(present);
  }

  /** A setting that allows "X; or, Y" still allows the X that was released. */
  private static List<String> withNarrowerForms(Collection<String> lines) {
    return lines.stream()
        .flatMap(line -> Stream.of(line, line.replaceFirst("^(\\w+ allows .*); or, .*", "$1")))
        .toList();
  }
}
