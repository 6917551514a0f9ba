package io.novakms.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.model.KmsException;
import io.novakms.store.RecordsUnderSecret;
import java.io.IOException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The draft of a journal that is written from memory. */
class JournalCopyTest {
  private static final int MIB = 1 << 20;

  private final JournaledNode source = new JournaledNode(new SimulatedDisk());
  private final SimulatedDisk disk = new SimulatedDisk();
  private final SegmentFiles files =
      new SegmentFiles(Fixtures.setup(disk, Runnable::run, 1), Fixtures.WALLET, Fixtures.SECRET);
  private RecordsUnderSecret store;

  @BeforeEach
  void start() {
    source.segmentBytes = 2 * MIB;
    source.restart();
    store = source.store.under(Fixtures.SECRET.hash());
  }

  @Test
  void largeCopyIsSyncedInPiecesOfFourMebibytes() throws IOException {
    for (int i = 0; i < 10; i++) {
      source.put(Fixtures.APP, "key " + i, MIB / 2, 0);
    }
    try (JournalCopy copy = new JournalCopy(files, 1)) {
      DiskWatch watch = disk.watch();

      copy.addRecords(store);

      assertThat(watch.take("sync .*")).hasSize(2);
    }
  }

  @Test
  void storeThatWasSetAsideIsNotCopiedAsEmpty() throws IOException {
    try (JournalCopy copy = new JournalCopy(files, 1)) {
      source.store.setAside();

      assertThatThrownBy(() -> copy.addRecords(store)).isInstanceOf(KmsException.class);
    }
    assertThat(disk.files()).isEmpty();
  }

  @Test
  void draftThatACrashLeftIsDeleted() throws IOException {
    new JournalCopy(files, 1).addRecords(store);
    disk.processEnds();

    new JournalCopy(files, 2).close();

    assertThat(disk.files()).isEmpty();
  }
}
