package io.novakms.sync.process;

import static io.novakms.sync.Replica.SECRET;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.novakms.journal.JournalPosition;
import io.novakms.model.Wallet;
import io.novakms.sync.Replica;
import io.novakms.sync.SyncContext;
import io.novakms.sync.TestCluster;
import io.novakms.testing.ScriptedPeers;
import io.novakms.testing.TestParts;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which responses confirm that a member has restarted with its journal. */
class ProcessWatchTest {
  private final TestCluster cluster = new TestCluster(2);
  private final ObjectNode response = JsonNodeFactory.instance.objectNode();
  private final Optional<JournalPosition> position = Optional.of(new JournalPosition(10, 0, 1, 0));
  private final ObjectNode statement =
      new ProcessStatement("1".repeat(32), true, position, position, false, 0).addTo(response);

  @Test
  void memberThatFoundItsJournalAndUsesItCounts() {
    assertThat(withTheirJournals()).containsExactly(cluster.get(1).wallet);
  }

  @ParameterizedTest
  @ValueSource(strings = {"id", "base", "position"})
  void memberWithAnIncompleteStatementDoesNotCount(String missing) {
    statement.remove(missing);

    assertThat(withTheirJournals()).isEmpty();
  }

  @Test
  void memberInDebtDoesNotCount() {
    statement.put("loss", 1);

    assertThat(withTheirJournals()).isEmpty();
  }

  private Set<Wallet> withTheirJournals() {
    Replica node = cluster.get(0);
    SyncContext context =
        node.context(
            TestParts.scheduler(Runnable::run),
            ScriptedPeers.answering(
                (peer, body, mac, deadline) ->
                    CompletableFuture.<JsonNode>completedFuture(response)));
    // The question needs only the context.
    return new ProcessWatch(null, null, null, context)
        .withTheirJournals(SECRET, List.copyOf(cluster.peersOf(node).peers()));
  }
}
