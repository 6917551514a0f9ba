package io.novakms.journal;

import static io.novakms.testing.Refusals.assertRefusedAs;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.journal.JournalException.Problem;
import io.novakms.model.KmsException.Kind;
import io.novakms.store.DataRecord;
import io.novakms.testing.InstantTimeouts;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The refusals that a log counts, after which its node must not trust the values that it holds. */
class DurableLogSafeguardsTest {
  private Optional<String> stall = Optional.empty();
  private final DurableLog log = DurableLog.closed(new InstantTimeouts(() -> {}), () -> stall);

  @Test
  void stalledDiskRefusesARecordAndNamesTheOperation() {
    JournaledNode other = JournaledNode.started(new SimulatedDisk(), Fixtures.WALLET, 1);
    other.open();
    DataRecord record = other.put(Fixtures.APP, "key", 1, 0);
    stall = Optional.of("a sync of the segment hangs");

    assertRefusedAs(Kind.UNAVAILABLE, () -> log.append(Fixtures.APP, record))
        .hasMessageContaining("a sync of the segment hangs");

    assertThat(log.refusals()).isOne();
  }

  @Test
  void recordThatIsNotConfirmedInTimeCounts() {
    assertRefusedAs(Kind.UNAVAILABLE, () -> log.await(new CompletableFuture<>()));

    assertThat(log.refusals()).isOne();
  }

  @ParameterizedTest
  @CsvSource({"true, 0", "false, 10"})
  void writeDoesNotWaitForADiskThatIsKnownToHang(boolean hangs, int seconds) {
    DiskScheduler threads = new DiskScheduler();
    stall = Optional.of("a sync of the segment hangs").filter(any -> hangs);

    assertRefusedAs(
        Kind.UNAVAILABLE,
        () -> DurableLog.closed(threads, () -> stall).await(new CompletableFuture<>()));

    assertThat(threads.lastWait).hasSeconds(seconds);
  }

  @ParameterizedTest
  @CsvSource({"FAILED, 1", "FULL, 1", "BUSY, 0", "CLOSED, 0"})
  void onlyAFaultOfTheDiskCounts(Problem problem, int refusals) {
    JournalException failure = new JournalException(problem, null);

    assertRefusedAs(failure.kind(), () -> log.await(CompletableFuture.failedFuture(failure)));

    assertThat(log.refusals()).isEqualTo(refusals);
  }

  @Test
  void recordThatAFailedJournalRejectsCounts() {
    JournaledNode node = JournaledNode.started(new SimulatedDisk(), Fixtures.WALLET, 1);
    node.open();
    node.flush();
    node.disk.failNext("sync journal-.*segment");
    node.put("first", "1");
    node.flush();
    long before = node.log.refusals();

    assertRefusedAs(Kind.UNAVAILABLE, () -> node.put("second", "2"));

    assertThat(node.log.refusals()).isEqualTo(before + 1);
  }
}
