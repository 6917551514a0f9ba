package io.novakms.sync.repair;

import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.journal.FoundJournals;
import io.novakms.journal.FoundJournals.Reading;
import io.novakms.journal.JournalPosition;
import io.novakms.peer.Peer;
import io.novakms.sync.Replica;
import io.novakms.sync.TestCluster;
import io.novakms.testing.TestParts;
import io.novakms.trust.Directory;
import io.novakms.trust.TrustEvent;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Two of three members compare their empty stores with the third, which has not caught up. */
class RepairInDebtTest {
  private final TestCluster cluster = TestCluster.immediate(3);
  private final Replica receiver = cluster.get(0);
  private final List<Replica> senders = List.of(cluster.get(1), cluster.get(2));

  @ParameterizedTest
  @CsvSource({"COMPLETE, true", "WITHOUT_OLDER, false"})
  void requestCountsOnlyIfItsSenderHasNoUnreadJournal(Reading reading, boolean catchesUp) {
    compareAfter(reading);

    assertThat(receiver.catchUp.status().isCaughtUp()).isEqualTo(catchesUp);
  }

  @Test
  void allCatchUpOnceOneOfTheOlderJournalsIsRead() {
    compareAfter(Reading.WITHOUT_OLDER);
    cluster.pass(Replica.INTERVAL);
    assertThat(cluster.replicas).noneMatch(node -> node.catchUp.status().isCaughtUp());

    read(senders.get(0), Reading.COMPLETE);
    cluster.pass(Replica.INTERVAL.multipliedBy(2));

    assertThat(cluster.replicas).allMatch(node -> node.catchUp.status().isCaughtUp());
  }

  @ParameterizedTest
  @CsvSource({"true", "false"})
  void copyOfABackupGoesBeyondOneComparisonWhileThereIsTime(boolean hasTime) {
    TestCluster two = new TestCluster(2, Replica.settings(1, 1 << 20));
    Replica restored = two.get(0);
    restored.fill(RepairSession.MOST_REQUESTS);
    Peer debtor = two.peersOf(restored).peers().iterator().next();

    boolean tookAll = two.finish(restored.repair.copyTo(Replica.SECRET, debtor, () -> hasTime));

    assertThat(tookAll).isEqualTo(hasTime).isEqualTo(two.isEqual(restored, two.get(1)));
  }

  private void compareAfter(Reading reading) {
    receiver.know(cluster.peersOf(receiver));
    for (Replica sender : senders) {
      read(sender, reading);
      Peer peer = cluster.peersOf(sender).peer(receiver.wallet).orElseThrow();
      sender.catchUp.learn(receiver.catchUp.own());
      RepairSession session =
          new RepairSession(
              sender.context(TestParts.scheduler(Runnable::run)),
              sender.graph.replication().repaired,
              peer,
              Replica.SECRET,
              RepairSession.Scope.ALWAYS);
      assertThat(session.run()).isCompletedWithValueMatching(RepairSession.Result::isEqual);
    }
  }

  private static void read(Replica node, Reading reading) {
    List<FoundJournals.Found> journals =
        reading == Reading.COMPLETE
            ? List.of(new FoundJournals.Found(node.wallet, new JournalPosition(1, 0, 1, 0), false))
            : List.of();
    Directory directory =
        new Directory(new FoundJournals(reading, 1, journals, Map.of()), Set.of(), 2);
    node.graph.trust().apply(new TrustEvent.Read(directory));
  }
}
