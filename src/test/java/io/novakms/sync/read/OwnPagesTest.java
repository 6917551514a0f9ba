package io.novakms.sync.read;

import static io.novakms.sync.Replica.APP;
import static io.novakms.sync.Replica.SECRET;
import static org.assertj.core.api.Assertions.assertThat;

import io.novakms.message.ReadResponse.Page;
import io.novakms.message.RecordKey;
import io.novakms.sync.claim.ClaimCluster;
import io.novakms.sync.claim.ClaimNode;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A member's page has its stored keys and its open proposals, within the question's bounds. */
class OwnPagesTest {
  private final ClaimCluster cluster = new ClaimCluster(1);
  private final ClaimNode node = cluster.get(0);

  @BeforeEach
  void store() {
    List.of("b", "d").forEach(key -> node.merge(cluster.record(new RecordKey(APP, key), "v")));
    List.of("a", "c", "e").forEach(key -> node.accept(new RecordKey(APP, key), "v"));
  }

  @Test
  void pageHasOnlyTheProposalsBetweenItsStartAndItsEnd() {
    assertThat(page("a", 3, 100)).isEqualTo(new Page(List.of("b", "c", "d"), List.of("c"), true));
    assertThat(page("d", 3, 100)).isEqualTo(new Page(List.of("e"), List.of("e"), false));
  }

  @Test
  void pageEndsAtItsLimitOfCharacters() {
    assertThat(page("a", 9, 2)).isEqualTo(new Page(List.of("b", "c"), List.of("c"), true));
  }

  @Test
  void partOfAListEqualsThePageThatAMemberListsForIt() {
    assertThat(OwnPages.part(page("", 9, 100), 1, 4)).isEqualTo(page("a", 3, 100));
  }

  private Page page(String after, int limit, int maxChars) {
    Page all = new OwnPages(node.readParts, SECRET).list(APP, "", Optional.of(after), limit);
    return OwnPages.part(all, 0, OwnPages.end(all, 0, maxChars));
  }
}
