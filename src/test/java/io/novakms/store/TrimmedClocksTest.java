package io.novakms.store;

import static io.novakms.store.Samples.A;
import static io.novakms.store.Samples.B;
import static io.novakms.store.Samples.C;
import static io.novakms.store.Samples.DAY_MS;
import static io.novakms.store.Samples.NOW;
import static io.novakms.store.Samples.clock;
import static io.novakms.store.Samples.value;
import static io.novakms.store.Samples.wallet;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;

class TrimmedClocksTest {
  private static final int NODES = 6;

  @Test
  void keyThatEachNewWalletRewritesCostsNoMoreAtAnyNode() {
    DataRecord held = value("k", "v", clock(A, NOW), NOW);
    int cost = held.chargedBytes();
    for (int day = 2; day < 100; day++) {
      DataRecord written = rewrite(held, day, NOW + day * DAY_MS);
      assertThat(Merge.join(held, written, NOW).record()).isSameAs(written);
      assertThat(Merge.join(written, held, NOW).record()).isSameAs(written);
      held = written;
    }
    assertThat(held.chargedBytes()).isEqualTo(cost);
  }

  @Test
  void recentWritersAndLegacyCountersStay() {
    VectorClock clock = Samples.clockOf(9, node -> node == 1 ? 7 : NOW - node);
    assertThat(clock.raised(B, NOW).size()).isEqualTo(9);
    assertThat(clock.raised(B, NOW + DAY_MS))
        .isEqualTo(clock(A, 7, B, NOW + DAY_MS, C, NOW - 3, wallet(4), NOW - 4));
  }

  @Property
  void nodesConvergeOnTheLatestWriteAlsoBesideAReleaseThatTrimsNothing(@ForAll long seed) {
    Random random = new Random(seed);
    int olderNodes = random.nextInt(3);
    List<DataRecord> sent = new ArrayList<>(List.of(value("k", "v", clock(A, NOW), NOW)));
    DataRecord[] held = new DataRecord[NODES];
    Arrays.fill(held, sent.get(0));
    long nowMs = NOW;
    for (int step = 0; step < 80; step++) {
      int node = random.nextInt(NODES);
      nowMs += 1 + random.nextInt(2_000_000);
      DataRecord next =
          random.nextInt(3) == 0
              ? rewrite(held[node], 1 + node + NODES * (step / 20), nowMs)
              : sent.get(sent.size() - 1 - random.nextInt(Math.min(sent.size(), 10)));
      held[node] = merge(held[node], next, node < olderNodes);
      sent.add(held[node]);
    }
    for (int turn = 0; turn < 3 * NODES; turn++) {
      int node = (turn + 1) % NODES;
      held[node] = merge(held[node], held[turn % NODES], node < olderNodes);
    }
    assertThat(held).containsOnly(held[0]);
    assertThat(sent).noneMatch(record -> record.isLaterThan(held[0]));
  }

  private static DataRecord merge(DataRecord held, DataRecord incoming, boolean isOlder) {
    DataRecord merged = Merge.join(held, incoming, NOW).record();
    return isOlder ? merged.withVersion(held.version().max(incoming.version())) : merged;
  }

  private static DataRecord rewrite(DataRecord held, int node, long nowMs) {
    return value("k", "v", held.version().raised(wallet(node), nowMs), nowMs);
  }
}
