package io.novakms.cli.node;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.novakms.cli.Output;
import io.novakms.testing.Members;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ClusterCheckTest {
  private final List<MemberReport> members =
      new ArrayList<>(List.of(serving(0), serving(1), serving(2)));
  private final List<BrokenLinks.Link> broken = new ArrayList<>();
  private final ClusterCheck check =
      new ClusterCheck(new ClusterView(members), broken, Optional.empty());

  @Test
  void failsIfAllServeButNoMajorityHasCaughtUp() {
    node(1).put("vouches", false);
    node(2).put("vouches", false);

    assertThat(check.isHealthy()).isFalse();
  }

  @Test
  void oneMemberThatCatchesUpIsAwaitedButIsNoFailure() {
    node(2).put("vouches", false);

    assertThat(check.isHealthy()).isTrue();
    assertThat(check.obstacles()).containsExactly("https://node-2 has not caught up");
  }

  @Test
  void awaitsMembersThatStillCountARemovedOne() {
    members.remove(2);

    assertThat(check.obstacles()).hasSize(2).allMatch(one -> one.contains("change of the members"));
  }

  @Test
  void doesNotAwaitLegacyMembersWhichNeverCatchUp() {
    node(1).remove("vouches");
    node(2).remove("vouches");

    assertThat(check.isHealthy()).isTrue();
    assertThat(check.obstacles()).isEmpty();
  }

  @Test
  void failsWithABrokenLink() {
    broken.add(new BrokenLinks.Link(members.get(0), members.get(1)));

    assertThat(check.isHealthy()).isFalse();
    assertThat(check.obstacles()).containsExactly("https://node-0 can't reach https://node-1");
  }

  @Test
  void failsWithoutMembers() {
    members.clear();

    assertThat(check.isHealthy()).isFalse();
    assertThat(check.obstacles()).containsExactly("the registry lists no member");
  }

  private ObjectNode node(int index) {
    return members.get(index).status().withObjectProperty("node");
  }

  private static MemberReport serving(int index) {
    ObjectNode status = Output.object();
    status.putObject("cluster").put("total_instances", 3);
    status
        .putObject("node")
        .put("tee_wallet", Members.wallet(index + 1).address())
        .put("service_available", true)
        .put("vouches", true);
    return new MemberReport(Members.wallet(index + 1), "https://node-" + index, status, "");
  }
}
