package io.novakms.cluster;

import static io.novakms.cluster.Clusters.awaitServing;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.novakms.cluster.KeptCluster.Read;
import io.novakms.cluster.KeptCluster.Said;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * A write that was answered with 200 is there although the node that answered is killed in the same
 * moment, and another one is cut off from it, hangs or refuses the value; and whichever nodes
 * restart, none says 404 for it, not even by its server. {@code -Dkms.rounds=NUMBER} sets how often
 * the long form does each.
 */
@Tag("long")
class AnsweredWritesIT {
  private static final Duration DEADLINE = Duration.ofMinutes(2);
  private static final int ROUNDS = Integer.getInteger("kms.rounds", 25);

  private static final int KEYS = 1000;

  private static KeptCluster cluster;
  private static AnsweredKeys answered;
  private static int round;

  /** What is wrong with one of the two nodes that are not killed. */
  enum Trouble {
    NONE,
    CUT_OFF,
    HANGS,
    REFUSES
  }

  @BeforeAll
  static void startThreeNodes() {
    cluster = new KeptCluster(AnsweredWritesIT.class);
    answered = new AnsweredKeys(cluster, KEYS);
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @BeforeEach
  void allServe() {
    cluster.repair();
    cluster.awaitCatchUp();
  }

  @ParameterizedTest
  @EnumSource(names = {"CUT_OFF", "HANGS"})
  void answeredWriteSurvivesTheNodeThatIsKilledAtOnce(Trouble trouble) {
    killAtOnce(trouble, 0);
  }

  @Test
  @Tag("soak")
  void answeredWriteSurvivesTheNodeThatIsKilledAtOnceAgainAndAgain() {
    Random random = new Random();
    for (int i = 0; i < ROUNDS; i++) {
      for (Trouble trouble : Trouble.values()) {
        killAtOnce(trouble, random.nextInt(KeptCluster.REFUSING));
      }
    }
  }

  @Test
  void noNodeSaysThatAnAnsweredKeyIsAbsentWhenOneRestartsWhileAnotherIsDown() {
    restartWhileAnotherIsDown(1, 2);
  }

  @Test
  void noNodeSaysThatAnAnsweredKeyIsAbsentWhenTwoRestartAtTheSameTime() {
    restartTwo(1, 2);
  }

  @Test
  void nothingIsLostWhenAllRestartOneAfterTheOtherUnderLoadAndOneIsKilled() {
    answered.during(
        true,
        () -> {
          for (int node = 0; node < KeptCluster.NODES; node++) {
            if (node == 1) {
              cluster.kill(node);
            } else {
              cluster.stop(node);
            }
            cluster.start(node);
            cluster.awaitCatchUp();
          }
        });
    awaitAbsent("never/" + round++);
    for (int node = 0; node < KeptCluster.NODES; node++) {
      assertReadsAllKeys(node);
    }
  }

  @Test
  @Tag("soak")
  void noNodeSaysThatAnAnsweredKeyIsAbsentWhicheverRestart() {
    List<Integer> order = new ArrayList<>(List.of(0, 1, 2));
    for (int i = 0; i < ROUNDS; i++) {
      Collections.shuffle(order);
      restartWhileAnotherIsDown(order.get(0), order.get(1));
      restartTwo(order.get(1), order.get(2));
    }
  }

  private static void restartWhileAnotherIsDown(int restarting, int down) {
    int other = KeptCluster.NODES - restarting - down;
    String never = "never/" + round++;
    answered.during(
        false,
        () -> {
          cluster.kill(down);
          cluster.kill(restarting);
          cluster.start(restarting);
          awaitServing(cluster.nodes().get(restarting));

          assertThat(answered.notReadFrom(restarting, Read.OWN_COPY)).isEmpty();
          // The one that is down can hold what no other does.
          for (int node : List.of(restarting, other)) {
            assertThat(cluster.askOnce(node, never, Read.OWN_COPY)).isEqualTo(Said.NOTHING);
            assertThat(cluster.askOnce(node, never, Read.FRESH)).isEqualTo(Said.NOTHING);
            assertThat(cluster.askOnce(node, answered.first(), Read.FRESH)).isEqualTo(Said.NOTHING);
          }

          cluster.start(down);
          awaitAbsent(never);
          assertReadsAllKeys(down);
        });
    cluster.awaitCatchUp();
  }

  private static void restartTwo(int one, int another) {
    answered.during(
        false,
        () -> {
          cluster.kill(one);
          cluster.kill(another);
          cluster.start(one);
          cluster.start(another);
          awaitAbsent("never/" + round++);
          assertReadsAllKeys(one);
          assertReadsAllKeys(another);
        });
    cluster.awaitCatchUp();
  }

  private static void assertReadsAllKeys(int node) {
    // The own copy first, because a fresh read repairs it.
    assertThat(answered.notReadFrom(node, Read.OWN_COPY)).isEmpty();
    assertThat(answered.notReadFrom(node, Read.FRESH)).isEmpty();
  }

  private static void awaitAbsent(String key) {
    awaitServing(cluster.nodes());
    for (int i = 0; i < KeptCluster.NODES; i++) {
      int node = i;
      for (Read read : Read.values()) {
        await().atMost(DEADLINE).until(() -> cluster.askOnce(node, key, read) == Said.ABSENT);
      }
    }
  }

  private static void killAtOnce(Trouble trouble, int killed) {
    int troubled = trouble == Trouble.REFUSES ? KeptCluster.REFUSING : 1 - killed;
    int other = KeptCluster.NODES - killed - troubled;
    String name = "killed/" + round++;
    String key = trouble == Trouble.REFUSES ? KeptCluster.largeKey(name) : name;
    cluster.awaitCatchUp();
    if (trouble == Trouble.CUT_OFF) {
      cluster.cut(killed, troubled);
    } else if (trouble == Trouble.HANGS) {
      cluster.pause(troubled);
    }

    cluster.write(killed, key);
    cluster.kill(killed);

    List<Integer> holders = trouble == Trouble.NONE ? List.of(other, troubled) : List.of(other);
    assertThat(holders).anyMatch(node -> cluster.askOnce(node, key, Read.OWN_COPY) == Said.VALUE);
    if (trouble == Trouble.HANGS) {
      // One node of three is no majority.
      assertThat(cluster.askOnce(other, key, Read.FRESH)).isEqualTo(Said.NOTHING);
    } else if (trouble == Trouble.REFUSES) {
      assertThat(cluster.askOnce(other, key, Read.FRESH)).isNotEqualTo(Said.ABSENT);
    } else {
      assertThat(cluster.ask(other, key)).isEqualTo(Said.VALUE);
      assertThat(cluster.ask(troubled, key)).isEqualTo(Said.VALUE);
    }
    cluster.repair();
    awaitServing(cluster.nodes());
    for (Read read : Read.values()) {
      await().atMost(DEADLINE).until(() -> cluster.askOnce(killed, key, read) == Said.VALUE);
    }
  }
}
