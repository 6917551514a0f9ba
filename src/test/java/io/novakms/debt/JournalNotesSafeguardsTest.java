package io.novakms.debt;

import static io.novakms.debt.TrustMachine.LATER;
import static io.novakms.debt.TrustMachine.NOTED;
import static io.novakms.debt.TrustMachine.ORIGIN;
import static io.novakms.debt.TrustMachine.OTHER;
import static io.novakms.debt.TrustMachine.OTHER_ORIGIN;
import static io.novakms.debt.TrustMachine.SELF;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.crypto.MasterSecret;
import io.novakms.journal.FoundJournals.Reading;
import io.novakms.model.SecretHash;
import io.novakms.quorum.ChainPosition;
import io.novakms.quorum.MembershipLog;
import io.novakms.quorum.Roster;
import io.novakms.secret.TestSecrets;
import io.novakms.tee.SealedSecrets;
import io.novakms.tee.SealedSecrets.Note;
import io.novakms.testing.LogLines;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a restarted node learns from the two notes beside its keystore. */
class JournalNotesSafeguardsTest {
  private static final MembershipLog SETTLED =
      MembershipLog.EMPTY.with(new Roster(Set.of(SELF, OTHER), new ChainPosition(7, 1)));

  private TrustMachine node;

  @BeforeEach
  void createMachine(@TempDir Path directory) throws IOException {
    node = new TrustMachine(directory);
  }

  @Test
  void noteDemandsAJournalOnlyUnderItsSecret() throws IOException {
    node.serve();

    node.startUnder(OTHER_ORIGIN);

    assertThat(node.find(Reading.COMPLETE).owesJournal()).isFalse();
    assertThat(node.start().owesJournal()).isTrue();
  }

  @Test
  void unreadableNoteDemandsAJournal() throws IOException {
    Files.createDirectory(node.journalNote);

    assertThat(node.start().owesJournal()).isTrue();
  }

  @Test
  void pendingChangeSurvivesRestartsThatReadNoMembership() throws IOException {
    MembershipLog pending = SETTLED.with(new Roster(Set.of(SELF), new ChainPosition(8, 2)));
    node.serve();
    node.trust.keep(SETTLED);
    node.trust.keep(pending);

    node.start();

    assertThat(node.startUnder(ORIGIN)).isEqualTo(pending);
  }

  @Test
  void membershipIsRecalledOnlyForItsSecretAndWallet() throws IOException {
    node.serve();
    node.trust.keep(SETTLED);

    assertThat(node.startUnder(OTHER_ORIGIN)).isEqualTo(MembershipLog.EMPTY);
    node.trust.keep(MembershipLog.EMPTY);
    assertThat(node.startUnder(ORIGIN)).isEqualTo(SETTLED);
    node.wallet = OTHER;
    assertThat(node.startUnder(ORIGIN)).isEqualTo(MembershipLog.EMPTY);
  }

  @Test
  void shutdownBeforeTheSecretIsKnownKeepsTheNotes() throws IOException {
    node.serve();
    node.trust.keep(SETTLED);

    node.boot();
    node.trust.keep(MembershipLog.EMPTY);

    assertThat(node.startUnder(ORIGIN)).isEqualTo(SETTLED);
  }

  @Test
  void nodeWithoutADataDirectoryNeitherUsesNorChangesTheNotes() throws IOException {
    loseJournal();

    node.keepsJournal = false;
    assertThat(node.startUnder(ORIGIN)).isEqualTo(MembershipLog.EMPTY);
    assertThat(node.trust.current().owesJournal()).isFalse();
    node.trust.keep(MembershipLog.EMPTY);

    node.keepsJournal = true;
    assertThat(node.startUnder(ORIGIN)).isEqualTo(SETTLED);
    assertThat(node.trust.current().owesJournal()).isTrue();
  }

  @Test
  void limitOfADebtAppliesOnlyToItsSecret() throws IOException {
    node.start();
    node.writeInDebtUnderEarlierRelease();
    assertThat(node.start(NOTED).mayVouch()).isFalse();

    node.startUnder(OTHER_ORIGIN);

    assertThat(node.find(Reading.COMPLETE, NOTED).mayVouch()).isTrue();
  }

  @ParameterizedTest
  @CsvSource({"10, true", "15, false"})
  void limitIsObsoleteOnceAnEarlierReleaseHasChangedTheNote(long noted, boolean applies)
      throws IOException {
    loseJournal();

    edit(node.journalNote, " 10/", " " + noted + "/");

    assertThat(node.start(LATER).mayVouch()).isEqualTo(applies);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          .+             | ''
          .+             | null
          .+             | []
          .              | é
          "limit.*       | ''
          "format":1     | "format":2
          "secret":"0x22 | "secret":"0x
          "wallet"       | "walled"
          "block_time":7 | "block_time":-7
          "block":1      | "block":-1
          "block_time":0 | "block_time":8
          "members":[^]]+ | "members":[
          """)
  void damagedTrustNoteEndsNoDebtAndIsReplaced(String pattern, String damage) throws IOException {
    loseJournal();
    edit(node.trustNote, pattern, damage);

    try (LogLines log = new LogLines("io.novakms.journal")) {
      assertThat(node.startUnder(ORIGIN)).isEqualTo(MembershipLog.EMPTY);
      assertThat(log.lines()).anyMatch(line -> line.contains("can't read the .trust file"));
    }

    assertThat(node.find(Reading.COMPLETE, LATER).mayVouch()).isFalse();
    assertThat(node.find(Reading.COMPLETE, NOTED).mayVouch()).isTrue();
    node.trust.keep(SETTLED);
    assertThat(node.startUnder(ORIGIN)).isEqualTo(SETTLED);
  }

  @Test
  void trustNoteThatCannotBeReadOrWrittenIsWrittenByALaterTick() throws IOException {
    Files.createDirectory(node.trustNote);
    node.serve();
    node.trust.keep(SETTLED);

    Files.delete(node.trustNote);
    node.trust.keep(SETTLED);

    assertThat(node.startUnder(ORIGIN)).isEqualTo(SETTLED);
  }

  @Test
  void nodeWarnsOnlyIfItsDataDirectoryIsNoLongerSet() throws IOException {
    try (LogLines log = new LogLines("io.novakms.journal")) {
      node.serve();
      node.boot();
      assertThat(log.lines()).isEmpty();

      node.keepsJournal = false;
      node.boot();

      assertThat(log.lines()).singleElement().asString().contains("KMS_DATA_DIR is none");
    }
  }

  @Test
  void notesThatHaveNotChangedAreNotWrittenAgain() throws IOException {
    node.serve();
    node.trust.keep(SETTLED);
    Files.delete(node.journalNote);
    Files.delete(node.trustNote);

    node.trust.keep(SETTLED);

    assertThat(node.journalNote).doesNotExist();
    assertThat(node.trustNote).doesNotExist();
  }

  @Test
  void onlyTheFirstTickReadsTheNote() throws IOException {
    node.boot();
    Files.writeString(node.journalNote, "damaged");

    node.trust.load();
    node.trust.use(ORIGIN, true);

    assertThat(node.find(Reading.COMPLETE).mayVouch()).isTrue();
  }

  @Test
  void secretThatStandsInForAMissingNoteIsWiped() throws IOException {
    MasterSecret secret = TestSecrets.secret(1);
    node.secrets = new WithLatest(node.secrets, secret);

    node.startUnder(secret.hash());

    assertThat(secret.isDestroyed()).isTrue();
    assertThat(node.find(Reading.COMPLETE).owesJournal()).isTrue();
  }

  @Test
  void upgradedNodeWithoutADataDirectoryOwesNoJournalWhenItGetsOne() throws IOException {
    MasterSecret secret = TestSecrets.secret(1);
    node.secrets = new WithLatest(node.secrets, secret);
    node.keepsJournal = false;
    node.boot();

    node.keepsJournal = true;
    node.startUnder(secret.hash());

    assertThat(node.find(Reading.COMPLETE).owesJournal()).isFalse();
  }

  private void loseJournal() throws IOException {
    node.serve();
    node.trust.keep(SETTLED);
    node.start();
  }

  private static void edit(Path file, String pattern, String replacement) throws IOException {
    Files.writeString(file, Files.readString(file).replaceAll(pattern, replacement));
  }

  /** The files of a node that has served {@code secret}. */
  private record WithLatest(SealedSecrets files, MasterSecret secret) implements SealedSecrets {
    @Override
    public Optional<MasterSecret> latest() {
      return Optional.of(secret);
    }

    @Override
    public Optional<MasterSecret> find(SecretHash hash) {
      return files.find(hash);
    }

    @Override
    public void keep(MasterSecret next) {
      files.keep(next);
    }

    @Override
    public Optional<MasterSecret> successorOf(SecretHash hash) {
      return files.successorOf(hash);
    }

    @Override
    public List<Candidate> candidates() {
      return files.candidates();
    }

    @Override
    public void keepCandidates(List<Candidate> candidates) {
      files.keepCandidates(candidates);
    }

    @Override
    public Optional<String> note(Note note) throws IOException {
      return note == Note.JOURNAL ? files.note(note) : Optional.empty();
    }

    @Override
    public void keepNote(Note note, String line) throws IOException {
      if (note == Note.JOURNAL) {
        files.keepNote(note, line);
      }
    }
  }
}
