package io.novakms.sync.claim;

import static io.novakms.sync.Replica.SECRET;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class OpenProposalsTest {
  @Test
  void memberThatListsTooManyClaimsIsNotFollowed() {
    ClaimCluster cluster = new ClaimCluster(2);
    ClaimNode source = cluster.get(1);
    source.listTooManyClaims();

    CompletableFuture<Void> added =
        new OpenProposals(cluster.get(0).claims, SECRET).addFrom(source.peer);
    cluster.deliver();

    assertThatThrownBy(() -> added.getNow(null)).hasMessageContaining("more claims than");
  }
}
