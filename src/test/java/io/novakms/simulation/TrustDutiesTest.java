package io.novakms.simulation;

import static io.novakms.registry.Structs.wallet;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.journal.FoundJournals;
import io.novakms.journal.JournalPosition;
import io.novakms.message.MembershipJson;
import io.novakms.model.Reason;
import io.novakms.quorum.ChainPosition;
import io.novakms.quorum.MembershipLog;
import io.novakms.quorum.Roster;
import io.novakms.secret.TestSecrets;
import io.novakms.tee.SealedSecrets.Note;
import io.novakms.trust.Directory;
import io.novakms.trust.JournalNote;
import io.novakms.trust.TrustEvent;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ObjectNode;

/** What the ticks of a single node note beside its keystore, and recall after a restart. */
class TrustDutiesTest {
  private static final Duration TICK = Duration.ofSeconds(5);

  private ChangingCluster cluster;
  private Machine node;
  private Keystore files;

  @AfterEach
  void end() {
    cluster.close();
  }

  @Test
  void journalIsNotedByTheFirstTickThatServes() {
    create("accept");
    node.kill();
    node.disk().removeAll();

    start();

    assertThat(node.isClosedFor(Reason.JOURNAL_LOST)).isTrue();
  }

  @Test
  void journalOfAnAcceptedEmptyStartIsNotedInTheTickThatOpensTheGate() {
    create("accept");
    node.kill();
    node.disk().removeAll();
    files.keepNote(Note.JOURNAL, JournalNote.NONE);

    node.start();
    cluster.awaitServing(node);

    assertThat(files.note(Note.JOURNAL).flatMap(text -> JournalNote.parse(text).reach()))
        .isPresent();
  }

  @ParameterizedTest
  @CsvSource({"-1, true", "590, true", "660, false"})
  void notedMembershipIsRestoredUnlessItsBlockIsFarInTheFuture(long seconds, boolean isRestored)
      throws IOException {
    create("accept");
    node.kill();
    ChainPosition block = new ChainPosition(node.clock().instant().getEpochSecond() + seconds, 1);
    Roster noted = new Roster(Set.of(node.wallet(), wallet(2), wallet(3)), block);
    ObjectNode note =
        (ObjectNode) new ObjectMapper().readTree(files.note(Note.TRUST).orElseThrow());
    MembershipJson.write(note, MembershipLog.EMPTY.with(noted));
    files.keepNote(Note.TRUST, note.toString());

    start();

    assertThat(node.node().catchUp().memberships().log().active().contains(noted))
        .isEqualTo(isRestored);
    assertThat(files.note(Note.TRUST).orElseThrow().contains(wallet(2).address()))
        .isEqualTo(isRestored);
    assertThat(cluster.isSettled()).isEqualTo(!isRestored);
  }

  @Test
  void positionOfTheFormerSecretsJournalIsNotNotedForAnotherSecret() {
    create("accept");
    Optional<String> before = files.note(Note.JOURNAL);
    FoundJournals.Found own =
        new FoundJournals.Found(node.wallet(), new JournalPosition(7, 0, 1, 0), false);
    FoundJournals found =
        new FoundJournals(FoundJournals.Reading.COMPLETE, 0, List.of(own), Map.of());
    node.node().trustDuties().begin(TestSecrets.verified(9));
    node.node().trust().apply(new TrustEvent.Read(new Directory(found, Set.of(), 8)));

    node.node().trustDuties().note();

    assertThat(files.note(Note.JOURNAL)).isEqualTo(before);
  }

  @Test
  void emptyStartThatNeedsConsentIsReportedAsALoss() {
    create("ask");
    node.kill();
    node.disk().removeAll();
    files.keepNote(Note.JOURNAL, JournalNote.NONE);

    start();

    assertThat(node.isClosedFor(Reason.JOURNAL_LOST)).isTrue();
  }

  private void create(String emptyStart) {
    cluster =
        new ChangingCluster(77, 1, Map.of("KMS_DATA_DIR", "/data", "KMS_EMPTY_START", emptyStart));
    node = cluster.machines().get(0);
    files = Keystore.of(node);
  }

  private void start() {
    node.start();
    cluster.pass(TICK);
  }
}
