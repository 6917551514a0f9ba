package io.novakms.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.novakms.journal.JournalException.Problem;
import java.util.Arrays;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Opening a journal whose host has altered it, or whose writer has crashed. */
class LoadingSafeguardsTest {
  private static final int RECORDS = 15;

  private final SimulatedDisk disk = new SimulatedDisk();
  private final WatchedDisk watched = new WatchedDisk(disk);
  private String first;

  /** Leaves two full segments, one without an end, and an unused one. */
  @BeforeEach
  void writeAndCrash() {
    Journal journal = Fixtures.open(disk, Runnable::run, 1);
    for (int i = 1; i <= RECORDS; i++) {
      journal.append(Fixtures.APP, Fixtures.value("key", i, "x".repeat(30)));
    }
    disk.processEnds();
    assertThat(disk.segments()).hasSize(4);
    first = disk.segments().get(0);
  }

  @Test
  void unalteredJournalGivesAllRecords() {
    assertThat(open().status().loadedRecords()).isEqualTo(RECORDS);
  }

  @Test
  void recordThatIsDisguisedBetweenTheCheckAndTheReplayIsRefused() {
    byte[] forged =
        Forgery.withKind(disk.content(first), SegmentHeader.BYTES, FrameKind.RELEASED.ordinal());
    watched.before("sync .", () -> disk.content(first, forged));

    assertRefused(Problem.DAMAGED);
  }

  @Test
  void recordsThatAreErasedBetweenTheCheckAndTheReplayAreMissed() {
    watched.before("sync .", () -> eraseFromFrame(first, 2));

    assertRefused(Problem.DAMAGED);
  }

  private void eraseFromFrame(String name, int index) {
    byte[] bytes = disk.content(name).clone();
    Arrays.fill(bytes, Forgery.frames(bytes).get(index), bytes.length, (byte) 0);
    disk.content(name, bytes);
  }

  private void assertRefused(Problem problem) {
    assertThatExceptionOfType(JournalException.class)
        .isThrownBy(this::open)
        .extracting(JournalException::problem)
        .isEqualTo(problem);
  }

  private Journal open() {
    return Fixtures.open(watched, Runnable::run, 2);
  }
}
