package io.novakms.debt;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.disk.FileDisk;
import io.novakms.journal.FoundJournals.Found;
import io.novakms.journal.JournalPosition;
import io.novakms.model.Wallet;
import io.novakms.quorum.Roster;
import io.novakms.tee.SealedSecretFile;
import io.novakms.tee.SealedSecrets.Note;
import io.novakms.testing.FrozenCluster;
import io.novakms.testing.Members;
import io.novakms.trust.JournalNote;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Reads the evidence of a debt that earlier releases wrote. A node tolerates such a file if it is
 * unreadable, so its start would not show that a format has changed.
 */
class ReleasedNotesTest {
  @TempDir private Path directory;

  static List<FrozenCluster> withNotes() {
    return FrozenCluster.since("1.4.0");
  }

  static List<FrozenCluster> withDebts() {
    return FrozenCluster.since("1.6.0");
  }

  @ParameterizedTest
  @MethodSource("withNotes")
  void noteNamesTheLostJournal(FrozenCluster frozen) throws IOException {
    String text = files(frozen, "b", ".journal").note(Note.JOURNAL).orElseThrow();
    JournalNote note = JournalNote.parse(text);

    assertThat(note.text()).isEqualTo(text).endsWith("present");
    assertThat(note.origin()).contains(frozen.secret(0).hash());
    assertThat(note.reach().orElseThrow().wallet()).isEqualTo(frozen.wallet("b"));
    assertThat(note.reach().orElseThrow().position().generation()).isOne();
    assertThat(files(frozen, "b-in-debt", ".journal").note(Note.JOURNAL).map(JournalNote::parse))
        .contains(new JournalNote(note.origin(), note.reach(), true));
  }

  @ParameterizedTest
  @MethodSource("withDebts")
  void trustNoteHasTheMembershipAndTheDebt(FrozenCluster frozen) throws IOException {
    TrustNote note =
        files(frozen, "b-in-debt", ".trust")
            .note(Note.TRUST)
            .flatMap(TrustNote::parse)
            .orElseThrow();

    assertThat(note.origin()).isEqualTo(frozen.secret(0).hash());
    assertThat(note.wallet()).isEqualTo(frozen.wallet("b"));
    assertThat(note.memberships().active())
        .map(Roster::members)
        .containsExactly(Set.of(frozen.wallet("a"), frozen.wallet("b")));
    String lost = frozen.text("b-in-debt/keys.p12.journal").strip();
    assertThat(note.debt()).contains(new TrustNote.Limit(lost, limit(frozen)));
  }

  @ParameterizedTest
  @MethodSource("withDebts")
  void debtMarkAppliesToItsWalletFromItsIncarnationOn(FrozenCluster frozen) throws IOException {
    Found inDebt = journal(frozen.wallet("b"), limit(frozen));
    Found earlier = journal(frozen.wallet("b"), limit(frozen) - 1);
    Found other = journal(frozen.wallet("a"), limit(frozen));

    assertThat(marked(frozen, "b-in-debt", inDebt, earlier, other)).containsExactly(inDebt);
  }

  @ParameterizedTest
  @ValueSource(strings = {"1.5.0", "1.6.0", "1.11.0"})
  void emptyStartMarksTheJournalsOfAllWallets(FrozenCluster frozen) throws IOException {
    long from =
        Long.parseLong(frozen.text("c-started-empty/data/started-empty").strip().split(" ")[2]);
    Found later = journal(Members.wallet(1), from);
    Found earlier = journal(Members.wallet(1), from - 1);

    assertThat(marked(frozen, "c-started-empty", later, earlier)).containsExactly(later);
  }

  private SealedSecretFile files(FrozenCluster frozen, String node, String suffix)
      throws IOException {
    Path note = frozen.unpack(node + "/keys.p12" + suffix, directory);
    return new SealedSecretFile(note.resolveSibling("keys.p12"), "");
  }

  private Set<Found> marked(FrozenCluster frozen, String node, Found... journals)
      throws IOException {
    FileDisk data = new FileDisk(frozen.unpack(node + "/data", directory));
    return new DebtMarks(data, frozen.secret(0).hash()).among(List.of(journals), Optional.empty());
  }

  private static long limit(FrozenCluster frozen) {
    return frozen.json("b-in-debt/keys.p12.trust").requiredAt("/debt/limit").asLong();
  }

  private static Found journal(Wallet wallet, long incarnation) {
    return new Found(wallet, new JournalPosition(incarnation, 1, 1, 0), false);
  }
}
