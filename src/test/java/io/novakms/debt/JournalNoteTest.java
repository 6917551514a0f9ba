package io.novakms.debt;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.crypto.MasterSecret;
import io.novakms.disk.TestFiles;
import io.novakms.journal.FoundJournals;
import io.novakms.journal.JournalPosition;
import io.novakms.model.Hex;
import io.novakms.model.SecretHash;
import io.novakms.model.Wallet;
import io.novakms.tee.SealedSecretFile;
import io.novakms.trust.Directory;
import io.novakms.trust.JournalNote;
import io.novakms.trust.Trust;
import io.novakms.trust.TrustEvent;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class JournalNoteTest {
  private static final Wallet SELF = Wallet.parse("0x" + "11".repeat(20));
  private static final SecretHash ORIGIN = new SecretHash("22".repeat(32));
  private static final JournalPosition NOTED = new JournalPosition(1000, 1, 7, 4096);
  private static final JournalNote NOTE =
      new JournalNote(Optional.of(ORIGIN), Optional.of(new JournalNote.Reach(SELF, NOTED)), false);

  @Test
  void textKeepsItsFormat() {
    String text = "1 0x" + "22".repeat(32) + " 0x" + "11".repeat(20) + " 1000/1/7/4096 present";

    assertThat(NOTE.text()).isEqualTo(text);
    assertThat(JournalNote.parse(text)).isEqualTo(NOTE);
    JournalNote lost = new JournalNote(Optional.empty(), Optional.empty(), true);
    assertThat(JournalNote.parse(lost.text())).isEqualTo(lost);
  }

  @Test
  void damagedNoteStillDemandsAJournal() {
    JournalNote damaged = JournalNote.parse("1 0x22");

    assertThat(damaged.isAbout(ORIGIN)).isTrue();
    assertThat(isCovered(damaged)).isFalse();
    assertThat(isCovered(damaged, NOTED)).isTrue();
  }

  @Test
  void journalThatAnEarlierReleaseContinuedIsAccepted() {
    assertThat(isCovered(NOTE, new JournalPosition(1000, 1, 8, 128))).isTrue();
    assertThat(isCovered(NOTE, new JournalPosition(2000, 1, 1, 128))).isTrue();
  }

  @Test
  void journalThatLacksOneFrameIsOld() {
    assertThat(isCovered(NOTE, new JournalPosition(1000, 1, 7, 4000))).isFalse();
  }

  @Test
  void nodeOfAnEarlierReleaseExpectsAJournalIfItHasASecret(@TempDir Path directory) {
    SealedSecretFile secrets = new SealedSecretFile(directory.resolve("keys.p12"), "password");
    MasterSecret secret = MasterSecret.of(Hex.decode("33".repeat(32)));
    secrets.keep(secret);

    assertThat(loaded(secrets))
        .hasValueSatisfying(note -> assertThat(note.origin()).contains(secret.hash()));
  }

  @Test
  void crashBetweenTheFirstSecretAndTheFirstJournalLosesNothing(@TempDir Path directory) {
    SealedSecretFile secrets = new SealedSecretFile(directory.resolve("keys.p12"), "password");
    loaded(secrets);
    secrets.keep(MasterSecret.of(Hex.decode("33".repeat(32))));

    assertThat(loaded(secrets)).isEmpty();
    assertThat(directory.resolve("keys.p12.journal")).content().isEqualTo("1 none\n");
  }

  private static Optional<JournalNote> loaded(SealedSecretFile secrets) {
    JournalNotes notes = new JournalNotes(true);
    notes.restore(
        new NoteFiles(secrets, TestFiles.of(Optional.empty()).newLane("notes"), true).read());
    return notes.about(MasterSecret.of(Hex.decode("33".repeat(32))).hash());
  }

  private static boolean isCovered(JournalNote note, JournalPosition... own) {
    List<FoundJournals.Found> journals =
        Stream.of(own).map(at -> new FoundJournals.Found(SELF, at, true)).toList();
    FoundJournals found = new FoundJournals(FoundJournals.Reading.COMPLETE, 1, journals, Map.of());
    Trust.Subject subject = new Trust.Subject(Optional.of(ORIGIN), SELF, false);
    return Trust.start(subject, Optional.of(note), Optional.empty(), false, 1)
        .after(new TrustEvent.Read(new Directory(found, Set.of(), 3000)))
        .mayVouch();
  }
}
