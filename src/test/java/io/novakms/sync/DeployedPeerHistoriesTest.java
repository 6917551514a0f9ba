package io.novakms.sync;

import static io.novakms.sync.Replica.APP;
import static io.novakms.sync.Replica.SECRET;
import static io.novakms.sync.TestCluster.TICK;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.peer.PeerFaults;
import io.novakms.store.TestStores;
import io.novakms.sync.lookup.UndecidedException;
import io.novakms.testing.DeployedNode;
import io.novakms.testing.Members;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.ShrinkingMode;
import net.jqwik.api.Tag;
import tools.jackson.databind.node.ObjectNode;

/**
 * Two current nodes beside a native one, which pushes a write once or never, and takes theirs or
 * not.
 */
@Tag("ci")
class DeployedPeerHistoriesTest {
  private static final int STEPS = 40;

  private static final class History {
    final TestCluster cluster = TestCluster.immediate(2);
    final DeployedNode deployed = new DeployedNode(Members.wallet(100), SECRET, cluster.time);
    final ModelHost host =
        new ModelHost(deployed.wallet(), deployed::status, (from, body) -> answer(body));
    final List<String> there = new ArrayList<>();
    final List<String> events = new ArrayList<>();
    final Random random;

    /** How it refuses changes; empty where it takes them. */
    OptionalInt refusal = OptionalInt.empty();

    int made;

    History(long seed) {
      random = new Random(seed);
      cluster.join(host);
      cluster.pass(TICK.multipliedBy(4));
    }

    ObjectNode answer(ObjectNode body) {
      if (refusal.isPresent() && body.path("type").stringValue(null).equals("delta")) {
        throw PeerFaults.refused(refusal.getAsInt());
      }
      return deployed.answer(body);
    }

    Replica any() {
      return cluster.get(random.nextInt(2));
    }

    void step() {
      cluster.time.advance(Duration.ofMillis(random.nextInt(1_000)));
      int choice = random.nextInt(10);
      events.add(Integer.toString(choice));
      switch (choice) {
        case 0, 1, 2 -> write(random.nextBoolean() ? "new " + ++made : "old " + random.nextInt(3));
        case 3 -> any().put(APP, "short " + ++made, "1", Duration.ofSeconds(2));
        case 4, 5, 6 -> {
          String key = "deployed " + ++made;
          deployed.put(APP, key, key);
          there.add(key);
          boolean arrives = random.nextInt(3) == 0;
          cluster.replicas.forEach(
              to -> deployed.push(to.wallet, b -> arrives && host.isTaken(to, b)));
        }
        case 7 ->
            refusal =
                random.nextBoolean()
                    ? OptionalInt.empty()
                    : OptionalInt.of(random.nextBoolean() ? 413 : 503);
        case 8 -> cluster.pass(TICK);
        default -> {
          // Who hides one deletion from others could hide a new value behind it.
          Replica node = any();
          TestStores.delete(node.store, APP, "old " + random.nextInt(3));
          node.push.pushSoon();
        }
      }
    }

    void write(String key) {
      Replica node = any();
      node.put(key, "1");
      if (random.nextBoolean()) {
        node.push.pushSoon();
      }
    }

    void ask() {
      if (there.isEmpty()) {
        return;
      }
      String key = there.get(random.nextInt(there.size()));
      events.add("?" + key);
      try {
        assertThat(any().find(key)).as(events.toString()).contains(key);
      } catch (UndecidedException e) {
        // That is no lie.
        events.add("undecided");
      }
    }
  }

  @Property(tries = 25, shrinking = ShrinkingMode.OFF)
  void whatTheDeployedNodeTookIsNeverSaidToBeAbsent(@ForAll long seed) {
    play(seed);
  }

  @Tag("long")
  @Property(tries = 100, shrinking = ShrinkingMode.OFF)
  void acceptedWritesAreNeverReportedAbsentInMoreHistories(@ForAll long seed) {
    play(seed);
  }

  private void play(long seed) {
    History history = new History(seed);
    for (int i = 0; i < STEPS; i++) {
      history.step();
      history.ask();
    }
  }
}
