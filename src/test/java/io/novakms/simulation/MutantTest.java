package io.novakms.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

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

  private static List<Mutant> allOfThem() {
    return MutantRuns.groups().stream().flatMap(group -> group.mutants().stream()).toList();
  }
}
