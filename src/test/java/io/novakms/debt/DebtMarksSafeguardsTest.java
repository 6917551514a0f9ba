package io.novakms.debt;

import static io.novakms.debt.TrustMachine.LATER;
import static io.novakms.debt.TrustMachine.NOTED;
import static io.novakms.debt.TrustMachine.ORIGIN;
import static io.novakms.debt.TrustMachine.OTHER;
import static io.novakms.debt.TrustMachine.OTHER_ORIGIN;
import static io.novakms.debt.TrustMachine.SELF;
import static io.novakms.debt.TrustMachine.journal;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.disk.FileDisk;
import io.novakms.journal.FoundJournals.Found;
import io.novakms.journal.FoundJournals.Reading;
import io.novakms.quorum.MembershipLog;
import io.novakms.trust.JournalNote;
import io.novakms.trust.TrustEvent;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A journal that was written in debt must not pass for the cluster's data, even without notes. */
class DebtMarksSafeguardsTest {
  private static final String OWN_MARK = "journal-1111111111111111-2222222222222222.debt";
  private static final String STARTED_EMPTY = "started-empty";

  private TrustMachine node;

  @BeforeEach
  void createEnclave(@TempDir Path directory) throws IOException {
    node = new TrustMachine(directory);
    node.inEnclave = true;
  }

  @ParameterizedTest
  @ValueSource(strings = {OWN_MARK, STARTED_EMPTY})
  void eitherMarkKeepsTheJournalOfAnEmptyStartFromCounting(String removed) throws IOException {
    node.start();
    Found inDebt = node.written();
    Files.delete(node.data.resolve(removed));

    assertThat(node.start(inDebt).mayVouch()).isFalse();
    assertThat(node.start(inDebt).mayVouch()).as("after another restart").isFalse();
    assertThat(node.start(NOTED).mayVouch()).isTrue();
  }

  @Test
  void journalThatAnEarlierReleaseMarkedStaysMarkedUnderANewWallet() throws IOException {
    mark(STARTED_EMPTY, 10);
    node.wallet = OTHER;

    node.start(NOTED);

    assertThat(node.start(NOTED).mayVouch()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(strings = {OWN_MARK, STARTED_EMPTY})
  void damagedMarkAppliesToEveryIncarnation(String name) throws IOException {
    Files.writeString(node.data.resolve(name), "1 0x22");

    assertThat(node.start(NOTED).mayVouch()).isFalse();
  }

  @Test
  void marksOfAnotherSecretNeitherApplyNorAreRemoved() throws IOException {
    node.startUnder(OTHER_ORIGIN);
    node.find(Reading.COMPLETE);

    assertThat(node.start(node.written()).mayVouch()).isTrue();
    assertThat(files()).hasSize(2);
  }

  @Test
  void consentRemovesTheMarksAndNoOtherFile() throws IOException {
    Files.writeString(node.data.resolve("positions"), "kept");
    node.start();

    node.trust.apply(TrustEvent.Simple.LOSS_ACCEPTED);

    assertThat(files()).containsExactly("positions");
  }

  @Test
  void tickBeforeTheJournalIsReadRemovesNoMark() throws IOException {
    mark(OWN_MARK, 10);
    node.startUnder(ORIGIN);

    node.trust.keep(MembershipLog.EMPTY);

    assertThat(node.find(Reading.COMPLETE, NOTED).mayVouch()).isFalse();
  }

  @Test
  void directoryThatIsReplacedDuringADebtIsMarkedAgain() throws IOException {
    node.start();
    Files.delete(node.data.resolve(OWN_MARK));
    Files.delete(node.data.resolve(STARTED_EMPTY));

    node.find(Reading.COMPLETE);

    assertThat(node.start(node.written()).mayVouch()).isFalse();
  }

  @Test
  void markThatCannotBeWrittenIsWrittenByALaterTick() throws IOException {
    Path obstacle = Files.createDirectory(node.data.resolve(OWN_MARK));
    node.start();
    Files.delete(obstacle);

    node.trust.keep(MembershipLog.EMPTY);

    assertThat(node.start(node.written()).mayVouch()).isFalse();
  }

  @Test
  void leftoverMarkIsReplacedSoThatTheRealJournalCanReturn() throws IOException {
    mark(OWN_MARK, 5);

    node.start();

    assertThat(node.start(NOTED).mayVouch()).isTrue();
  }

  @Test
  void lostJournalCanReturnAlthoughTheClockWasSetBack() throws IOException {
    node.inEnclave = false;
    Found real = journal(SELF, node.time.millis() + Duration.ofDays(1).toMillis());
    node.start(real);
    node.trust.apply(new TrustEvent.Reached(real.position()));

    assertThat(node.start().mayVouch()).isFalse();
    assertThat(node.start(real).mayVouch()).isTrue();
  }

  @Test
  void unmarkedJournalFromAnEarlierStartInDebtDoesNotEndTheDebt() throws IOException {
    node.inEnclave = false;
    node.serve();
    node.start();
    Found inDebt = node.written();
    node.start();
    Files.delete(node.data.resolve(OWN_MARK));

    assertThat(node.start(inDebt).mayVouch()).isFalse();
    assertThat(node.start(NOTED).mayVouch()).isTrue();
  }

  @Test
  void lostJournalIsNotMarkedAsAnEmptyStart() throws IOException {
    node.inEnclave = false;
    node.serve();

    node.start();

    assertThat(files()).containsExactly(OWN_MARK);
  }

  @ParameterizedTest
  @ValueSource(strings = {OWN_MARK, STARTED_EMPTY})
  void markOfAnUnreadJournalStays(String name) throws IOException {
    node.inEnclave = false;
    node.start();
    node.writeInDebtUnderEarlierRelease();
    Files.delete(node.data.resolve(OWN_MARK));
    mark(name, 10);

    node.startUnder(ORIGIN);
    node.find(Reading.WITHOUT_OLDER);

    assertThat(node.data.resolve(name)).hasContent("1 " + ORIGIN + " 10");
    assertThat(files()).contains(OWN_MARK);
  }

  @ParameterizedTest
  @CsvSource({
    "true, 20, false, true",
    "false, 20, false, false",
    "true, 19, false, false",
    "true, 20, true, false"
  })
  void markIsObsoleteOnlyIfAnEarlierReleaseNotedThatJournalAsPresent(
      boolean isOwn, long incarnation, boolean isLost, boolean isObsolete) throws IOException {
    node.inEnclave = false;
    mark(OWN_MARK, 20);
    Found noted = journal(isOwn ? SELF : OTHER, incarnation);
    JournalNote.Reach reach = new JournalNote.Reach(noted.wallet(), noted.position());
    Files.writeString(
        node.journalNote, new JournalNote(Optional.of(ORIGIN), Optional.of(reach), isLost).text());

    assertThat(node.start(LATER).mayVouch()).isEqualTo(isObsolete);
  }

  private void mark(String name, long from) throws IOException {
    Files.writeString(node.data.resolve(name), "1 " + ORIGIN + " " + from);
  }

  private List<String> files() throws IOException {
    return new FileDisk(node.data).list();
  }
}
