package io.novakms.sync.process;

import static io.novakms.sync.Replica.SECRET;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.disk.TestFiles;
import io.novakms.journal.JournalPosition;
import io.novakms.model.Wallet;
import io.novakms.peer.HolderStatement;
import io.novakms.sync.Replica;
import io.novakms.sync.SyncContext;
import io.novakms.sync.TestCluster;
import io.novakms.testing.ScriptedPeers;
import io.novakms.testing.TestParts;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Which responses confirm that a member holds everything that it has acknowledged. */
class ProcessWatchTest {
  private static final JournalPosition POSITION = new JournalPosition(10, 0, 1, 0);

  private final TestCluster cluster = new TestCluster(2);
  private final Wallet member = cluster.get(1).wallet;
  private final MemberPositions positions =
      new MemberPositions(null, TestFiles.of(Optional.empty()));
  private final ObjectNode response = JsonNodeFactory.instance.objectNode();
  private final ObjectNode statement = startedAt("1", POSITION).addTo(response);

  @Test
  void memberThatHasOnlyRestartedWithAJournalDoesNotCount() {
    assertThat(wholeMembers()).isEmpty();
  }

  @Test
  void memberThatHasCaughtUpCounts() {
    HolderStatement.add(response, new HolderStatement.State(true, true));

    assertThat(wholeMembers()).containsOnlyKeys(member);
  }

  @Test
  void memberThatStaysWholeCounts() {
    statement.put("whole", true);

    assertThat(wholeMembers()).containsOnlyKeys(member);
  }

  @Test
  void memberInDebtDoesNotCount() {
    statement.put("whole", true).put("loss", 1);

    assertThat(wholeMembers()).isEmpty();
  }

  @Test
  void memberDoesNotCountBeforeItHasReadAnObjection() {
    statement.put("whole", true);
    positions.accept(member, startedAt("2", new JournalPosition(9, 0, 1, 0)));
    positions.accept(
        member,
        new ProcessStatement(
            "1".repeat(32), true, Optional.empty(), Optional.of(POSITION), false, 0, false, 0));

    assertThat(wholeMembers()).isEmpty();

    positions.objected(member, "1".repeat(32));
    assertThat(wholeMembers()).containsOnlyKeys(member);
  }

  @ParameterizedTest
  @ValueSource(strings = {"id", "phase"})
  void stateChangesIfTheMemberRestartsOrEndsADebt(String field) {
    statement.put("whole", true);
    String before = wholeMembers().get(member);

    statement.set(
        field, startedAt("2", POSITION).addTo(response.objectNode()).put("phase", 1).get(field));

    assertThat(wholeMembers().get(member)).isNotNull().isNotEqualTo(before);
  }

  private static ProcessStatement startedAt(String digit, JournalPosition position) {
    return new ProcessStatement(
        digit.repeat(32), true, Optional.of(position), Optional.of(position), false, 0, false, 0);
  }

  private Map<Wallet, String> wholeMembers() {
    Replica node = cluster.get(0);
    SyncContext context =
        node.context(
            TestParts.scheduler(Runnable::run),
            ScriptedPeers.answering(
                (peer, body, mac, deadline) ->
                    CompletableFuture.<JsonNode>completedFuture(response)));
    return new ProcessWatch(null, null, positions, context)
        .wholeMembers(SECRET, List.copyOf(cluster.peersOf(node).peers()));
  }
}
