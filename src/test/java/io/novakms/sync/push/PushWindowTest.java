package io.novakms.sync.push;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.sync.push.FeedRange.Sizes;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs a window against a model of the feed, in which each position has one record. */
class PushWindowTest {
  private final PushWindow<ModelPush> window = new PushWindow<>();
  private final Set<Long> large = new HashSet<>();
  private final List<Long> delivered = new ArrayList<>();
  private long head;

  private final class ModelPush implements PushWindow.Push {
    private final FeedRange range;
    private final List<Long> records = new ArrayList<>();
    private FeedRange.Read read;

    ModelPush(FeedRange range) {
      this.range = range;
    }

    @Override
    public FeedRange range() {
      return range;
    }

    @Override
    public Optional<FeedRange.Read> read() {
      return Optional.ofNullable(read);
    }

    void readUpTo(int maxRecords) {
      long at = range.from();
      boolean passedLarge = false;
      while (at < Math.min(head, range.to()) && records.size() < maxRecords) {
        at++;
        if (range.sizes() != (large.contains(at) ? Sizes.SMALL : Sizes.LARGE)) {
          records.add(at);
        } else {
          passedLarge |= large.contains(at);
        }
      }
      read = new FeedRange.Read(at, passedLarge, false);
    }
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void positionPassesOnlyDeliveredRecordsAndReachesTheHead(long seed) {
    Random random = new Random(seed);
    for (int step = 0; step < 300; step++) {
      for (int i = random.nextInt(30) == 0 ? 100 : random.nextInt(2); i > 0; i--) {
        write(random.nextInt(8) == 0);
      }
      start(random.nextBoolean() ? FeedRange.END : Math.max(0, head - random.nextInt(5)));
      advanceOne(random, random.nextInt(4) > 0);
      assertThat(window.pushes()).hasSizeLessThanOrEqualTo(PushWindow.MAX_PROMPT + 1);
      assertThat(window.pushes().stream().flatMap(push -> push.records.stream()).toList())
          .doesNotHaveDuplicates();
      assertThat(
              LongStream.rangeClosed(1, window.position())
                  .allMatch(new HashSet<>(delivered)::contains))
          .isTrue();
    }

    for (int step = 0; step < 2_000; step++) {
      start(FeedRange.END);
      advanceOne(random, true);
    }

    assertThat(window.position()).isEqualTo(head);
    assertThat(new HashSet<>(delivered)).hasSize((int) head);
  }

  static LongStream seeds() {
    return LongStream.range(0, 25);
  }

  @Test
  void awaitedWritePassesABacklog() {
    head = 1_000;
    start(FeedRange.END).orElseThrow().readUpTo(10);
    write(false);

    assertThat(start(1_000).orElseThrow().range())
        .isEqualTo(new FeedRange(1_000, FeedRange.END, Sizes.SMALL));
    assertThat(start(1_000)).as("a second push of the backlog").isEmpty();
  }

  @Test
  void largeRecordFollowsTheSmallOnesAndNothingIsSentTwice() {
    write(true);
    write(false);

    deliver(start(0).orElseThrow());
    assertThat(window.position()).isZero();
    deliver(start(0).orElseThrow());

    assertThat(delivered).containsExactly(2L, 1L);
    assertThat(window.position()).isEqualTo(2);
  }

  @Test
  void stalledBacklogLeavesABoundedNumberOfParts() {
    head = 1_000;
    ModelPush stalled = start(FeedRange.END).orElseThrow();
    stalled.readUpTo(10);
    for (int i = 0; i < 3 * PushWindow.MAX_PARTS; i++) {
      head += 100;
      deliver(start(head - 1).orElseThrow());
    }
    window.ended(stalled, true);

    for (int i = 0; i < PushWindow.MAX_PARTS; i++) {
      start(FeedRange.END).ifPresent(this::deliver);
    }

    assertThat(window.position()).isEqualTo(head);
  }

  @Test
  void promptPushesAreLimitedInNumberAndLeaveRoomForTheBacklog() {
    write(true);
    deliver(start(0).orElseThrow());
    write(false);
    assertThat(window.next(head, 1, false)).contains(new FeedRange(0, 1, Sizes.LARGE));

    for (int i = 0; i < 2 * PushWindow.MAX_PROMPT; i++) {
      write(false);
      start(head - 1).ifPresent(push -> push.readUpTo(10));
    }

    assertThat(window.pushes())
        .hasSize(PushWindow.MAX_PROMPT + 1)
        .filteredOn(push -> push.range().sizes() == Sizes.SMALL)
        .hasSize(PushWindow.MAX_PROMPT);
  }

  @Test
  void resetForgetsWhatWasAcknowledged() {
    write(false);
    deliver(start(0).orElseThrow());

    window.reset(0);

    assertThat(window.position()).isZero();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void joinedPartsLoseNoRecordOfEitherSize(boolean beginsWithALargeRecord) {
    head = 100;
    ModelPush stalled = start(FeedRange.END).orElseThrow();
    stalled.readUpTo(100);
    for (int i = 0; i < PushWindow.MAX_PARTS; i++) {
      head += i == 0 && beginsWithALargeRecord ? 0 : 100;
      write(true);
      deliver(start(head - 1).orElseThrow());
    }
    end(stalled, true);

    for (int i = 0; i < PushWindow.MAX_PARTS; i++) {
      start(FeedRange.END).ifPresent(this::deliver);
    }

    assertThat(new HashSet<>(delivered)).hasSize((int) head);
  }

  @Test
  void failedPushesDoNotRepeatAnAcknowledgedOneBetweenThem() {
    for (int i = 0; i < 3; i++) {
      write(false);
      start(head - 1).orElseThrow().readUpTo(1);
    }
    window.pushes().forEach(push -> end(push, push.records.contains(2L)));

    deliver(start(0).orElseThrow());
    deliver(start(0).orElseThrow());

    assertThat(delivered).containsExactly(2L, 1L, 3L);
  }

  private void write(boolean isLarge) {
    head++;
    if (isLarge) {
      large.add(head);
    }
  }

  private Optional<ModelPush> start(long awaitedFrom) {
    Optional<ModelPush> push = window.next(head, awaitedFrom, true).map(ModelPush::new);
    push.ifPresent(window::started);
    return push;
  }

  private void deliver(ModelPush push) {
    push.readUpTo(Integer.MAX_VALUE);
    end(push, true);
  }

  /** Lets a random push read the feed, or end. */
  private void advanceOne(Random random, boolean succeeds) {
    List<ModelPush> pushes = window.pushes();
    if (!pushes.isEmpty()) {
      ModelPush push = pushes.get(random.nextInt(pushes.size()));
      if (succeeds && push.read == null) {
        push.readUpTo(1 + random.nextInt(40));
      } else {
        end(push, succeeds);
      }
    }
  }

  private void end(ModelPush push, boolean isAcknowledged) {
    if (isAcknowledged) {
      delivered.addAll(push.records);
    }
    window.ended(push, isAcknowledged);
  }
}
