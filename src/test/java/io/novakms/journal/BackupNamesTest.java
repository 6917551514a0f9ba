package io.novakms.journal;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class BackupNamesTest {
  private static final String OURS = "aaaaaaaa";
  private static final String FORMER = "bbbbbbbb";
  private static final List<String> GENERATIONS = List.of(FORMER, OURS);

  @Test
  void oldestBackupsOfEveryGenerationAreSurplus() {
    List<String> names = List.of(of(3, OURS), of(1, FORMER), of(4, OURS), of(2, OURS));

    assertThat(BackupNames.surplus(names, of(4, OURS), GENERATIONS, 2, name -> false))
        .containsExactlyInAnyOrder(of(1, FORMER), of(2, OURS));
  }

  @Test
  void otherFilesAndBackupsOfOtherClustersStay() {
    List<String> names =
        List.of(
            of(1, "cccccccc"), of(2, OURS) + ".gpg", "backup-mine.backup", "notes", of(9, OURS));

    assertThat(BackupNames.surplus(names, of(9, OURS), GENERATIONS, 1, name -> false)).isEmpty();
  }

  @Test
  void incompleteBackupsDisplaceNoCompleteOne() {
    String incomplete = "incomplete-" + OURS;
    List<String> names =
        List.of(of(1, incomplete), of(2, OURS), of(3, incomplete), of(4, incomplete), of(5, OURS));

    assertThat(BackupNames.surplus(names, of(5, OURS), GENERATIONS, 2, name -> false))
        .containsExactly(of(1, incomplete));
  }

  @Test
  void emptyBackupsDisplaceOnlyEmptyOnes() {
    List<String> names = List.of(of(1, OURS), of(2, OURS), of(3, OURS), of(4, OURS), of(5, OURS));

    assertThat(
            BackupNames.surplus(names, of(5, OURS), GENERATIONS, 1, names.subList(3, 5)::contains))
        .containsExactly(of(4, OURS));
    assertThat(
            BackupNames.surplus(names, of(5, OURS), GENERATIONS, 2, names.subList(2, 4)::contains))
        .containsExactly(of(3, OURS), of(1, OURS));
  }

  @Test
  void latestBackupStaysIfOthersAreDatedLater() {
    List<String> names = List.of(of(1, OURS), of(8, OURS), of(9, OURS));

    assertThat(BackupNames.surplus(names, of(1, OURS), GENERATIONS, 2, name -> false))
        .containsExactly(of(8, OURS));
  }

  @Test
  void nameWithADirectoryIsNotGenerated() {
    assertThat(BackupNames.isGenerated(of(1, OURS))).isTrue();
    assertThat(BackupNames.isGenerated("../" + of(1, OURS))).isFalse();
  }

  @Test
  void ageCountsUpToTheEarlierOfTwoClocks() {
    List<String> names = List.of(of(0, OURS), of(1, OURS), of(2, OURS), of(3, OURS), "notes");
    Duration age = Duration.ofDays(2);
    Instant fourth = Instant.parse("2027-01-04T02:00:00Z");

    assertThat(BackupNames.olderThan(age, names, of(9, OURS), fourth)).containsExactly(of(1, OURS));
    assertThat(BackupNames.olderThan(age, names, of(4, OURS), Instant.MAX))
        .containsExactly(of(1, OURS));
  }

  private static String of(int day, String end) {
    return "backup-2027010" + day + "-020000-000-" + end + ".backup";
  }
}
