package io.novakms.trust;

import io.novakms.model.Wallet;
import io.novakms.testing.Members;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * A cluster in {@link TrustEnumerationTest}, with all of its next steps. Steps are atomic, every
 * node knows the settled membership, and some member remembers each announced position. Steps in
 * which the operator gives up the write are left out, because nothing is promised after them.
 *
 * @param backup whether the complete backup has the write; empty if none was made
 */
record ModelCluster(
    List<ModelNode> nodes,
    Set<Wallet> registered,
    Set<Wallet> settled,
    boolean isAcknowledged,
    int generation,
    Optional<Boolean> backup) {

  /** Returns {@code size} founders, and one empty node that is not registered. */
  static ModelCluster of(int size) {
    List<ModelNode> nodes =
        IntStream.rangeClosed(0, size).mapToObj(i -> ModelNode.first(i + 1, i < size)).toList();
    Set<Wallet> founders = wallets(nodes.subList(0, size));
    return new ModelCluster(nodes, founders, founders, false, 0, Optional.empty());
  }

  /** Returns whether a quorum would confirm that the acknowledged write is absent. */
  boolean confirmsFalseAbsence() {
    return isAcknowledged && isQuorum(members(node -> node.trust().mayVouch() && !node.hasWrite()));
  }

  /** Returns whether a node would still miss data after its volume has been put back. */
  boolean needsConsentWithEveryDisk() {
    return nodes.stream()
        .flatMap(node -> node.volume().map(files -> node.restart(files, generation)).stream())
        .anyMatch(node -> !node.readOlderJournal().trust().mayVouch());
  }

  /** Passes each possible step, with its name, to {@code next}. */
  void steps(boolean hasDamage, BiConsumer<String, ModelCluster> next) {
    for (ModelNode node : nodes) {
      BiConsumer<String, ModelCluster> named =
          (name, after) -> next.accept(name + " at " + nodes.indexOf(node), after);
      changes(node, named);
      if (registered.contains(node.wallet())) {
        BiConsumer<String, ModelNode> local =
            (name, after) -> named.accept(name, change(List.of(node), any -> after));
        accidents(node, local);
        if (hasDamage) {
          damage(node, local);
        }
        if (!node.trust().mayVouch()) {
          remedies(node, local);
        }
      }
    }
    for (List<ModelNode> some : subsets(members(node -> true))) {
      if (!isAcknowledged
          && isQuorum(some.stream().filter(one -> one.trust().mayVouch()).toList())) {
        List<ModelNode> after = change(some, ModelNode::store).nodes;
        next.accept(
            "write at " + numbers(some),
            new ModelCluster(after, registered, settled, true, generation, backup));
      }
    }
    settle(next);
    wholeCluster(next);
  }

  private void accidents(ModelNode node, BiConsumer<String, ModelNode> next) {
    int number = nodes.indexOf(node) + 1;
    ModelNode old = ModelNode.first(number, number < nodes.size());
    ModelNode hit = node.beforeAccident();
    next.accept("unmount", hit.restart(List.of(), generation));
    if (node.hasWrite()) {
      next.accept("zeroed tail", hit.restartWithoutTheWrite());
    }
    if (node.trust().outcome() != Trust.Outcome.OPEN) {
      next.accept("restart after a debt", node.restart(node.disk(), generation));
    }
    if (old.wallet().equals(node.wallet())) {
      next.accept("old copy", hit.restart(old.disk(), generation));
      next.accept("foreign copy", hit.restart(ModelNode.first(9, true).disk(), generation));
    }
    if (old.wallet().equals(node.wallet()) && node.trust().mayVouch()) {
      next.accept("old machine", hit.restartAs(node.wallet(), old.trust(), old.disk(), generation));
    }
  }

  private void damage(ModelNode node, BiConsumer<String, ModelNode> next) {
    if (node.hasBegunJournal()) {
      next.accept("damage", node.beforeAccident().restartDamaged());
    }
    if (!node.trust().mayVouch()) {
      // This consent gives up only the present loss, and only if damage has caused it.
      boolean wouldGiveUp = node.trust().lostBytes() > 0 && isAcknowledged && !node.hasWrite();
      long loss = node.trust().currentLoss() + (wouldGiveUp ? 1 : 0);
      next.accept(
          "consent to damage",
          node.after(new TrustEvent.DamageAccepted(node.wallet(), loss), false));
    }
  }

  private void remedies(ModelNode node, BiConsumer<String, ModelNode> next) {
    boolean lacksNothing = !isAcknowledged || node.hasWrite();
    long loss = node.trust().currentLoss();
    next.accept("restart", node.restart(node.disk(), generation));
    node.volume().ifPresent(files -> next.accept("mount", node.restart(files, generation)));
    next.accept("read-older-journal", node.readOlderJournal());
    next.accept("open without a snapshot", node.after(TrustEvent.Simple.SERVED_APPS, false));
    next.accept(
        "restore for another loss",
        node.after(new TrustEvent.Restored(Optional.empty(), loss + 1), false));
    if (lacksNothing) {
      next.accept("lost self", node.after(TrustEvent.Simple.LOSS_ACCEPTED, false));
    }
    if (backup.filter(hasWrite -> hasWrite || lacksNothing).isPresent()) {
      next.accept(
          "restore", node.after(new TrustEvent.Restored(Optional.empty(), loss), backup.get()));
    }
    for (List<ModelNode> sources : subsets(members(other -> other.trust().mayVouch()))) {
      boolean gives = sources.stream().anyMatch(ModelNode::hasWrite);
      if (sources.size() == 1) {
        next.accept(
            "snapshot of " + numbers(sources), node.after(TrustEvent.Simple.SNAPSHOT_TAKEN, gives));
      }
      Set<Wallet> declared = new HashSet<>(removed());
      declared.addAll(wallets(members(other -> other != node && !sources.contains(other))));
      for (Set<Wallet> gone : List.of(removed(), declared)) {
        if (lacksNothing || gives || !isMajority(gone, settled)) {
          Coverage coverage = new Coverage(List.of(settled, registered), wallets(sources), gone);
          next.accept(
              "merge of " + numbers(sources), node.after(new TrustEvent.Merged(coverage), gives));
        }
      }
    }
  }

  private void changes(ModelNode node, BiConsumer<String, ModelCluster> next) {
    Set<Wallet> listed = new HashSet<>(registered);
    if (listed.add(node.wallet())) {
      next.accept("register", with(listed, settled));
      return;
    }
    listed.remove(node.wallet());
    if (!listed.isEmpty()) {
      next.accept("remove", with(listed, settled));
    }
    ModelNode renewed = renew(node, 10, node.disk());
    if (node.wallet().compareTo(renewed.wallet()) < 0) {
      listed.add(renewed.wallet());
      next.accept("new wallet", change(List.of(node), any -> renewed).with(listed, settled));
    }
  }

  private void settle(BiConsumer<String, ModelCluster> next) {
    if (settled.equals(registered)) {
      return;
    }
    List<List<ModelNode>> groups = subsets(members(node -> node.trust().mayVouch()));
    for (List<ModelNode> sources : groups) {
      boolean gives = sources.stream().anyMatch(ModelNode::hasWrite);
      boolean isCovered =
          new Coverage(List.of(settled), wallets(sources), removed()).awaited().isEmpty();
      boolean isGivenUp = isAcknowledged && !gives && isMajority(removed(), settled);
      for (List<ModelNode> prepared : groups) {
        if (isCovered && !isGivenUp && isMajority(wallets(prepared), registered)) {
          next.accept(
              "settle at " + numbers(prepared),
              change(prepared, node -> node.after(TrustEvent.Simple.READY, gives))
                  .with(registered, registered));
        }
      }
    }
  }

  private void wholeCluster(BiConsumer<String, ModelCluster> next) {
    if (isQuorum(members(node -> node.trust().mayVouch()))) {
      next.accept(
          "backup",
          new ModelCluster(
              nodes, registered, settled, isAcknowledged, generation, Optional.of(isAcknowledged)));
    }
    if (generation == 0) {
      ModelCluster rotated =
          new ModelCluster(nodes, registered, settled, isAcknowledged, 1, backup);
      next.accept("rotate", rotated.change(nodes, node -> node.rotate(1)));
      next.accept(
          "rotate while 0 is down",
          rotated.change(
              nodes,
              node ->
                  node == nodes.get(0)
                      ? node.beforeAccident().restart(node.disk(), 1)
                      : node.rotate(1)));
    }
    // After an empty start one snapshot is enough, so only a write that all members had is
    // promised.
    List<ModelNode> holders = members(node -> node.hasWrite() && node.trust().mayVouch());
    if (holders.size() == registered.size() && holders.equals(nodes.subList(0, nodes.size() - 1))) {
      ModelCluster empty =
          change(
              nodes,
              node -> renew(holders.contains(node) ? node.beforeAccident() : node, 20, List.of()));
      Set<Wallet> listed = wallets(empty.nodes.subList(0, holders.size()));
      next.accept("all start empty with new wallets", empty.with(listed, listed));
    }
  }

  private ModelNode renew(ModelNode node, int series, List<ModelNode.Log> files) {
    int slot = nodes.stream().map(ModelNode::wallet).toList().indexOf(node.wallet());
    return node.restartAs(Members.wallet(series + slot), Trust.NO_STORE, files, generation);
  }

  private ModelCluster change(List<ModelNode> some, UnaryOperator<ModelNode> how) {
    Set<Wallet> chosen = wallets(some);
    List<ModelNode> after =
        nodes.stream()
            .map(node -> chosen.contains(node.wallet()) ? how.apply(node) : node)
            .toList();
    return new ModelCluster(after, registered, settled, isAcknowledged, generation, backup);
  }

  private ModelCluster with(Set<Wallet> listed, Set<Wallet> nowSettled) {
    return new ModelCluster(
        nodes, Set.copyOf(listed), nowSettled, isAcknowledged, generation, backup);
  }

  private Set<Wallet> removed() {
    return settled.stream().filter(one -> !registered.contains(one)).collect(Collectors.toSet());
  }

  private List<ModelNode> members(Predicate<ModelNode> condition) {
    return nodes.stream()
        .filter(node -> registered.contains(node.wallet()))
        .filter(condition)
        .toList();
  }

  private boolean isQuorum(List<ModelNode> some) {
    return isMajority(wallets(some), settled) && isMajority(wallets(some), registered);
  }

  private static boolean isMajority(Set<Wallet> some, Set<Wallet> all) {
    return 2 * all.stream().filter(some::contains).count() > all.size();
  }

  private List<Integer> numbers(List<ModelNode> some) {
    return some.stream().map(nodes::indexOf).toList();
  }

  private static Set<Wallet> wallets(List<ModelNode> some) {
    return some.stream().map(ModelNode::wallet).collect(Collectors.toUnmodifiableSet());
  }

  private static List<List<ModelNode>> subsets(List<ModelNode> all) {
    return IntStream.range(0, 1 << all.size())
        .mapToObj(
            bits ->
                IntStream.range(0, all.size())
                    .filter(i -> (bits >> i & 1) == 1)
                    .mapToObj(all::get)
                    .toList())
        .toList();
  }
}
