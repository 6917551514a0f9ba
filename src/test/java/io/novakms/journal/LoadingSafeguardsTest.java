package io.novakms.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.journal.JournalException.Problem;
import io.novakms.store.DataRecord;
import io.novakms.store.LedgerKeys;
import io.novakms.store.VectorClock;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Opening a journal whose host has altered it, or whose writer has crashed. */
class LoadingSafeguardsTest {
  private static final int RECORDS = 15;

  private final SimulatedDisk disk = new SimulatedDisk();
  private final DiskWatch watched = disk.watch();
  private String first;
  private String last;
  private String unused;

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
    last = disk.segments().get(2);
    unused = disk.segments().get(3);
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

  /** The unused segment has no frame whose decryption would fail as well. */
  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "magic, 0, 1, 0, DAMAGED",
    "magic and format, 7, 3, 3, DAMAGED",
    "format 0, 9, 1, 0, DAMAGED",
    "format 3, 9, 1, 3, LATER",
    "backup, 11, 1, 1, DAMAGED",
    "unknown purpose, 11, 1, 2, DAMAGED",
    "negative purpose, 10, 1, -1, DAMAGED",
    "reserved, 12, 1, 1, DAMAGED",
    "number, 23, 1, 9, DAMAGED",
    "wallet, 51, 1, 9, DAMAGED",
    "secret, 80, 4, 9, DAMAGED",
    "no secret, 52, 32, 0, DAMAGED"
  })
  void alteredHeaderWithACorrectChecksumIsRefused(
      String field, int offset, int count, int value, Problem problem) {
    disk.content(unused, Forgery.withHeaderBytes(disk.content(unused), offset, count, value));

    assertRefused(problem);
  }

  @ParameterizedTest
  @ValueSource(ints = {8, 90})
  void headerWithAWrongChecksumIsDamaged(int offset) {
    disk.flip(unused, offset);

    assertRefused(Problem.DAMAGED);
  }

  @ParameterizedTest
  @CsvSource({"1, DAMAGED", "2, DAMAGED", "3, DAMAGED", "7, DAMAGED", "8, LATER", "-1, LATER"})
  void recordThatIsDisguisedAsAnotherKindIsRefused(int kind, Problem problem) {
    disk.content(last, Forgery.withKind(disk.content(last), SegmentHeader.BYTES, kind));

    assertRefused(problem);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 2})
  void segmentWithoutAnEndBeforeTheLastOneIsRefused(int frames) {
    eraseFromFrame(first, frames);

    assertRefused(Problem.DAMAGED);
  }

  @ParameterizedTest
  @CsvSource({"0, 1", "1, 2", "2, 4", "0, 3"})
  void missingSegmentsAreNoticed(int from, int to) throws IOException {
    for (String name : disk.segments().subList(from, to)) {
      disk.delete(name);
    }

    assertRefused(Problem.DAMAGED);
  }

  @ParameterizedTest
  @CsvSource({"0, false", "2, false", "2, true"})
  void shortenedSegmentIsRefused(int index, boolean isSealed) {
    if (isSealed) {
      open().close();
    }
    String name = disk.segments().get(index);
    disk.content(name, Arrays.copyOf(disk.content(name), disk.content(name).length - 8));

    assertRefused(Problem.DAMAGED);
  }

  @Test
  void damageBeforeALaterBatchIsNotTakenForATornTail() {
    disk.flip(last, SegmentHeader.BYTES + 20);

    assertRefused(Problem.DAMAGED);
  }

  @Test
  void holeInTheLastBatchIsATornTail() {
    Journal journal = open();
    journal.gather(
        () -> {
          journal.append(Fixtures.APP, Fixtures.tombstone("torn", 1));
          journal.append(Fixtures.APP, Fixtures.tombstone("intact", 1));
        });
    disk.processEnds();
    disk.flip(unused, SegmentHeader.BYTES + 20);

    Journal reopened = open();

    assertThat(reopened.status().loadedRecords()).isEqualTo(RECORDS);
    assertThat(reopened.isWhole()).isFalse();
  }

  @Test
  void damageInTheLastBatchBeforeAnOrderlyCloseIsRefused() {
    Journal journal = open();
    journal.append(Fixtures.APP, Fixtures.tombstone("key", 99));
    journal.close();
    disk.flip(unused, SegmentHeader.BYTES + 20);

    assertRefused(Problem.DAMAGED);
  }

  @Test
  void segmentAfterARestartIsMissed() throws IOException {
    open().close();
    for (String name : disk.segments().subList(3, 5)) {
      disk.delete(name);
    }

    assertRefused(Problem.DAMAGED);
  }

  @ParameterizedTest
  @CsvSource({
    "ENTRY, 0, 2",
    "ENTRY, 1, 2",
    "ENTRY, 20, -1",
    "ENTRY, 52, -1",
    "ENTRY, 52, 127",
    "INCARNATION, 0, 2",
    "INCARNATION, 1, 2",
    "INCARNATION, 9, 0",
    "INCARNATION, 45, 0"
  })
  void authenticContentThatCannotBeReadIsOfALaterRelease(FrameKind kind, int offset, byte value)
      throws IOException {
    byte[] plaintext =
        kind == FrameKind.ENTRY
            ? EntryCodec.encode(Fixtures.APP, Fixtures.value("key", 1, "value"))
            : new IncarnationMark(1, true, Map.of(JournaledNode.PEER, 1L), 1).encoded();
    plaintext[offset] = value;
    replaceLastFrame(kind, plaintext, 0);

    assertRefused(Problem.LATER);
  }

  @Test
  void versionWithANegativeNumberOfCountersIsRefused() throws IOException {
    byte[] plaintext =
        EntryCodec.encode(Fixtures.APP, DataRecord.tombstone("key", VectorClock.EMPTY, 1));
    // Twice this number overflows to 0, which is a valid capacity for a map.
    byte[] negative = ByteBuffer.wrap(plaintext.clone()).putInt(20, Integer.MIN_VALUE).array();
    replaceLastFrame(FrameKind.ENTRY, negative, 0);
    assertRefused(Problem.LATER);

    replaceLastFrame(FrameKind.ENTRY, plaintext, 0);
    assertThat(open().status().loadedRecords()).isEqualTo(RECORDS);
  }

  @Test
  void recordThatIsCopiedOverItsSuccessorIsRefused() {
    byte[] bytes = disk.content(first).clone();
    int second = Forgery.frames(bytes).get(1);
    System.arraycopy(bytes, SegmentHeader.BYTES, bytes, second, second - SegmentHeader.BYTES);
    disk.content(first, Forgery.withKind(bytes, second, FrameKind.ENTRY.ordinal()));

    assertRefused(Problem.DAMAGED);
  }

  @Test
  void frameOfABatchThatNeverBeganIsRefused() throws IOException {
    byte[] plaintext = EntryCodec.encode(Fixtures.APP, Fixtures.tombstone("key", 99));
    replaceLastFrame(FrameKind.ENTRY, plaintext, Frame.ALIGNMENT);
    assertRefused(Problem.DAMAGED);

    replaceLastFrame(FrameKind.ENTRY, plaintext, 0);
    assertThat(open().status().loadedRecords()).isEqualTo(RECORDS);
  }

  @Test
  void segmentThatIsOverwrittenDuringTheCheckIsNotRepaired() {
    watched.before("open " + first, () -> eraseFromFrame(last, 1));

    assertRefused(Problem.UNREADABLE);
    assertThat(watched.take("(write|truncate) .*")).isEmpty();
  }

  @Test
  void segmentThatIsOverwrittenAfterItsRepairIsNotWrittenTo() {
    byte[] copy = disk.content(last).clone();
    watched.before("create .*", () -> disk.content(last, copy));

    assertThatThrownBy(this::open).rootCause().hasMessageContaining("another program wrote");
    assertThat(disk.content(last)).isEqualTo(copy);
  }

  @Test
  void fileThatShrinksWhileItIsReadIsNotTakenForATornOne() {
    DiskWatch.Event shrink = () -> disk.content(last, Arrays.copyOf(disk.content(last), 200));
    watched.before("read " + last, () -> watched.before("read " + last, shrink));

    assertRefused(Problem.UNREADABLE);
  }

  @Test
  void eachStepOfARepairIsSyncedBeforeTheNext() {
    disk.flip(last, Fixtures.endOf(disk.content(last)) - 1);

    open();

    // The kept records, the end mark, the zeros over the tail, the length, and the reopening mark.
    assertThat(watched.take("(write|sync|truncate) " + last))
        .map(each -> each.split(" ")[0])
        .containsExactly(
            "write", "sync", "write", "sync", "write", "sync", "truncate", "sync", "write", "sync");
  }

  @Test
  void onlyTheJournalsOwnLeftoversAreDeleted() throws IOException {
    List<String> kept = List.of("note.segment.new", first.replace("01.segment", "09.segment.bak"));
    for (String name : kept) {
      disk.create(name, 1);
    }
    disk.create(first + ".new", 1);

    assertThat(open().status().others()).isEmpty();
    assertThat(disk.files()).containsAll(kept).doesNotContain(first + ".new");
  }

  @Test
  void releasedSegmentThatACrashLeftIsDeletedUnread() throws IOException {
    int released = Forgery.frames(disk.content(first)).size() - 1;
    replaceLastFrame(FrameKind.RELEASED, ByteBuffer.allocate(Long.BYTES).putLong(1).array(), 0);

    assertThat(open().status().loadedRecords()).isEqualTo(RECORDS - released - 1);
    assertThat(watched.take("delete .*|sync .|create .*"))
        .startsWith("sync .", "delete " + first, "sync .");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void laterStartsKnowWhetherATailWasCut(boolean isTorn) {
    if (isTorn) {
      disk.flip(last, Fixtures.endOf(disk.content(last)) - 1);
    }
    open().close();

    assertThat(open().isWhole()).isNotEqualTo(isTorn);
  }

  @Test
  void journalThatEndsWithAFullSegmentOpensRepeatedly() {
    eraseFromFrame(last, 0);
    open().close();

    assertThat(open().isWhole()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void interruptedRepairIsFinishedWithoutASpareSegment(boolean isTruncated) throws IOException {
    disk.flip(last, Fixtures.endOf(disk.content(last)) - 1);
    disk.delete(unused);
    DiskWatch.Event failSync =
        () -> watched.fail(isTruncated ? "sync ." : "sync " + last, new IOException());
    watched.before("sync " + last, failSync);
    assertRefused(Problem.UNREADABLE);

    assertThat(open().status().loadedRecords()).isEqualTo(RECORDS - 1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"forgotten", "budget ledger"})
  void tombstoneThatResemblesACoverIsAnOrdinaryRecord(String key) {
    Journal journal = open();
    journal.append(Fixtures.APP, DataRecord.tombstone(key, VectorClock.EMPTY, 0));
    journal.close();

    assertThat(open().status().loadedRecords()).isEqualTo(RECORDS + 1);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void onlyLedgersAreHiddenFromOlderReleases(boolean isLedger) throws IOException {
    Journal journal = open();
    journal.append(
        isLedger ? LedgerKeys.NAMESPACE : Fixtures.APP,
        Fixtures.value(LedgerKeys.of(Fixtures.APP, Fixtures.WALLET), 1, "value"));
    journal.close();
    List<byte[]> entries = new ArrayList<>();
    try (Segment segment = segment(4)) {
      new SegmentScan(segment).run(frame -> entries.add(segment.codec().open(frame)));
    }

    // The format, the tombstone flag, and the length and value of the app id.
    assertThat(entries.get(0)).startsWith(1, isLedger ? 1 : 0, 1, 7);
    assertThat(open().status().loadedRecords()).isEqualTo(RECORDS + 1);
  }

  @Test
  void recordThatIsLargerThanTheReadBufferIsReadAndItsErasureIsNoticed() {
    Journal journal = Fixtures.open(Fixtures.setup(disk, Runnable::run, 3, 1 << 19), any -> {});
    journal.append(Fixtures.APP, Fixtures.value("large", 1, "x".repeat(300_000)));
    journal.append(Fixtures.APP, Fixtures.tombstone("later", 1));
    disk.processEnds();
    assertThat(Fixtures.open(disk.copy(), Runnable::run, 4).status().loadedRecords())
        .isEqualTo(RECORDS + 2);

    byte[] bytes = disk.content(unused).clone();
    Arrays.fill(bytes, SegmentHeader.BYTES, 300_000, (byte) 0);
    disk.content(unused, bytes);

    assertRefused(Problem.DAMAGED);
  }

  @Test
  void segmentThatIsFilledWithOneByteIsNotTakenForAnUnusedOne() {
    byte[] bytes = disk.content(last).clone();
    Arrays.fill(bytes, SegmentHeader.BYTES, bytes.length, (byte) -1);
    disk.content(last, bytes);

    assertThat(open().isWhole()).isFalse();
  }

  private Segment segment(long number) throws IOException {
    return new SegmentFiles(
            Fixtures.setup(disk, Runnable::run, 1), Fixtures.WALLET, Fixtures.SECRET)
        .open(number);
  }

  /** Writes with the journal's key, {@code distance} bytes after the start of the frame's batch. */
  private void replaceLastFrame(FrameKind kind, byte[] plaintext, int distance) throws IOException {
    byte[] bytes = disk.content(last).clone();
    int at = Collections.max(Forgery.frames(bytes));
    Arrays.fill(bytes, at, bytes.length, (byte) 0);
    try (Segment segment = segment(3)) {
      segment.codec().write(kind, at, at - distance, plaintext, bytes, at);
    }
    disk.content(last, bytes);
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
    assertThat(watched.openFiles()).isEmpty();
  }

  private Journal open() {
    watched.take("");
    return Fixtures.open(disk, Runnable::run, 2);
  }
}
