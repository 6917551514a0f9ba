package io.novakms.keys;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.model.AppId;
import io.novakms.testing.Members;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Whether a record of locks knows exactly which other records it has seen. */
class LockBranchesTest {
  private static final AppId APP = AppId.of(2);

  private Clock clock = Clock.fixed(Instant.ofEpochSecond(1_800_000_000), ZoneOffset.UTC);

  @Test
  void recordRecoversEveryRecordButItsAncestorsHoweverItForks() {
    Random random = new Random(1);
    List<LockBranches> processes = List.of(newProcess(), newProcess(), newProcess());
    List<AppLocks> records = new ArrayList<>(List.of(AppLocks.NONE));
    List<Set<Integer>> ancestors = new ArrayList<>(List.of(Set.of(0)));
    for (int next = 1; next < 100; next++) {
      int from = random.nextInt(4) == 0 ? random.nextInt(next) : next - 1;
      int lost = random.nextInt(4) == 0 ? random.nextInt(next) : from;
      AppLocks present = records.get(from);
      AppLocks changed = present.recovering(records.get(lost)).orElse(change(present));
      AppLocks assigned = processes.get(random.nextInt(3)).assign(APP, present, changed);
      records.add(AppLocks.decode(assigned.encode()));
      ancestors.add(new HashSet<>(ancestors.get(from)));
      ancestors.getLast().addAll(ancestors.get(lost));
      ancestors.getLast().add(next);
    }

    for (int one = 0; one < records.size(); one++) {
      for (int other = 0; other < records.size(); other++) {
        assertThat(records.get(one).recovering(records.get(other)).isEmpty())
            .as("record %d has seen record %d", one, other)
            .isEqualTo(ancestors.get(one).contains(other));
      }
    }
  }

  @Test
  void processKeepsItsBranchWhileOthersChangeTheRecordInBetween() {
    List<LockBranches> processes = List.of(newProcess(), newProcess());
    AppLocks first = processes.get(0).assign(APP, AppLocks.NONE, change(AppLocks.NONE));
    AppLocks record = first;

    for (int i = 0; i < 4 * LockHistory.MAX_OTHERS; i++) {
      record = processes.get(i % 2).assign(APP, record, change(record));
    }

    assertThat(record.recovering(first)).isEmpty();
  }

  @Test
  void locksOfAForgottenBranchAreRecoveredOnce() {
    AppLocks first = newProcess().assign(APP, AppLocks.NONE, change(AppLocks.NONE));
    AppLocks record = first;
    for (int i = 0; i <= LockHistory.MAX_OTHERS; i++) {
      record = newProcess().assign(APP, record, change(record));
    }

    AppLocks joined = newProcess().assign(APP, record, record.recovering(first).orElseThrow());

    assertThat(joined.all()).hasSize(2);
    assertThat(joined.recovering(first)).isEmpty();
  }

  private LockBranches newProcess() {
    clock = Clock.offset(clock, Duration.ofMinutes(1));
    return new LockBranches(clock);
  }

  /** Replaces all locks with a new one. */
  private static AppLocks change(AppLocks present) {
    long revision = present.revision() + 1;
    Lock lock = new Lock.Disabled("key" + revision, Members.wallet(1), Instant.EPOCH, revision);
    return present.next(_ -> true, Optional.of(lock));
  }
}
