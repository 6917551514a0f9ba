package io.novakms.sync.claim;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.journal.ClaimDisk;
import io.novakms.journal.ClaimEntry;
import io.novakms.journal.ClaimLog;
import io.novakms.journal.Journal;
import io.novakms.journal.LoadedClaims;
import io.novakms.message.Ballot;
import io.novakms.message.KeyIds;
import io.novakms.message.RecentWrites;
import io.novakms.message.RecentWrites.Effect;
import io.novakms.message.RecordKey;
import io.novakms.message.RecordStamp;
import io.novakms.model.AppId;
import io.novakms.quorum.ChainPosition;
import io.novakms.quorum.Incarnations;
import io.novakms.store.DataRecord;
import io.novakms.store.VectorClock;
import io.novakms.sync.claim.ClaimJournal.Standing;
import io.novakms.sync.claim.ClaimMemory.Kept;
import io.novakms.testing.Members;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The frozen journal with one claim entry of each kind. */
class ClaimFormatTest {
  private static final Path FIXTURE = Path.of("src/test/resources/released/journal-claims");
  private static final long NOW_MS = 1_800_000_000_000L;
  private static final RecordKey KEY = new RecordKey(AppId.of(7), "k\u00e9y");
  private static final RecordKey EXPIRED = new RecordKey(AppId.of(7), "expired");
  private static final Ballot BALLOT = new Ballot(NOW_MS, 11);
  private static final DataRecord RECORD =
      new DataRecord(
          KEY.key(), new byte[] {1, 2}, VectorClock.of(Map.of(Members.wallet(1), 3L)), NOW_MS, 60);
  private static final RecentWrites PAST =
      new RecentWrites(5, Map.of("id 1", new Effect(NOW_MS, "version", "request")));
  private static final Kept KEPT =
      Kept.NOTHING
          .promising(new Ballot(NOW_MS + 1, 12), new RecordStamp(NOW_MS - 1, -13))
          .accepting(new Proposal(BALLOT, Optional.of(RECORD), PAST), true);
  private static final KeyIds IDS = new KeyIds(6, Map.of(-14L, NOW_MS));
  private static final Standing STANDING =
      new Standing(
          15, 16, new ChainPosition(17, 18), Incarnations.NONE.with(Members.wallet(2), 19));

  @TempDir private Path directory;

  @Test
  void fixtureOpensWithItsClaims() throws IOException {
    for (Path file : segments(FIXTURE)) {
      Files.copy(file, directory.resolve(file.getFileName()));
    }
    Journal journal = ClaimDisk.openFiles(directory);
    LoadedClaims loaded = journal.claims().loaded();
    List<ClaimEntry> entries = loaded.entries();

    assertThat(loaded.standing().map(ClaimCodec::readStanding)).contains(STANDING);
    assertThat(entries).hasSize(3).allMatch(one -> new RecordKey(one.app(), one.key()).equals(KEY));
    assertThat(ClaimCodec.applied(entries.get(1), ClaimCodec.applied(entries.get(0), Kept.NOTHING)))
        .isEqualTo(KEPT);
    assertThat(ClaimCodec.readIds(entries.get(2))).isEqualTo(IDS);
    assertThat(journal.close()).isCompleted();
  }

  @Test
  void sameBytesAreWrittenToday() throws IOException {
    write(directory);

    assertThat(segments(directory)).isNotEmpty().hasSameSizeAs(segments(FIXTURE));
    for (Path file : segments(FIXTURE)) {
      assertThat(directory.resolve(file.getFileName())).hasSameBinaryContentAs(file);
    }
  }

  static void write(Path directory) throws IOException {
    Journal journal = ClaimDisk.openFiles(directory);
    journal.claims().begin(new NoMemory());
    List.of(
            ClaimCodec.promised(EXPIRED, KEPT),
            ClaimCodec.promised(KEY, KEPT),
            ClaimCodec.accepted(KEY, KEPT),
            ClaimCodec.ids(KEY, IDS),
            ClaimCodec.forgotten(EXPIRED),
            ClaimCodec.standing(STANDING))
        .forEach(entry -> journal.claims().append(() -> entry));
    journal.close();
  }

  private record NoMemory() implements ClaimLog.Keeper {
    @Override
    public void describe(AppId app, String key, Consumer<ClaimEntry> to) {
      throw new IllegalStateException("nothing is compacted");
    }

    @Override
    public void describeAll(Consumer<ClaimEntry> to) {
      throw new IllegalStateException("nothing is healed");
    }

    @Override
    public long bytes() {
      return 0;
    }
  }

  private static List<Path> segments(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      return files.filter(file -> file.toString().endsWith(".segment")).toList();
    }
  }
}
