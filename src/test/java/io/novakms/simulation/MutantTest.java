package io.novakms.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class MutantTest {
  @Test
  void everyMutantStillHasItsPlaceInTheSource() throws IOException {
    for (Mutant mutant : allOfThem()) {
      for (Mutant.Edit edit : mutant.edits()) {
        assertThat(MutantMain.mutated(edit)).as(mutant.name()).isNotEmpty();
      }
    }
  }

  private static List<Mutant> allOfThem() {
    return Stream.of(
            Mutant.all(),
            Mutant.ofClaims(),
            Mutant.ofHandovers(),
            MembershipMutants.all(),
            RetryMutants.all())
        .flatMap(List::stream)
        .toList();
  }
}
