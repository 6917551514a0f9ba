package io.novakms.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.crypto.MasterSecret;
import io.novakms.journal.JournalPosition;
import io.novakms.model.Hex;
import io.novakms.model.SecretHash;
import io.novakms.model.Wallet;
import io.novakms.tee.SealedSecretFile;
import java.nio.file.Path;
import java.util.Optional;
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
    assertThat(JournalNote.parse(JournalNote.UNKNOWN.lost().text()))
        .isEqualTo(JournalNote.UNKNOWN.lost());
  }

  @Test
  void damagedNoteStillDemandsAJournal() {
    JournalNote damaged = JournalNote.parse("1 0x22");

    assertThat(damaged.isAbout(ORIGIN)).isTrue();
    assertThat(damaged.isCoveredBy(SELF, Optional.empty(), false)).isFalse();
    assertThat(damaged.isCoveredBy(SELF, Optional.of(NOTED), false)).isTrue();
  }

  @Test
  void journalThatAnEarlierReleaseContinuedIsAccepted() {
    assertThat(NOTE.isCoveredBy(SELF, Optional.of(new JournalPosition(1000, 1, 8, 128)), false))
        .isTrue();
    assertThat(NOTE.isCoveredBy(SELF, Optional.of(new JournalPosition(2000, 1, 1, 128)), false))
        .isTrue();
  }

  @Test
  void journalThatLacksOneFrameIsOld() {
    assertThat(NOTE.isCoveredBy(SELF, Optional.of(new JournalPosition(1000, 1, 7, 4000)), true))
        .isFalse();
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
    JournalNotes notes = new JournalNotes(Optional.of(secrets));
    notes.load(true);
    return notes.get();
  }
}
