package io.novakms.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MutantTest {
  @Test
  void everyMutantStillHasItsPlaceInTheSource() throws IOException {
    List<String> misplaced = new ArrayList<>();
    for (Mutant mutant : allOfThem()) {
      for (Mutant.Edit edit : mutant.edits()) {
        if (MutantRuns.mutated(edit).isEmpty()) {
          misplaced.add(mutant.name());
        }
      }
    }
    assertThat(misplaced).isEmpty();
  }

  @Test
  @Tag("long")
  void everyMutantCompiles(@TempDir Path classes) throws IOException {
    List<String> broken = new ArrayList<>();
    for (Mutant mutant : allOfThem()) {
      MutantRuns.compile(mutant, classes).ifPresent(why -> broken.add(mutant.name() + ": " + why));
    }
    assertThat(broken).isEmpty();
  }

  private static List<Mutant> allOfThem() {
    return MutantRuns.groups().stream().flatMap(group -> group.mutants().stream()).toList();
  }
}
