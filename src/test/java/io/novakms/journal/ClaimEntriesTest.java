package io.novakms.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.journal.ClaimEntry.Kind;
import io.novakms.model.AppId;
import io.novakms.store.DataRecord;
import io.novakms.store.Forgotten;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** What a journal does with claim entries, whatever they mean. */
class ClaimEntriesTest {
  private static final HeldRecords NOTHING = new HeldRecords(_ -> false, 0);
  private static final DataRecord PROPOSED = Fixtures.value("key", 5, "proposed");
  private static final ClaimEntry ACCEPTED =
      new ClaimEntry(Kind.ACCEPTED, Fixtures.APP, "key", new byte[] {1}, Optional.of(PROPOSED));
  private static final ClaimEntry STANDING = ClaimEntry.ofMember(Kind.STANDING, new byte[] {2});
  private static final ClaimLog.Keeper MEMORY =
      new ClaimLog.Keeper() {
        @Override
        public void describe(AppId app, String key, Consumer<ClaimEntry> to) {
          to.accept(ACCEPTED);
        }

        @Override
        public void describeAll(Consumer<ClaimEntry> to) {
          to.accept(ACCEPTED);
        }

        @Override
        public long bytes() {
          return 0;
        }
      };

  private final SimulatedDisk disk = new SimulatedDisk();
  private Journal journal = Fixtures.open(disk, Runnable::run, 1);
  private long starts = 1;

  @Test
  void journalGetsNoEntryBeforeItsClaimsBegin() {
    assertThat(journal.claims().append(() -> ACCEPTED)).isEmpty();

    assertThat(restart().hadAny()).isFalse();
  }

  @Test
  void compactionKeepsWhatStillApplies() {
    begin();
    String first = disk.segments().getFirst();

    compact();

    assertThat(disk.segments()).doesNotContain(first);
    LoadedClaims loaded = restart();
    assertThat(loaded.standing().orElseThrow().content()).containsExactly(2);
    assertThat(records(loaded)).containsExactly(PROPOSED);
  }

  @Test
  void loadedEntriesAreNeitherCompactedNorChangedWithoutTheirMemory() {
    begin();
    restart();

    compact();

    assertThatThrownBy(() -> journal.claims().append(() -> ACCEPTED))
        .isInstanceOf(JournalException.class);
    assertThat(records(restart())).containsExactly(PROPOSED);
  }

  @Test
  void journalThatARotationHasEndedRestoresNothing() {
    begin();

    journal.claims().end();

    assertThatThrownBy(() -> journal.claims().append(() -> STANDING))
        .isInstanceOf(JournalException.class);
    LoadedClaims loaded = restart();
    assertThat(loaded.standing()).isEmpty();
    assertThat(loaded.entries()).isEmpty();
  }

  @Test
  void proposalLosesItsRecordOnlyToOneThatIsAsLate() {
    begin();
    journal.append(Fixtures.APP, Fixtures.value("key", 4, "earlier"));
    assertThat(records(restart())).containsExactly(PROPOSED);

    journal.append(Fixtures.APP, PROPOSED);

    LoadedClaims loaded = restart();
    assertThat(loaded.entries()).extracting(ClaimEntry::kind).containsExactly(Kind.ACCEPTED);
    assertThat(records(loaded)).isEmpty();
  }

  @Test
  void proposalDoesNotOutliveTheDeletionThatReplacedIt() {
    begin();

    journal.forget(new Forgotten(Fixtures.APP, "key", PROPOSED.updatedAtMs() + 1, 0));

    assertThat(records(restart())).isEmpty();
  }

  private void begin() {
    journal.claims().begin(MEMORY);
    journal.claims().append(() -> ACCEPTED);
    journal.claims().append(() -> STANDING);
  }

  private void compact() {
    for (int i = 0; i < 60; i++) {
      journal.append(Fixtures.APP, Fixtures.value("other", i + 1, "replaced ".repeat(20)));
      journal.maintain(NOTHING, 2_000, Long.MAX_VALUE);
    }
  }

  private LoadedClaims restart() {
    assertThat(journal.close()).isCompleted();
    journal = Fixtures.open(disk, Runnable::run, ++starts);
    return journal.claims().loaded();
  }

  private static List<DataRecord> records(LoadedClaims loaded) {
    return loaded.entries().stream().flatMap(entry -> entry.record().stream()).toList();
  }
}
