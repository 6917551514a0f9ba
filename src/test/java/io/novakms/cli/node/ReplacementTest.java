package io.novakms.cli.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.novakms.cli.Output;
import io.novakms.model.Wallet;
import io.novakms.testing.Members;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** An operator who does what the guide says, in a cluster that is only a few maps. */
class ReplacementTest {
  private static final Wallet OLD = Members.wallet(1);
  private static final Wallet NEW = Members.wallet(9);

  private final Map<Wallet, String> registry = new LinkedHashMap<>();
  private final Map<String, Wallet> running = new HashMap<>();
  private final Set<Wallet> catchingUp = new HashSet<>();

  @Test
  void replacementInPlaceRemovesTheRecordBeforeTheNodeStops() {
    cluster(3);

    assertThat(follow("https://n1")).containsExactly("remove", "start", "register", "wait", "done");
  }

  @Test
  void replacementOnASpareHostRemovesTheRecordAfterTheNewNodeHasCaughtUp() {
    cluster(2);

    assertThat(follow("https://n9")).containsExactly("start", "register", "wait", "remove", "done");
  }

  @Test
  void recordOfADeadNodeIsRemovedBeforeAnotherIsAdded() {
    cluster(3);
    running.remove("https://n1");

    assertThat(view().recordsToRemove()).containsOnlyKeys(OLD);
    assertThat(follow("https://n9")).containsExactly("remove", "start", "register", "wait", "done");
  }

  @Test
  void recordOfARestartedEnclaveIsRemovedBeforeItsNewWalletIsRegistered() {
    cluster(3);
    running.put("https://n1", NEW);

    assertThat(view().recordsToRemove().get(OLD)).contains("another wallet");
    assertThat(follow("https://n1")).containsExactly("remove", "register", "wait", "done");
  }

  @Test
  void operatorIsToldToFundTheNewNode() {
    cluster(3);
    running.put("https://n9", NEW);

    assertThat(next("https://n9").text()).contains("nova-kms registry fund " + NEW);
  }

  @ParameterizedTest
  @CsvSource({"true, , wait", "false, drained, wait", "false, chain_unreachable, remove"})
  void memberThatLacksClaimsIsAwaitedUnlessTheOldNodeIsBroken(
      boolean isOpen, String reason, String step) {
    cluster(3);
    ClusterView view = view();
    node(view, OLD).put("service_available", isOpen).put("reason", reason);
    node(view, Members.wallet(2)).put("awaits_claims", true);

    assertThat(new Replacement(OLD, "https://n1").next(view, Optional.of(OLD)).name())
        .isEqualTo(step);
  }

  @Test
  void nothingChangesWhileAnotherMemberIsDown() {
    cluster(3);
    running.remove("https://n2");

    assertThat(next("https://n1").text()).isEqualTo("Waiting for https://n2 (unreachable).");
  }

  @Test
  void oneOfTwoMembersIsNotReplacedInPlace() {
    cluster(2);

    assertThatThrownBy(() -> next("https://n1")).hasMessageContaining("at another URL");
  }

  @Test
  void noRecordIsNamedForRemovalIfThisMachineReachesNoNode() {
    cluster(3);
    running.clear();

    assertThat(view().recordsToRemove()).isEmpty();
  }

  private void cluster(int size) {
    for (int i = 1; i <= size; i++) {
      registry.put(Members.wallet(i), "https://n" + i);
      running.put("https://n" + i, Members.wallet(i));
    }
  }

  private List<String> follow(String url) {
    List<String> steps = new ArrayList<>();
    while (!steps.contains("done") && steps.size() < 10) {
      steps.add(next(url).name());
      switch (steps.get(steps.size() - 1)) {
        case "remove" -> registry.remove(OLD);
        case "start" -> running.put(url, NEW);
        case "register" -> {
          registry.put(NEW, url);
          catchingUp.add(NEW);
        }
        default -> catchingUp.clear();
      }
    }
    return steps;
  }

  private Replacement.Step next(String url) {
    return new Replacement(OLD, url).next(view(), Optional.ofNullable(running.get(url)));
  }

  private static ObjectNode node(ClusterView view, Wallet wallet) {
    return view.member(wallet).orElseThrow().status().withObjectProperty("node");
  }

  private ClusterView view() {
    return new ClusterView(registry.keySet().stream().map(this::report).toList());
  }

  private MemberReport report(Wallet wallet) {
    String url = registry.get(wallet);
    if (!running.containsKey(url)) {
      return MemberReport.silent(wallet, url, "no response");
    }
    ObjectNode status = Output.object();
    status
        .putObject("node")
        .put("tee_wallet", running.get(url).address())
        .put("service_available", true)
        .put("vouches", !catchingUp.contains(wallet));
    ObjectNode cluster = status.putObject("cluster");
    ArrayNode members = cluster.putObject("membership").put("settled", true).putArray("members");
    ArrayNode unreachable = cluster.putArray("unreachable_members");
    registry.forEach(
        (member, at) -> {
          members.add(member.address());
          if (!member.equals(running.get(at))) {
            unreachable.addObject().put("wallet", member.address());
          }
        });
    return new MemberReport(wallet, url, status, "");
  }
}
