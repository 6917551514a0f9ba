package io.novakms.sync.claim;

import static io.novakms.sync.Replica.SECRET;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.message.ClaimPageRequest;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A member that lists claims without end is not followed. */
class ClaimFetchTest {
  private final ClaimCluster cluster = new ClaimCluster(2);
  private final ClaimNode node = cluster.get(0);
  private final ClaimNode source = cluster.get(1);

  @BeforeEach
  void listTooManyClaims() {
    source.listTooManyClaims();
  }

  @Test
  void recoveryStopsAtTheLimit() {
    node.restart();

    node.tick();

    assertThat(source.count(ClaimPageRequest.TYPE)).isOne();
    assertThat(node.claims.memoryState().isCaughtUp()).isFalse();
  }

  @Test
  void copyFailsAtTheLimit() {
    CompletableFuture<Void> copied = node.claims.copyFrom(SECRET, source.peer);
    cluster.deliver();

    assertThatThrownBy(() -> copied.getNow(null)).hasMessageContaining("more claims than");
  }
}
