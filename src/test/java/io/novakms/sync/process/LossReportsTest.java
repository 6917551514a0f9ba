package io.novakms.sync.process;

import static io.novakms.registry.Structs.wallet;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.disk.TestFiles;
import io.novakms.message.RepairRequest;
import io.novakms.quorum.KnownIncarnations;
import io.novakms.testing.ManualTime;
import io.novakms.testing.MemoryTrust;
import io.novakms.trust.JournalNote;
import io.novakms.trust.Trust;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** What a member concludes from the loss that a message reports. */
class LossReportsTest {
  private final KnownIncarnations incarnations =
      new KnownIncarnations(
          () -> wallet(1),
          () -> new UUID(0, 0),
          wallet(2)::equals,
          new ManualTime(),
          Optional.empty(),
          Optional.empty());
  private final MemberPositions positions =
      new MemberPositions(incarnations, TestFiles.of(Optional.empty()));

  /** The message has no {@code in_debt}, as if the debt began after its body was written. */
  @ParameterizedTest
  @CsvSource({"false, false, false", "true, false, true", "false, true, true"})
  void lossCountsAsADebtUnlessItIsAnAcceptedEmptyStart(
      boolean asks, boolean hasLostJournal, boolean isDebt) {
    Trust.Subject subject = new Trust.Subject(Optional.empty(), wallet(1), asks);
    JournalNote note = new JournalNote(Optional.empty(), Optional.empty(), true);
    Trust trust =
        Trust.start(
            subject,
            hasLostJournal ? Optional.of(note) : Optional.empty(),
            Optional.empty(),
            false,
            1);
    ObjectNode message = JsonNodeFactory.instance.objectNode();

    new LossReports("process", positions, new MemoryTrust(trust))
        .write(wallet(2), message.putObject("process"));

    assertThat(message.at("/process/loss").asLong()).isEqualTo(1);
    assertThat(RepairRequest.isFromDebtor(message)).isEqualTo(isDebt);
  }
}
