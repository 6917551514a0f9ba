package io.novakms.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class MutantTest {
  @Test
  void everyMutantStillHasItsPlaceInTheSource() throws IOException {
    List<String> misplaced = new ArrayList<>();
    for (Mutant mutant : allOfThem()) {
      for (Mutant.Edit edit : mutant.edits()) {
        if (MutantMain.mutated(edit).isEmpty()) {
          misplaced.add(mutant.name());
        }
      }
    }
    assertThat(misplaced).isEmpty();
  }

  private static List<Mutant> allOfThem() {
    return Stream.of(
            Mutant.all(),
            Mutant.ofClaims(),
            BudgetMutants.all(),
            AbsenceMutants.all(),
            DurabilityMutants.all(),
            Mutant.ofHandovers(),
            MembershipMutants.all(),
            RetryMutants.all(),
            SameSecretMutants.all(),
            RotationMutants.all())
        .flatMap(List::stream)
        .toList();
  }
}
