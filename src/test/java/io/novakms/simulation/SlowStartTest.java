package io.novakms.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A server on a busy machine can run the node's ticks long before its port listens. */
@Tag("ci")
class SlowStartTest {
  @Test
  void nodeThatListensLateKeepsItsIncarnationWhileAMemberIsDown() {
    try (ChangingCluster cluster = new ChangingCluster(77, 3, Map.of("KMS_DATA_DIR", "/data"))) {
      List<Machine> two = cluster.machines().subList(0, 2);
      Machine slow = two.get(0);
      long incarnation = slow.node().catchUp().incarnation();
      cluster.machines().forEach(Machine::kill);

      slow.setListening(false);
      two.forEach(Machine::start);
      cluster.pass(Duration.ofMinutes(2));
      slow.setListening(true);
      cluster.pass(Duration.ofMinutes(1));

      assertThat(two).allMatch(node -> cluster.get(node, "never", false).status() == 404);
      assertThat(slow.node().catchUp().incarnation()).isEqualTo(incarnation);
      assertThat(slow.node().observer().urlProblem()).isEmpty();
    }
  }
}
