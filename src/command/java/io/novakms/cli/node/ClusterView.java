package io.novakms.cli.node;

import io.novakms.caller.NodeAddress;
import io.novakms.cli.ClusterNodes;
import io.novakms.cli.LastKnownNodes;
import io.novakms.model.Majority;
import io.novakms.model.Wallet;
import io.novakms.model.WriteConcern;
import io.novakms.registry.ChainSnapshot;
import io.novakms.registry.Instance;
import io.novakms.registry.Member;
import java.net.URI;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;

/**
 * The members in the registry, and what each says about itself.
 *
 * @param members in the order of the registry
 * @param superseded the members whose URL a newer record also has
 */
record ClusterView(List<MemberReport> members, Set<Wallet> superseded) {
  ClusterView(List<MemberReport> members) {
    this(members, Set.of());
  }

  /** Reads the registry, and asks all members at once. */
  static ClusterView read(ClusterNodes nodes) {
    return of(nodes.read(), nodes);
  }

  /** Asks all members of {@code registry} at once. */
  static ClusterView of(ChainSnapshot registry, ClusterNodes nodes) {
    List<Instance> eligible =
        registry.members().stream().filter(Member::isEligible).map(Member::instance).toList();
    List<MemberReport> members = new ArrayList<>(askAll(eligible, member -> ask(member, nodes)));
    registry.unknown().forEach((wallet, why) -> members.add(MemberReport.silent(wallet, "?", why)));
    return new ClusterView(members, supersededAmong(eligible));
  }

  private static Set<Wallet> supersededAmong(List<Instance> members) {
    Set<URI> urls = new HashSet<>();
    return members.stream()
        .sorted(Comparator.comparing(Instance::id).reversed())
        .flatMap(instance -> ClusterNodes.addressOf(instance).stream())
        .filter(node -> !urls.add(node.url()))
        .map(NodeAddress::wallet)
        .collect(Collectors.toSet());
  }

  /** Asks all of {@code known} at once. */
  static ClusterView of(LastKnownNodes known, ClusterNodes nodes) {
    return new ClusterView(
        askAll(
            known.nodes(), node -> MemberReport.ask(node.wallet(), node.url(), nodes.transport())));
  }

  /** Returns the answers for {@code members} in their order, after asking all of them at once. */
  static <M, T> List<T> askAll(List<M> members, Function<M, T> question) {
    return members.stream()
        .gather(Gatherers.mapConcurrent(Math.max(1, members.size()), question))
        .toList();
  }

  private static MemberReport ask(Instance instance, ClusterNodes nodes) {
    String invalid = "its registered URL or key is invalid";
    return ClusterNodes.addressOf(instance)
        .map(node -> MemberReport.ask(node.wallet(), node.url(), nodes.transport()))
        .orElseGet(() -> MemberReport.silent(instance.wallet(), instance.url(), invalid));
  }

  /** Returns the members' wallets. */
  Set<Wallet> wallets() {
    return members.stream().map(MemberReport::wallet).collect(Collectors.toSet());
  }

  /** Returns the member with {@code wallet}. */
  Optional<MemberReport> member(Wallet wallet) {
    return members.stream().filter(member -> member.wallet().equals(wallet)).findFirst();
  }

  /** Returns the running members' strongest write concern. One that states none has the default. */
  WriteConcern concern() {
    return members.stream()
        .filter(MemberReport::isRunning)
        .map(member -> member.status().at("/node/write_concern").asString(""))
        .map(code -> WriteConcern.of(code).orElse(WriteConcern.MAJORITY))
        .reduce(WriteConcern::atLeast)
        .orElse(WriteConcern.MAJORITY);
  }

  /** Returns the size of a majority of the members. */
  int majority() {
    return new Majority(Math.max(1, members.size())).size();
  }

  /**
   * Returns whether {@code member} is known to be down. That this machine cannot reach it is not
   * enough: every running member must miss it, too.
   */
  boolean isDown(MemberReport member) {
    List<MemberReport> running = members.stream().filter(MemberReport::isRunning).toList();
    return member.isReplaced()
        || !member.isRunning()
            && !running.isEmpty()
            && running.stream().allMatch(other -> other.misses(member.wallet()));
  }

  /** Returns why a member declines to connect to {@code member}, which may then be running. */
  Optional<String> rejectionOf(MemberReport member) {
    return members.stream().flatMap(one -> one.rejectionOf(member.wallet()).stream()).findFirst();
  }

  /** Returns the records that count in every majority although their nodes are down, and why. */
  Map<Wallet, String> recordsToRemove() {
    Map<Wallet, String> records = new LinkedHashMap<>();
    for (MemberReport member : members) {
      if (member.isReplaced()) {
        records.put(member.wallet(), "the node at its URL now has another wallet");
      } else if (!member.isRunning() && superseded.contains(member.wallet())) {
        records.put(
            member.wallet(), "a newer record has its URL; remove it if its node was replaced");
      } else if (isDown(member) && rejectionOf(member).isEmpty()) {
        records.put(member.wallet(), "no member reaches it; remove it unless it will start again");
      }
    }
    return records;
  }
}
