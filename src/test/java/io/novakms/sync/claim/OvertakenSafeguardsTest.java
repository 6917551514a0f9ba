package io.novakms.sync.claim;

import static io.novakms.sync.claim.ClaimCluster.KEY;
import static io.novakms.sync.claim.ClaimCluster.TIMEOUT;
import static io.novakms.sync.claim.TestWrite.create;
import static io.novakms.sync.claim.TestWrite.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.message.ClaimRequest;
import io.novakms.message.DeltaRequest;
import io.novakms.message.RecentWrites;
import io.novakms.message.RecentWrites.Effect;
import io.novakms.sync.SyncHandler;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.node.ObjectNode;

/** Operations on a key that another node has decided in the meantime. */
class OvertakenSafeguardsTest {
  private final ClaimCluster cluster = new ClaimCluster(2);
  private final ClaimNode a = cluster.get(0);
  private final ClaimNode b = cluster.get(1);

  @Test
  void writeLearnsItsOutcomeFromTheHistory() {
    b.beforeNext(ClaimRequest.ACCEPT, () -> b.write(put("second")));

    assertThat(a.write(create("first").withTtl(TIMEOUT))).isInstanceOf(Outcome.Written.class);
    assertThat(a.read()).contains("second");
  }

  @Test
  void writeWhoseOutcomeHasLeftTheHistoryIsNotProposedAgain() {
    b.beforeNext(ClaimRequest.ACCEPT, cluster::displaceHistory);

    assertThatThrownBy(() -> a.write(put("first"))).hasMessageContaining("no longer know");
    assertThat(a.read()).contains("latest");
  }

  @Test
  void plainAttemptIsNotSettledAgainAfterItsRetryTookEffect() {
    TestWrite write = put("first").sentAt(cluster.nowMs());
    b.write(write.retried());
    b.write(put("second"));

    a.settle(write.plainRecord());

    assertThat(a.read()).contains("second");
  }

  @Test
  void consistentReadStoresADecisionThatWasNotPushedToItsNode() {
    cluster.drop(DeltaRequest.TYPE);
    b.write(put("value"));
    assertThat(a.stored(KEY)).isEmpty();

    a.read();

    assertThat(a.stored(KEY)).contains("value");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void retryRecognizesItsRecordInAProposalWhoseHistoryDoesNotNameIt(boolean isDeletion) {
    TestWrite write = (isDeletion ? TestWrite.delete() : put("first")).sentAt(cluster.nowMs());
    Effect otherDeletion = new Effect(cluster.nowMs() - 1, "");
    b.prepare(KEY, cluster.nowMs());
    b.propose(KEY, write.plainRecord(), new RecentWrites(0, Map.of("own 1", otherDeletion)));
    b.write(put("second"));

    assertThat(a.write(write.retried())).isInstanceOf(Outcome.Written.class);
    assertThat(a.read()).contains("second");
  }

  @Test
  void writeIsAcknowledgedIfItsSuccessorWasStoredFirst() {
    a.keepJournal();
    // For a while after their first contact, a node also returns a member's own records to it.
    a.put("other");
    cluster.loop.pass(Duration.ofMinutes(30));
    a.tick();
    SyncHandler accept = b.handlers.get(ClaimRequest.ACCEPT);
    b.handlers.put(
        ClaimRequest.ACCEPT,
        request -> {
          ObjectNode response = accept.answer(request);
          b.write(put("second"));
          return response;
        });

    assertThat(a.write(put("first"))).isInstanceOf(Outcome.Written.class);
    assertThat(a.stored(KEY)).contains("second");
  }
}
